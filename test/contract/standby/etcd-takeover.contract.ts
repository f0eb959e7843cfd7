// One feeder leads three members, and hands them over. A new minor of etcd must pass this.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { emptyEntry, memberRemovalEntry, type RaftEntryContent } from '../../../src/agent/replay/entries.ts';
import type { RaftFeeder } from '../../../src/agent/replay/feeder.ts';
import { encodeRaftMessage, RaftTransport } from '../../../src/agent/replay/raft-transport.ts';
import { finishTakeover } from '../../../src/agent/replay/takeover.ts';
import type { DataHash } from '../../../src/etcd/etcd.ts';
import { MessageType } from '../../../src/etcd/gen/raft_pb.ts';
import { Auth } from '../../../src/etcd/gen/rpc_pb.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import { realEtcd, type MemberSite, type RealTestEnv } from '../../support/environments/etcd.ts';
import {
  createIssuer,
  encodeEntry,
  eventually,
  startStandbyMembers,
  peerName,
  putEntry,
  snapshotOf,
  type StandbyMembers,
} from '../../support/environments/standby-members.ts';
import { allKeys, base64, gateway } from '../../support/environments/gateway.ts';

let env: RealTestEnv;

/** Resolves when these members have this revision and one hash. */
async function expectEqual(members: readonly MemberSite[], revision: bigint): Promise<void> {
  const hashes: DataHash[] = [];
  for (const at of members) {
    await eventually(env, async () => (await env.etcd.status(at)).header.revision >= revision);
    hashes.push(await env.etcd.hashKV(at, 0n));
  }
  expect(hashes).toEqual(members.map(() => ({ ...hashes[0], revision })));
}

/** `revision`: the last one that was fed. */
async function expectOwnCluster(copy: StandbyMembers, revision: bigint, running = copy.members): Promise<void> {
  const at = copy.member(0);
  await eventually(env, () => finishTakeover(copy.call(at, 2_000), copy.ownURLs));
  const listed = (await env.etcd.members(at)).map(({ name }) => name);
  expect(listed.toSorted()).toEqual(copy.members.map(({ name }) => name));
  await env.write(at, 'afterwards');
  await expectEqual(running, revision + 1n);
}

/** A feeder has fed revision 3, and is gone. The result sends what that feeder could have sent last. */
async function afterFeeder(copy: StandbyMembers) {
  {
    using feeder = await copy.open(1);
    await feeder.lead();
    await feeder.feed([putEntry('fed')]);
    await expectEqual(copy.members, 3n);
  }
  const { raftIndex: index, header } = await env.etcd.status(copy.member(0));
  const heard = new Set<bigint>();
  using port = new RaftTransport(copy, ({ from }) => heard.add(from).has(from));
  await port.listen();
  await eventually(env, () => heard.size === copy.members.length);
  const { members } = await port.members(copy.member(0).peerURL);
  const idAt = (url = '') => members.find(({ peerURLs }) => peerURLs.includes(url))?.id ?? 0n;
  const term = header.raftTerm;
  async function send(to: readonly number[], contents: readonly RaftEntryContent[], committed = 0): Promise<void> {
    const entries = contents.map((content, at) => ({ ...content, term, index: index + BigInt(at + 1) }));
    const from = idAt(copy.ownURLs[0]);
    const message = { type: MessageType.MSG_APP, from, term, index, logTerm: term, entries };
    for (const { peerURL } of to.map(copy.member))
      expect(await port.send(peerURL, { ...message, to: idAt(peerURL), commit: index + BigInt(committed) })).toBe(204);
  }
  return { send, removals: copy.ownURLs.map((url) => memberRemovalEntry(idAt(url))) };
}

/** As the task does after a restart: both ways end in the takeover. */
async function leadsAgain(feeder: RaftFeeder): Promise<boolean> {
  const ended = await feeder.lead().catch((error: unknown) => error);
  if (ended !== undefined) expect(ended).toMatchObject({ why: 'TakenOver' });
  await feeder.takeOver();
  return ended === undefined;
}

export function takeoverContract(minor: Minor): void {
  describe(`the feeder of three members, ${minor}`, () => {
    let source: MemberSite;
    /** Has revision 2. */
    let snapshot: Buffer;
    let copies = 0;
    const restored = (more: Partial<Parameters<typeof startStandbyMembers>[2]> = {}) =>
      startStandbyMembers(env, minor, { name: `copy${(copies += 1)}`, size: 3, snapshot, ...more });

    beforeAll(async () => {
      env = await realEtcd(minor);
      source = env.place('source');
      env.start(source, { state: 'new', members: [source], token: 'source' });
      await eventually(env, () => env.write(source, 'first'));
      snapshot = await snapshotOf(source);
    });
    afterAll(() => env.close());

    test('over TLS, the members get the hash of the source, and a lease ends only after the takeover', async () => {
      await using copy = await restored({ issue: await createIssuer('peers') });
      {
        using feeder = await copy.open(1);
        await feeder.lead();
        const keys = Array.from({ length: 30 }, (_, n) => `key-${n % 7}`);
        for (const key of keys) await gateway(source, 'kv/put', { key: base64(key), value: base64(key) });
        await feeder.feed(keys.map((key) => putEntry(key)));
        await expectEqual([source, ...copy.members], 32n);
        await feeder.feed([encodeEntry({ leaseGrant: { ID: 7n, TTL: 2n } }), putEntry('leased', 'x', 7n)]);
        // Neither a write nor a linearizable read. Both wait for longer than the lease lasts.
        const write = gateway(copy.member(1), 'kv/put', { key: base64('client') });
        await expect(copy.call(copy.member(2), 3_000).linearizableRead()).rejects.toThrow();
        await expect(write).rejects.toThrow();
        await expectEqual(copy.members, 33n);
        expect(feeder.silentMembers).toEqual([]);
        await feeder.takeOver();
      }
      await eventually(env, async () => (await allKeys(copy.member(1))).length === 8);
      await expectOwnCluster(copy, 34n);
    });

    test('a peer needs the CA and the name of peers', async () => {
      const issue = await createIssuer('peers');
      await using copy = await restored({ size: 1, issue });
      using _ = await copy.open(1);
      const own = await issue('other', ['other.example']);
      const foreign = { ...(await (await createIssuer('other'))('other', [peerName])), authorities: own.authorities };
      const answers = [];
      for (const identity of [own, foreign, await issue('peer', [peerName])]) {
        using port = new RaftTransport({ ownURLs: [], tls: { identity: async () => identity, peerName } }, () => true);
        answers.push(await port.send(copy.ownURLs[0] ?? '', {}).catch(() => 'no connection'));
      }
      expect(answers).toEqual([401, 'no connection', 204]);
    });

    test('an append at the port of a vote does not stop the feeder while the members have all votes', async () => {
      await using copy = await restored({ size: 1 });
      using feeder = await copy.open(1);
      await feeder.lead();
      const { header } = await env.etcd.status(copy.member(0));
      const body = Buffer.from(
        encodeRaftMessage({ type: MessageType.MSG_APP, from: header.memberID, term: header.raftTerm + 1n }),
      );
      const headers = { 'x-etcd-cluster-id': header.clusterID.toString(16) };
      expect((await fetch(`${copy.ownURLs[0]}/raft`, { method: 'POST', body, headers })).status).toBe(204);
      expect(feeder.fatalError).toBeUndefined();
      await feeder.feed([putEntry('a')]);
      await feeder.takeOver();
      await expectOwnCluster(copy, 3n);
    });

    test('nothing is committed while one member is away, and nothing is lost or doubled by kills', async () => {
      await using copy = await restored();
      const first = copy.member(0);
      const second = copy.member(1);
      const third = copy.member(2);
      {
        using feeder = await copy.open(1);
        await feeder.lead();
        await expectEqual(copy.members, 2n);
        await env.stop(third);
        const fed = feeder.feed([putEntry('a'), putEntry('b')]);
        await eventually(env, () => feeder.silentMembers.length === 1);
        expect(feeder.silentMembers).toMatchObject([{ peerURL: third.peerURL, error: expect.stringMatching(/ECONN/) }]);
        await expectEqual([first, second], 2n);
        copy.start(third);
        await fed;
        await expectEqual(copy.members, 4n);
        // Two members get these, and the next feeder replaces them.
        await env.stop(first);
        feeder.feed([putEntry('lost'), putEntry('lost too'), putEntry('and lost')]).catch(() => undefined);
        await eventually(env, () => feeder.silentMembers.length === 1);
      }
      await env.stop(second);
      for (const at of [first, second]) copy.start(at);
      using feeder = await copy.open(2);
      await feeder.lead();
      await feeder.feed([putEntry('c')]);
      await expectEqual(copy.members, 5n);
      // The others take over without a member that fails now.
      await env.stop(third);
      await feeder.takeOver();
      await expectOwnCluster(copy, 5n, [first, second]);
      copy.start(third);
      await expectEqual(copy.members, 6n);
    });

    test('a feeder with a higher number replaces one that still runs, and never the other way round', async () => {
      await using copy = await restored();
      const moved = { listenHost: env.place('old Pod').host };
      const { send } = await afterFeeder(copy);
      const heartbeats = setInterval(() => void send([0, 1, 2], []).catch(() => undefined), 100);
      try {
        using feeder = await copy.open(5);
        await feeder.lead();
        await send([0, 1, 2], [emptyEntry], 1);
        await feeder.feed([putEntry('a')]);
        await expectEqual(copy.members, 4n);
        // This one hears nobody, and so disturbs nobody.
        using deaf = await copy.open(6, { ...moved, patienceMs: 1_000 });
        await expect(deaf.lead()).rejects.toMatchObject({ why: 'Silent' });
      } finally {
        clearInterval(heartbeats);
      }
      using late = await copy.open(4);
      await expect(late.lead()).rejects.toMatchObject({ why: 'Replaced' });
    });

    test('a member that was restored again alone is refused, by the feeder that runs and by the next', async () => {
      await using copy = await restored();
      const again = async (token?: string) => {
        await env.stop(copy.member(1));
        await copy.restore(copy.member(1), token);
        copy.start(copy.member(1));
      };
      {
        using feeder = await copy.open(1);
        await feeder.lead();
        await feeder.feed([putEntry('a')]);
        await again();
        expect(await eventually(env, () => feeder.fatalError ?? false)).toMatchObject({ why: 'LogsDiffer' });
      }
      {
        using feeder = await copy.open(2);
        await expect(feeder.lead()).rejects.toMatchObject({ why: 'LogsDiffer' });
      }
      await again('another base');
      using feeder = await copy.open(3);
      await expect(feeder.lead()).rejects.toMatchObject({ why: 'WrongMembers' });
      expect(env.exitMessage(copy.member(1))).toBeUndefined();
    });

    test('members answer reads of users only while the feeder asks for that', async () => {
      await using copy = await restored({ size: 1 });
      using feeder = await copy.open(1);
      await feeder.lead();
      await feeder.feed([encodeEntry({ authRoleAdd: { name: 'fed' } })]);
      await expectEqual(copy.members, 2n);
      const call = (ms?: number) => copy.call(copy.member(0), ms);
      await expect(call(500).sendUnary(Auth.method.roleList, {})).rejects.toThrow();
      await feeder.withReadsAllowed(async () => {
        await expect(call(500).sendUnary(Auth.method.roleAdd, { name: 'added' })).rejects.toThrow();
        expect(await call().sendUnary(Auth.method.roleList, {})).toMatchObject({ roles: ['fed'] });
        expect(await call().linearizableRead()).toBe(2n);
      });
      await feeder.takeOver();
      await expectOwnCluster(copy, 2n);
    });

    test.each([
      { when: 'one member has the removals', have: [1], count: 3, know: [], leads: true },
      { when: 'all members have the removals', have: [0, 1, 2], count: 3, know: [], leads: false },
      {
        when: 'one of two members with the removals knows the commit',
        have: [0, 1],
        count: 3,
        know: [1],
        leads: false,
      },
      { when: 'all members have only the first removal', have: [0, 1, 2], count: 1, know: [], leads: false },
    ])('the next feeder completes the takeover after a death when $when', async ({ have, count, know, leads }) => {
      await using copy = await restored();
      const { send, removals } = await afterFeeder(copy);
      await send(have, removals.slice(0, count));
      await send(know, [...removals, emptyEntry], count);
      {
        using feeder = await copy.open(2);
        expect(await leadsAgain(feeder)).toBe(leads);
      }
      await expectOwnCluster(copy, 3n);
      using feeder = await copy.open(3);
      expect(await leadsAgain(feeder)).toBe(false);
    });

    test.each([
      { when: 'nobody has the removals', have: [], know: [], leads: true },
      { when: 'only that member knew the commit', have: [1, 2], know: [2], leads: true },
      { when: 'both others have the removals', have: [0, 1], know: [], leads: false },
      { when: 'one of the others knows the commit', have: [1, 2], know: [1], leads: false },
    ])('the next feeder completes the takeover without a lost member when $when', async ({ have, know, leads }) => {
      await using copy = await restored();
      const { send, removals } = await afterFeeder(copy);
      const peerURLs = copy.members.map(({ peerURL }) => peerURL);
      const lost = copy.member(2);
      const without = (count: number) => ({ peerURLs: peerURLs.slice(0, -count), lostURLs: peerURLs.slice(-count) });
      await send(have, removals);
      await send(know, [...removals, emptyEntry], 3);
      await env.stop(lost);
      await expect(copy.open(2, without(2))).rejects.toMatchObject({ why: 'WrongMembers' });
      {
        using feeder = await copy.open(2, without(1));
        expect(await leadsAgain(feeder)).toBe(leads);
      }
      await expectOwnCluster(copy, 3n, copy.members.slice(0, 2));
    });

    test('a member that is killed right after the removal of its vote elects itself', async () => {
      await using copy = await restored({ size: 1 });
      const { send, removals } = await afterFeeder(copy);
      const at = copy.member(0);
      await send([0], removals);
      {
        using feeder = await copy.open(2);
        await expect(feeder.lead()).rejects.toMatchObject({ why: 'TakenOver' });
      }
      await env.stop(at);
      copy.start(at);
      await expectOwnCluster(copy, 3n);
    });
  });
}
