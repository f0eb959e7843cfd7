// A finished restore Pod is deleted without a grace period only if nothing of it can still use the volume.
import { expect, test } from '@jest/globals';
import { restorePodFacts } from '../../../../../src/controllers/cluster/observed/restore/restore.ts';
import { agentExitStatus } from '../../../../support/fakes/restore.ts';

const status = agentExitStatus('finish', { ok: true, isRestored: true }, 'Running');
const finish = { name: 'finish' };

test.each([
  [{ containers: [finish] }, true],
  [{ containers: [finish, { name: 'proxy' }] }, undefined],
  [{ containers: [finish], initContainers: [{ name: 'etcd', restartPolicy: 'Always' }] }, undefined],
])('%j has exited: %s', (spec, expected) => {
  const { state, exited } = restorePodFacts({ spec, status: { ...status } });
  expect([state, exited]).toEqual(['done', expected]);
});
