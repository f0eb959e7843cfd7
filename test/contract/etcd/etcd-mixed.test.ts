/**
 * Operator, recorder and feeder against a cluster in mid-upgrade from an early patch of 3.4. Each caller talks to the
 * upgraded member, and the old members must survive. Needs micromamba.
 *
 * @level full
 * @builds etcd-3.4, etcd-3.5, etcd-3.6
 * @needs micromamba
 */
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { readAuthStatus } from '../../../src/etcd/auth-calls.ts';
import type { AuthEntry } from '../../../src/etcd/auth.ts';
import { MemberCall } from '../../../src/etcd/call.ts';
import { EtcdConnection } from '../../../src/etcd/connection.ts';
import { Auth, DowngradeRequest_DowngradeAction as Action, Maintenance } from '../../../src/etcd/gen/rpc_pb.ts';
import { UnsupportedCall } from '../../../src/etcd/rpc-versions.ts';
import { toVoidedTicket } from '../../../src/etcd/ticket.ts';
import { versions } from '../../../tools/build/catalog.mjs';
import { earlyPatchEtcd, type MemberSite } from '../../support/environments/etcd.ts';
import { base64, gateway } from '../../support/environments/gateway.ts';
import { Migration } from '../../support/environments/migration.ts';
import { Recording } from '../../support/environments/recording.ts';

const early = versions.prebuilt.etcd;
const upgraded = versions.etcd['3.5'];
const names = { users: ['machine'], roles: ['app'] };
const account: readonly AuthEntry[] = [
  { kind: 'Role', role: 'app' },
  { kind: 'Permission', role: 'app', access: 'Read', key: 'a', rangeEnd: 'b' },
  { kind: 'User', user: 'machine', hasNoPassword: true },
  { kind: 'UserRole', user: 'machine', role: 'app' },
];

let cluster: Recording;
let a: MemberSite;
let b: MemberSite;
let c: MemberSite;

const hasCrashed = (): boolean => cluster.members.some((place) => cluster.env.exitMessage(place) !== undefined);

const askAsOperator = () => cluster.until(() => hasCrashed() || cluster.env.etcd.authentication(a, names));

async function restart(place: MemberSite, version: string, options = {}): Promise<void> {
  const { env } = cluster;
  await env.quit(place);
  env.start(place, { ...toVoidedTicket(place, { token: 'source' }), options }, { checkAtBoot: false }, version);
  await cluster.until(() => hasCrashed() || env.etcd.members(place));
}

/** Each member has applied the whole log, and all have the same keys, users and roles. */
async function expectUnharmed(): Promise<void> {
  const { env, members } = cluster;
  await cluster.until(() => hasCrashed() || Promise.all(members.map((place) => env.etcd.members(place))));
  expect(members.flatMap((place) => /panic: .*/.exec(env.exitMessage(place) ?? '')?.[0] ?? [])).toEqual([]);
  const states = await Promise.all(
    members.map(async (place) => ({
      hash: await env.etcd.hashKV(place, 0n),
      auth: await env.etcd.authentication(place, names),
    })),
  );
  expect(states).toEqual(members.map(() => states[0]));
}

describe('a cluster in mid-upgrade from an early patch of 3.4', () => {
  beforeEach(async () => {
    cluster = await Recording.open('3.5', await earlyPatchEtcd('3.5', '3.6'));
    a = cluster.first;
    b = cluster.env.place('b');
    c = cluster.env.place('c');
    cluster.members = [a, b, c];
    await cluster.startMembers();
    await cluster.put('first');
    await restart(a, upgraded);
  });
  afterEach(() => cluster[Symbol.asyncDispose]());

  test('survives the operator, also after the upgraded member is rolled back', async () => {
    await askAsOperator();
    await expectUnharmed();
    await restart(a, early);
    await expectUnharmed();
  });

  test('survives the operator while its last old member is down', async () => {
    await restart(b, upgraded);
    await cluster.env.quit(c);
    await askAsOperator();
    await restart(c, early);
    await expectUnharmed();
  });

  test('survives the operator while its last old member is a learner', async () => {
    const { env } = cluster;
    const { memberID } = (await env.etcd.status(c)).header;
    await env.quit(c);
    const learner = env.place('learner');
    await cluster.until(() => env.etcd.removeMember(a, memberID));
    await cluster.until(() => env.etcd.addLearner(a, learner.peerURL));
    cluster.members = [a, b, learner];
    env.start(learner, { state: 'existing', members: cluster.members, token: 'source' }, { checkAtBoot: false });
    const learnerID = await cluster.until(() => env.etcd.status(learner)).then(() => idOf(learner));
    await restart(b, upgraded);
    await askAsOperator();
    await cluster.until(() => hasCrashed() || env.etcd.promote(a, learnerID));
    await expectUnharmed();
  });

  test('survives a recorder, which stores its keys', async () => {
    cluster.record();
    await cluster.until(() => hasCrashed() || cluster.state?.needsBaseSince !== undefined);
    await cluster.stop();
    await expectUnharmed();
    cluster.record();
    await cluster.takeBase();
    const revision = await cluster.put('recorded');
    await cluster.waitUntilStored();
    expect((await cluster.replay()).hash?.hash).toBe((await cluster.env.etcd.hashKV(b, revision)).hash);
  });

  test('survives a feeder, also through a cutover that is taken back', async () => {
    await using move = await Migration.open({ from: '3.5', sizes: [0, 1] });
    move.sourceSettings = { urls: [`http://${a.host}:2379`] };
    await move.startFeeder();
    await move.waitForState(({ source }) => hasCrashed() || source !== undefined);
    await expectUnharmed();
    await move.begin();
    await move.fence('first');
    await move.takeBack('first');
    await cluster.put('afterwards');
    await expectUnharmed();
  });

  test('survives each other call of the operator', async () => {
    const { etcd } = cluster.env;
    for (const entry of account) await etcd.changeAuthentication(a, entry, true);
    await etcd.writeEntries(a, 10);
    await etcd.countCheckKeys(a);
    await etcd.deleteCheckKeys(a);
    await cluster.put('second');
    // Patches differ in whether a compaction keeps a delete at its own revision.
    const { header } = await gateway(a, 'kv/deleterange', { key: base64('second') });
    for (const place of cluster.members) await etcd.compact(place, BigInt(header.revision));
    await etcd.defragment(a);
    await etcd.metrics(a);
    await cluster.snapshot();
    await cluster.env.raiseAlarm(a, { type: 'NOSPACE' });
    await etcd.disarm(a, { type: 'NOSPACE' });
    await cluster.until(async () => etcd.updateMember(a, await idOf(b), b.peerURL));
    for (const place of [a, b]) await cluster.until(() => makeLeader(place));
    await cluster.put('fourth');
    await expectUnharmed();
    expect(await etcd.authentication(b, names)).toHaveLength(account.length);
    for (const entry of account.toReversed()) await etcd.changeAuthentication(a, entry, false);
    await expectUnharmed();
  });

  test('can go on to 3.6 after a request to /health only with a later raft snapshot', async () => {
    const { env } = cluster;
    await cluster.until(async () => (await fetch(`http://${b.host}:2381/health`)).ok);
    for (const place of [b, c]) await restart(place, upgraded);
    await cluster.until(async () => (await env.etcd.metrics(a)).clusterVersion === '3.5');
    await restart(c, versions.etcd['3.6']);
    expect(env.exitMessage(c)).toContain('disallowed v2 WAL');
    cluster.members = [a, b];
    await cluster.until(async () => {
      await env.etcd.writeEntries(a, 5_000);
      return (await env.etcd.metrics(a)).raftSnapshots !== 0;
    });
    await restart(a, versions.etcd['3.6']);
    await expectUnharmed();
  });

  test('gets AuthStatus only between the end of the upgrade and the start of a downgrade, also without HTTP', async () => {
    await restart(a, upgraded, { ETCD_LISTEN_CLIENT_HTTP_URLS: `http://${a.host}:2382` });
    await expect(gateway(a, 'maintenance/status')).rejects.toThrow();
    const connection = new EtcdConnection(a, undefined);
    using _ = { [Symbol.dispose]: () => connection.client.close() };
    const call = () => new MemberCall(a, connection, Date.now() + 3_000);
    await expect(call().sendUnary(Auth.method.authStatus, {})).rejects.toThrow(UnsupportedCall);
    for (const place of [b, c]) await restart(place, upgraded);
    await cluster.until(async () => (await readAuthStatus(call())) !== undefined);
    // 3.5 enables the downgrade, and never answers.
    await call()
      .sendUnary(Maintenance.method.downgrade, { action: Action.ENABLE, version: '3.4' })
      .catch(() => undefined);
    expect(await readAuthStatus(call())).toBeUndefined();
  });
});

const idOf = async (place: MemberSite): Promise<bigint> => (await cluster.env.etcd.status(place)).header.memberID;

async function makeLeader(target: MemberSite): Promise<boolean> {
  const { etcd } = cluster.env;
  const [{ leader }, id] = await Promise.all([etcd.status(target), idOf(target)]);
  for (const place of cluster.members) if ((await idOf(place)) === leader) await etcd.moveLeader(place, id);
  return leader === id;
}
