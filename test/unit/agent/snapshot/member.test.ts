// How long the agent waits for its member.
import { expect, jest, test } from '@jest/globals';
import { failureAnswer } from '../../../../src/agent/failure.ts';
import { takeSnapshot } from '../../../../src/agent/snapshot/take-snapshot.ts';
import { EtcdError } from '../../../../src/errors.ts';
import { MemoryStore } from '../../../support/fakes/memory-store.ts';
import { followerStatus, task, snapshotToolsWith } from '../../../support/builders/snapshot-task.ts';

test.each([
  ['ConnectionRefused', 60_000, { ok: true }],
  ['ConnectionEnded', 60_000, { ok: true }],
  ['ConnectionRefused', 0, { reason: 'MemberChanged' }],
  ['WrongMember', 60_000, { reason: 'MemberChanged' }],
] as const)('the first call meets %s, and can wait %i ms for the proxy of a mesh', async (code, connectMs, answer) => {
  const tools = snapshotToolsWith(new MemoryStore());
  const etcd = { ...tools.etcd, status: jest.fn(tools.etcd.status).mockRejectedValueOnce(new EtcdError(code, 'no')) };
  expect(await takeSnapshot(task, { ...tools, connectMs, etcd }).catch(failureAnswer)).toMatchObject(answer);
});

test('a member with 100 GiB gets 50 minutes to catch up', async () => {
  const tools = snapshotToolsWith(new MemoryStore());
  const openSnapshot = jest.fn(tools.openSnapshot);
  const etcd = { ...tools.etcd, status: async () => ({ ...followerStatus, dbSize: 100n << 30n }) };
  await takeSnapshot(task, { ...tools, etcd, openSnapshot });
  expect(openSnapshot.mock.calls[0]?.[1]).toBe(50 * 60_000);
});
