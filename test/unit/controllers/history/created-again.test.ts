// The continuous backup of an EtcdCluster that was restored by a backup tool, or that has adopted PVCs.
import { expect, test } from '@jest/globals';
import { isCopiedPod } from '../../../../src/agent/protocol/pod-origin.ts';
import { labels } from '../../../../src/crd/labels.ts';
import { configMapKind, podKind } from '../../../../src/kube/objects.ts';
import { rfc3339 } from '../../../../src/values/time.ts';
import { restoredByVelero } from '../../../support/builders/backup-tools.ts';
import { at, historyRecording, hour, taskOf } from '../../../support/loop/history.ts';

test('the recovery window of an earlier cluster causes no warning', async () => {
  const { env, histories } = await historyRecording();
  const metadata = { labels: { [labels.clusterUID]: 'earlier' } };
  await env.others.patch(configMapKind, { ...at, name: 'shop-history' }, { metadata });
  await env.patchClusterStatus({ backup: null });
  env.now += hour;
  await env.recorderReports({ from: rfc3339(env.now) });
  await histories.pass();
  expect(histories.events.map(({ reason }) => reason)).not.toContain('HistoryShortened');
  expect((await env.note())?.backup.from).toBe(rfc3339(env.now));
});

test('a recorder without an owner is replaced by one that continues under the first UID', async () => {
  const { env, histories } = await historyRecording();
  await env.others.patch(podKind, { ...at, name: 'shop-recorder' }, { metadata: { ownerReferences: [] } });
  await histories.pass();
  expect(await env.recorder()).toBeUndefined();
  await env.setRecorderStatus({});
  await env.patchClusterStatus({ originalUID: 'first' });
  await histories.pass();
  expect(taskOf(await env.recorder()).salt).toBe('first');
});

test('a copied recorder stays while a backup tool fills the volume of the store through it', async () => {
  const { env, histories } = await historyRecording();
  await env.edit({ backup: { destination: { type: 'VolumeClaim', s3: null, volumeClaim: { claimName: 'store' } } } });
  const saved = { ...(await env.recorder()), spec: { containers: [], initContainers: [{ name: 'restore-wait' }] } };
  env.others.remove(podKind, { ...at, name: 'shop-recorder' });
  const { metadata } = await env.others.create(podKind, restoredByVelero(saved, at.namespace));
  await histories.pass();
  expect((await env.recorder())?.metadata?.uid).toBe(metadata?.uid);
  await env.setRecorderStatus({ conditions: [{ type: 'Initialized', status: 'True' }] });
  await histories.pass();
  expect(await env.recorder()).toBeUndefined();
});

test.each([
  [at.namespace, '', false],
  ['drill', '', true],
  [at.namespace, 'all-again', true],
])('an agent in namespace %s with the restore label "%s" takes itself for a copy: %s', async (namespace, label, is) => {
  const { env } = await historyRecording();
  const fields = new Map([
    ['metadata.namespace', namespace],
    ["metadata.labels['velero.io/restore-name']", label],
  ]);
  const variables = ((await env.recorder())?.spec?.containers[0]?.env ?? []).map(({ name, value, valueFrom }) => [
    name,
    value ?? fields.get(valueFrom?.fieldRef?.fieldPath ?? ''),
  ]);
  expect(isCopiedPod(Object.fromEntries(variables))).toBe(is);
});
