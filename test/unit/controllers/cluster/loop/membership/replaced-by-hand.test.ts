// A person replaces a member by hand, as the status says: the cluster grows back, and nothing of the old member blocks
// it.
import { expect, test } from '@jest/globals';
import { fromHex } from '../../../../../../src/etcd/endpoint.ts';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import { untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const members = async (env: TestEnv) => (await env.cluster()).status?.members ?? [];

async function removeByHand(env: TestEnv): Promise<string> {
  const found = await members(env);
  const gone = found.filter((m) => m.leader !== true).map(({ name, id = '' }) => ({ name, id }))[0];
  const hosts = found.filter((m) => m.leader === true).map((m) => env.kubelet.addressOf(m.name));
  if (gone === undefined) throw new Error('only a leader is left');
  await env.etcd.removeMember({ host: hosts.join(''), serverName: '' }, fromHex(gone.id));
  await env.others.delete(podKind, { ...at, name: gone.name }, '');
  await env.others.delete(claimKind, { ...at, name: gone.name }, '');
  return gone.name;
}

test('a member that was removed by hand, with its Pod and PVC, is replaced and no longer in the status', async () => {
  const env = new TestEnv();
  const operator = new TestOperator(env);
  await env.create(3);
  await untilSettled(env, operator);
  const gone = await removeByHand(env);
  await operator.pass();
  await untilSettled(env, operator);
  expect((await env.cluster()).status?.size).toBe(3);
  const names = (await members(env)).map((m) => m.name);
  expect(names).toHaveLength(3);
  expect(names).not.toContain(gone);
  expect(env.etcd.violations).toEqual([]);
});
