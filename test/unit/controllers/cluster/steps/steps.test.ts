// The operator executes steps one by one, each only while it holds the Lease.
import { expect, test } from '@jest/globals';
import { feederClient } from '../../../../../src/agent/protocol/feeder-client.ts';
import { executeSteps } from '../../../../../src/controllers/cluster/execute.ts';
import type { Step } from '../../../../../src/controllers/cluster/steps/step.ts';
import { Bug } from '../../../../../src/errors.ts';
import { FakeEtcd } from '../../../../support/fakes/etcd.ts';
import { FakeKube } from '../../../../support/fakes/kube.ts';
import { observed } from '../../../../support/builders/observed.ts';
import { podKind } from '../../../../../src/kube/objects.ts';

const at = { namespace: 'prod', name: 'shop-aaaaa' };

test('if the operator loses the Lease after a step, it does not begin the next one', async () => {
  const kube = new FakeKube();
  const created = await kube.create(podKind, { apiVersion: 'v1', kind: 'Pod', metadata: at });
  const uid = created.metadata?.uid ?? '';
  const [patched, deleted] = ['SetRole', 'DeletePod'] as const;
  const steps: Step[] = [
    { kind: patched, member: at.name, uid, role: 'voter' },
    { kind: deleted, member: at.name, uid },
  ];
  const done: string[] = [];
  const mayWrite = () => {
    if (done.length > 0) throw new Bug('the lease has passed');
  };
  const onStep = (kind: string, result: string) => done.push(`${kind} ${result}`);
  await expect(
    executeSteps({ feeders: feederClient, kube, etcd: new FakeEtcd(), mayWrite, onStep }, observed(), steps),
  ).rejects.toThrow('has passed');
  expect(done).toEqual(['SetRole ok']);
  expect((await kube.get(podKind, at)).metadata?.labels).toMatchObject({ 'etcdoperator.dev/role': 'voter' });
});
