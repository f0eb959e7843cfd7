/**
 * What the real kubectl and a real kube-apiserver leave of an EtcdSnapshot that is exported and applied again.
 *
 * @level extended
 * @builds kubernetes, etcd-3.6
 */
import { execFileSync } from 'node:child_process';
import { dirname } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import type { EtcdSnapshot } from '../../../src/crd/schema/etcdsnapshot.ts';
import { annotations } from '../../../src/crd/labels.ts';
import { needsRediscovery, originAnnotationToWrite, originOf } from '../../../src/crd/helpers/origin.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { snapshotsPath, startCrdTestEnv, type CrdTestEnv } from '../../support/environments/crd.ts';
import { destination } from '../../support/loop/snapshots.ts';

let testEnv: CrdTestEnv;
let program: string;
beforeAll(async () => {
  program = (await ensureBinaries(['kubernetes'], (line) => console.log(line)))('kubernetes', 'kubectl');
  testEnv = await startCrdTestEnv();
}, 600_000);
afterAll(() => testEnv.stop());

function kubectl(args: string, input = ''): string {
  const env = { KUBECONFIG: testEnv.kubeconfig, HOME: dirname(testEnv.kubeconfig) };
  return execFileSync(program, args.split(' '), { env, input, encoding: 'utf8' });
}

const written = JSON.stringify({
  apiVersion: 'etcdoperator.dev/v1alpha1',
  kind: 'EtcdSnapshot',
  metadata: { name: 'first', namespace: 'default' },
  spec: { clusterName: 'etcd' },
});
const location = { destination, manifest: 'default/etcd/first_1a2b3c4d_20260101T000000Z.json' };
const applied = (input: string): EtcdSnapshot => JSON.parse(kubectl('apply -o json -f -', input));

let original: EtcdSnapshot;
beforeEach(async () => {
  await testEnv.clear();
  original = applied(written);
  await testEnv.api.patch(`${snapshotsPath}/first/status`, { status: { result: 'Succeeded', location } });
});

test.each(['with', 'without'])('an export %s the note says where the data is', async (note) => {
  const notes = note === 'with' ? { [annotations.origin]: originAnnotationToWrite(original, location) } : {};
  await testEnv.api.patch(`${snapshotsPath}/first`, { metadata: { annotations: notes } });
  const exported = kubectl('get -o yaml -f -', written);
  await testEnv.clear();
  const back = applied(exported);
  expect([back.status?.location, needsRediscovery(back, {})]).toEqual([undefined, true]);
  expect(originOf(back)).toMatchObject({ uid: original.metadata?.uid, location });
});

test('the manifest of a person makes a new snapshot under the old name', async () => {
  await testEnv.clear();
  expect(needsRediscovery(applied(written), {})).toBe(false);
});
