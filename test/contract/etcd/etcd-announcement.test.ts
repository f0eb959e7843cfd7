/**
 * A member whose raft snapshot has its own announcement is a full raft member before it serves clients.
 *
 * @level full
 * @builds etcd-*
 */
import { connect, createServer, type Server } from 'node:net';
import { pipeline } from 'node:stream';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { peerPort } from '../../../src/etcd/arguments.ts';
import { minorNames } from '../../../src/etcd/versions.ts';
import { realEtcd, type MemberSite, type TestEnv } from '../../support/environments/etcd.ts';
import { writeAllEntries } from '../../support/environments/raft-entries.ts';

const token = 't';
const timeoutMs = 180_000;

/** Forwards the peer port of one address to that of another. */
const relayPeerPort = (from: MemberSite, to: MemberSite): Server =>
  // Connections break when the test kills the members.
  createServer((socket) => pipeline(socket, connect(peerPort, to.host), socket, () => undefined)).listen(
    peerPort,
    from.host,
  );

/** Retries until the call succeeds with anything but false. */
async function until(env: TestEnv, call: () => Promise<unknown>): Promise<void> {
  while ((await call().catch(() => false)) === false) await env.tick();
}

describe.each(minorNames)('a member promoted before its publish timeout, %s', (minor) => {
  let env: TestEnv;
  let relay: Server | undefined;
  let leader: MemberSite;
  let follower: MemberSite;
  let joining: MemberSite;

  const listed = async () => (await env.etcd.members(leader)).find(({ name }) => name === joining.name);

  async function startTwoVoters(): Promise<void> {
    const a = env.place('a');
    const b = env.place('b');
    for (const each of [a, b]) env.start(each, { state: 'new', members: [a, b], token }, { snapshotCount: 1_000 });
    await until(env, () => env.etcd.members(a));
    // etcd keeps 5,000 entries, and sends a raft snapshot only for older ones.
    await writeAllEntries(env.etcd, a, 6_500);
    const status = await env.etcd.status(a);
    leader = status.leader === status.header.memberID ? a : b;
    follower = leader === a ? b : a;
  }

  // The snapshot needs a connection to the learner, and the announcement does not. So the relay decides their order.
  beforeEach(async () => {
    env = await realEtcd(minor);
    await startTwoVoters();
    const advertised = env.place('relay');
    joining = { ...env.place('c'), peerURL: advertised.peerURL };
    await until(env, () => env.etcd.addLearner(leader, joining.peerURL));
    env.start(joining, { state: 'existing', members: [leader, follower, joining], token }, { electionTimeout: 5_000 });
    await until(env, async () => (await listed()) !== undefined);
    // A snapshot from before the announcement can still be on its way.
    await writeAllEntries(env.etcd, leader, 500);
    relay = relayPeerPort(advertised, joining);
    const { raftIndex } = await env.etcd.status(leader);
    await until(env, async () => ((await env.etcd.progress(joining))?.applied ?? 0) >= raftIndex);
    await until(env, async () => env.etcd.promote(leader, (await listed())?.id ?? 0n));
  }, timeoutMs);

  afterEach(async () => {
    await env.close();
    relay?.close();
  });

  async function expectAnnouncing(): Promise<void> {
    const progress = await env.etcd.progress({ ...joining, memberID: (await listed())?.id ?? 0n });
    expect(progress).toEqual({ applied: expect.any(Number), isWaiting: true, isCopying: false });
    await expect(env.etcd.status(joining, 100)).rejects.toMatchObject({ code: 'DeadlineExceeded' });
  }

  test(
    'acknowledges writes in place of a failed follower, and is known by its metrics',
    async () => {
      await env.freeze(follower);
      await env.write(leader, 'key');
      await expectAnnouncing();
      expect(await env.etcd.progress({ ...joining, memberID: 1n })).toBeUndefined();
    },
    timeoutMs,
  );

  test(
    'serves as a voter without a further log entry',
    async () => {
      await expectAnnouncing();
      await until(env, () => env.etcd.status(joining));
      expect(await env.etcd.status(joining)).toMatchObject({ isLearner: false });
    },
    timeoutMs,
  );
});

test.each(minorNames)(
  'the time as a learner counts for the connection that a third member needs, %s',
  async (minor) => {
    const env = await realEtcd(minor);
    try {
      const a = env.place('a');
      const b = env.place('b');
      env.start(a, { state: 'new', members: [a], token });
      await until(env, () => env.etcd.addLearner(a, b.peerURL));
      env.start(b, { state: 'existing', members: [a, b], token });
      await until(env, () => env.etcd.status(b));
      const connectedAt = performance.now();
      await until(env, async () => performance.now() - connectedAt > 5_000);
      await env.etcd.promote(a, (await env.etcd.status(b)).header.memberID);
      await env.write(a, 'key');
      await env.etcd.addLearner(a, env.place('c').peerURL);
      expect(await env.etcd.members(a)).toHaveLength(3);
    } finally {
      await env.close();
    }
  },
  timeoutMs,
);
