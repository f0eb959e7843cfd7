/**
 * Point-in-time recovery from the continuous backups that earlier releases wrote, with a real etcd.
 *
 * @level core
 * @builds etcd-3.6
 */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { realEtcd, type MemberSite, type RealTestEnv } from '../../support/environments/etcd.ts';
import { allKeys, gateway } from '../../support/environments/gateway.ts';
import { restoreAsPod } from '../../support/environments/manual-history.ts';
import { releasedHistory } from '../../support/released-histories.ts';

let env: RealTestEnv;
beforeAll(async () => {
  env = await realEtcd('3.6');
});
afterAll(() => env.close());

async function contentsOf(place: MemberSite) {
  const { leases = [] }: { leases?: readonly { ID: string }[] } = await gateway(place, 'lease/leases');
  const { users = [] } = await gateway(place, 'auth/user/list');
  const { roles = [] } = await gateway(place, 'auth/role/list');
  return { keys: await allKeys(place), leases: leases.map(({ ID }) => ID).sort(), users, roles };
}

test.each([
  ['plain', 'Revision'],
  ['plain', 'Time'],
  ['plain', 'Newest'],
  ['encrypted', 'Time'],
  ['encrypted', 'Newest'],
  ['voided', 'Revision'],
  ['rekeyed', 'Time'],
  ['rekeyed', 'Newest'],
  ['clock-step', 'Time'],
  ['clock-step', 'Newest'],
  ['backlog', 'Time'],
  ['backlog', 'Newest'],
  ['early-base', 'Time'],
  ['early-base', 'Newest'],
  ['summarized', 'Time'],
  ['summarized', 'Newest'],
] as const)('the %s history gives the keys, leases, users and roles of the target %s', async (name, target) => {
  const { store, identities, middle, newest } = await releasedHistory(name);
  const { revision, time, contents } = target === 'Newest' ? newest : middle;
  const replay = { target, revision, time };
  const { place, answer } = await restoreAsPod(env, '3.6', store, { replay, identities });
  expect(answer).toMatchObject({ ok: true, reached: { revision } });
  expect(await contentsOf(place)).toEqual(contents);
});

test('a write behind a void marker is refused', async () => {
  const { store, newest } = await releasedHistory('voided');
  const replay = { target: 'Revision', revision: newest.revision } as const;
  await expect(restoreAsPod(env, '3.6', store, { replay })).rejects.toMatchObject({ reason: 'MomentNotCovered' });
});

test('the history of a replaced cluster names the successor', async () => {
  const { store, newest } = await releasedHistory('replaced');
  const { answer } = await restoreAsPod(env, '3.6', store, { replay: { target: 'Newest' } });
  const warning = expect.stringContaining('EtcdCluster next');
  expect(answer).toMatchObject({ reached: { revision: newest.revision, warning } });
});
