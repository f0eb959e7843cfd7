// What the operator relies on of etcd: one suite for the fake and for every minor. The tests tell one story, each goes
// on from the last.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { containerEndOf } from '../../../src/controllers/cluster/observed/container.ts';
import type { EtcdCode } from '../../../src/errors.ts';
import type { Endpoint } from '../../../src/etcd/etcd.ts';
import { toVoidedTicket } from '../../../src/etcd/ticket.ts';
import type { TestEnv, MemberSite } from '../../support/environments/etcd.ts';

const token = 'token';

export function etcdContract(name: string, prepare: () => Promise<TestEnv>): void {
  describe(`etcd, ${name}`, () => {
    let env: TestEnv;
    let first: MemberSite[];
    let a: MemberSite, b: MemberSite, c: MemberSite, d: MemberSite;

    beforeAll(async () => {
      env = await prepare();
      a = env.place('a');
      b = env.place('b');
      c = env.place('c');
      d = env.place('d');
      first = [a, b, c];
      for (const place of first) env.start(place, { state: 'new', members: first, token });
      for (const place of first) await eventually(env, () => env.etcd.members(place));
    });

    afterAll(() => env.close());

    const known = async (
      place: MemberSite,
    ): Promise<Required<Pick<Endpoint, 'clusterID' | 'memberID'>> & MemberSite> => {
      const { header } = await env.etcd.status(place);
      return { ...place, clusterID: header.clusterID, memberID: header.memberID };
    };

    const leaderAndFollower = async (): Promise<readonly [MemberSite, MemberSite]> => {
      const statuses = await Promise.all(first.map(async (place) => ({ place, status: await env.etcd.status(place) })));
      const leads = ({ status }: (typeof statuses)[number]) => status.leader === status.header.memberID;
      const leader = statuses.find(leads);
      const follower = statuses.find((each) => !leads(each));
      if (leader === undefined || follower === undefined) throw new Error('nobody leads');
      return [leader.place, follower.place];
    };

    test('each member tells of itself, and all tell the same cluster and leader', async () => {
      const statuses = await Promise.all(first.map((place) => env.etcd.status(place)));
      expect(new Set(statuses.map(({ header }) => header.memberID)).size).toBe(3);
      expect(new Set(statuses.map(({ header }) => header.clusterID)).size).toBe(1);
      expect(new Set(statuses.map(({ leader }) => leader)).size).toBe(1);
      for (const status of statuses) {
        expect(status).toMatchObject({ version: env.version, isLearner: false });
        expect(status.header.raftTerm).toBeGreaterThan(0n);
        expect(status.raftIndex).toBeGreaterThanOrEqual(status.raftAppliedIndex);
        expect(status.dbSize).toBeGreaterThan(0n);
        expect(status.dbSizeQuota === undefined).toBe(env.version < '3.6');
      }
    });

    test('the storage version follows the version from 3.6 on, and is unknown before', async () => {
      const expected = env.version < '3.6' ? undefined : env.version.replace(/\d+$/, '0');
      await eventually(env, async () => expect((await env.etcd.status(a)).storageVersion).toBe(expected));
    });

    test('the membership list has every member with its name and URLs', async () => {
      const members = await env.etcd.members(b);
      expect(members.map(({ name, peerURLs, isLearner }) => ({ name, peerURLs, isLearner })).sort(byName)).toEqual(
        first.map((place) => ({ name: place.name, peerURLs: [place.peerURL], isLearner: false })),
      );
      expect(members.every(({ clientURLs }) => clientURLs.length === 1)).toBe(true);
      expect(members.map(({ id }) => id)).toContain((await known(a)).memberID);
    });

    test('each member counts the others as active peers', async () => {
      const ids = await Promise.all(first.map(async (place) => (await known(place)).memberID));
      for (const [index, place] of first.entries()) {
        const others = ids.filter((_, other) => other !== index);
        await eventually(env, async () =>
          expect(new Set((await env.etcd.metrics(place)).active)).toEqual(new Set(others)),
        );
        expect(await env.etcd.metrics(place)).not.toHaveProperty('hasEmptyLog');
      }
    });

    test('an answer of another member or cluster is not taken', async () => {
      const endpoint = await known(a);
      expect(await env.etcd.members(endpoint)).toHaveLength(3);
      const { memberID } = await known(b);
      for (const wrong of [{ memberID }, { clusterID: endpoint.clusterID + 1n }]) {
        for (const call of ['status', 'members'] as const) {
          await refused(env.etcd[call]({ ...endpoint, ...wrong }), 'WrongMember');
        }
        await refused(env.etcd.addLearner({ ...endpoint, ...wrong }, d.peerURL), 'WrongMember');
      }
    });

    test('leadership is moved by the leader alone, to a voter', async () => {
      const [leader, follower] = await leaderAndFollower();
      const { memberID } = await known(follower);
      await refused(env.etcd.moveLeader(follower, memberID), 'NoLeader');
      await refused(env.etcd.moveLeader(leader, 1n), 'MemberNotFound');
      await env.etcd.moveLeader(leader, memberID);
      await eventually(env, async () => expect((await env.etcd.status(follower)).leader).toBe(memberID));
    });

    describe('a learner', () => {
      let id: bigint;

      test('is refused until the voters have been connected for five seconds, then added without a name', async () => {
        const { member, members } = await eventually(env, () => env.etcd.addLearner(a, d.peerURL), [
          'UnhealthyCluster',
        ]);
        id = member.id;
        expect(member).toMatchObject({ name: '', isLearner: true, peerURLs: [d.peerURL] });
        expect(members).toHaveLength(4);
        expect(members).toContainEqual(member);
      });

      test('is one at a time, and its URL is its own', async () => {
        await refused(env.etcd.addLearner(a, 'http://127.0.0.1:1'), 'TooManyLearners');
        await refused(env.etcd.addLearner(a, d.peerURL), 'PeerURLExists');
        await refused(env.etcd.addLearner(a, b.peerURL), 'PeerURLExists');
      });

      test('that has never started is not promoted', async () => {
        await refused(env.etcd.promote((await leaderAndFollower())[0], id), 'LearnerNotReady');
      });

      test('joins with a ticket of exactly the members that there are, else it exits', async () => {
        env.start(d, { state: 'existing', members: [a, d], token });
        expect(await eventually(env, async () => ended(env, d))).toContain('member count is unequal');
        await env.wipe(d);
        env.start(d, { state: 'existing', members: [...first, d], token });
        await eventually(env, async () => expect(await env.etcd.status(d)).toMatchObject({ isLearner: true }));
        expect((await known(d)).memberID).toBe(id);
      });

      test('answers for itself alone', async () => {
        expect((await env.etcd.status(d)).raftAppliedIndex).toBeGreaterThan(0n);
        await refused(env.etcd.members(d), 'Refused');
      });

      test('is promoted once it has caught up, and only once', async () => {
        const [leader] = await leaderAndFollower();
        const members = await eventually(env, () => env.etcd.promote(leader, id), ['LearnerNotReady']);
        expect(members.find((member) => member.id === id)).toMatchObject({ name: 'd', isLearner: false });
        await eventually(env, () => env.etcd.members(d));
        await refused(env.etcd.promote(leader, id), 'MemberNotFound');
      });

      test('that became a voter is removed again, and ends by itself', async () => {
        // After a late answer, the member has possibly left.
        const left = async () => {
          const members = await env.etcd.members(a);
          return members.some((member) => member.id === id) ? env.etcd.removeMember(a, id) : members;
        };
        const members = await eventually(env, left, ['UnhealthyCluster', 'DeadlineExceeded']);
        expect(members.map(({ name }) => name).sort()).toEqual(['a', 'b', 'c']);
        await eventually(env, () => refused(env.etcd.status(d), 'ConnectionRefused'));
        await refused(env.etcd.removeMember(a, id), 'MemberNotFound');
        await refused(env.etcd.promote((await leaderAndFollower())[0], id), 'MemberNotFound');
      });
    });

    test('an alarm is told by the status of each member, with the member that raised it, until that very one is disarmed', async () => {
      expect((await env.etcd.status(c)).alarms).toEqual([]);
      const { memberID } = await known(b);
      await env.raiseAlarm(a, { memberID, type: 'CORRUPT' });
      await env.raiseAlarm(a, { type: 'CORRUPT' });
      await eventually(env, async () => {
        const { alarms } = await env.etcd.status(c);
        expect(alarms).toHaveLength(2);
        expect(alarms).toContainEqual({ memberID, type: 'CORRUPT' });
        expect(alarms).toContainEqual({ type: 'CORRUPT' });
      });
      await env.etcd.disarm(a, { memberID, type: 'CORRUPT' });
      await eventually(env, async () => expect((await env.etcd.status(c)).alarms).toEqual([{ type: 'CORRUPT' }]));
      await env.etcd.disarm(a, { type: 'CORRUPT' });
      await eventually(env, async () => expect((await env.etcd.status(c)).alarms).toEqual([]));
    });

    test('a member whose quota is used up tells so', async () => {
      const full = env.place('full');
      env.start(full, { state: 'new', members: [full], token: 'full' }, { quotaBytes: 4 * 1024 * 1024 });
      await eventually(env, () => env.etcd.members(full));
      await env.fill(full);
      const { memberID } = await known(full);
      await eventually(env, async () =>
        expect((await env.etcd.status(full)).alarms).toEqual([{ memberID, type: 'NOSPACE' }]),
      );
      await env.stop(full);
    });

    test('an address where nothing runs refuses the connection', async () => {
      const nobody = env.place('nobody');
      for (const call of ['status', 'members', 'metrics'] as const) {
        await refused(env.etcd[call](nobody), 'ConnectionRefused');
      }
    });

    test('a member that hangs is given up within the deadline, and answers again as soon as it runs', async () => {
      await env.freeze(c);
      try {
        const start = performance.now();
        for (const call of ['status', 'metrics'] as const) await refused(env.etcd[call](c), 'DeadlineExceeded');
        expect(performance.now() - start).toBeLessThan(2 * 3000 + 1000);
      } finally {
        env.thaw(c);
      }
      await eventually(env, () => env.etcd.members(c));
    });

    test('without quorum only what a member answers by itself is answered', async () => {
      const [leader, follower] = await leaderAndFollower();
      const gone = first.filter((place) => place !== follower);
      expect(gone).toContain(leader);
      const killed = await Promise.all(gone.map(async (place) => (await known(place)).memberID));
      for (const place of gone) await env.stop(place);
      await eventually(env, async () => expect((await env.etcd.status(follower)).leader).toBe(0n));
      await refused(env.etcd.members(follower), 'NoLeader');
      await refused(env.etcd.addLearner(follower, d.peerURL), 'NoLeader');
      await eventually(env, async () => {
        const { active } = await env.etcd.metrics(follower);
        expect(active.filter((id) => killed.includes(id))).toEqual([]);
      });
    });

    test('a member with data comes back with its voided ticket, as itself', async () => {
      const { clusterID } = await eventually(env, async () => known(await running()));
      for (const place of first) {
        await env.stop(place);
        env.start(place, toVoidedTicket(place, { token }));
      }
      for (const place of first) await eventually(env, () => env.etcd.members({ ...place, clusterID }));
    });

    test('a member without data does not start with its voided ticket', async () => {
      await env.stop(a);
      await env.wipe(a);
      env.start(a, toVoidedTicket(a, { token }));
      const message = await eventually(env, async () => ended(env, a));
      expect(containerEndOf({ message }).cause).toBe('EmptyDisk');
    });

    test('it ends with the same cause if the URL in that ticket has another scheme than its own', async () => {
      const site = env.place('emptied');
      env.start(site, toVoidedTicket({ ...site, peerURL: site.peerURL.replace('http:', 'https:') }, { token }));
      const message = await eventually(env, async () => ended(env, site));
      expect(containerEndOf({ message }).cause).toBe('EmptyDisk');
    });

    test('one that the others cannot call serves with any of them: what it calls carries what both say', async () => {
      const x = env.place('x');
      const y = env.place('y');
      const z = { ...env.place('z'), peerURL: 'http://127.0.0.1:1' };
      const all = [x, y, z];
      for (const place of all) env.start(place, { state: 'new', members: all, token: 'one-way' });
      for (const place of all) await eventually(env, () => env.etcd.members(place));
      const ofX = await known(x);
      const ofZ = await known(z);
      await eventually(env, async () => expect((await env.etcd.metrics(z)).active).toContain(ofX.memberID));
      await env.stop(y);
      for (const place of [x, z]) await eventually(env, () => env.etcd.members(place));
      const { leader } = await env.etcd.status(x);
      const [from, to] = leader === ofX.memberID ? [x, ofZ] : [z, ofX];
      await eventually(env, () => env.etcd.moveLeader(from, to.memberID));
      for (const place of [x, z]) await eventually(env, () => env.etcd.members(place));
      for (const place of [x, z]) await env.stop(place);
    });

    test('an address that is now the place of another cluster is found out, although its connection was trusted', async () => {
      const endpoint = await known(b);
      await eventually(env, () => env.etcd.members(endpoint));
      await env.stop(b);
      await env.wipe(b);
      env.start(b, { state: 'new', members: [b], token: 'another' });
      const call = () => env.etcd.addLearner(endpoint, d.peerURL);
      await eventually(env, () => refused(call(), 'WrongMember'));
      env.etcd.forget(b.host);
      await refused(call(), 'WrongMember');
      expect(await env.etcd.members(b)).toHaveLength(1);
    });

    async function running(): Promise<MemberSite> {
      for (const place of first) {
        const answers = await env.etcd.status(place).then(
          () => true,
          () => false,
        );
        if (answers) return place;
      }
      throw new Error('no member runs');
    }
  });
}

const byName = (x: { readonly name: string }, y: { readonly name: string }) => x.name.localeCompare(y.name);

function ended(env: TestEnv, place: MemberSite): string {
  const words = env.exitMessage(place);
  if (words === undefined) throw new Error(`${place.name} still runs`);
  return words;
}

async function refused(call: Promise<unknown>, code: EtcdCode): Promise<void> {
  await expect(call).rejects.toMatchObject({ name: 'EtcdError', code });
}

/** Tries until it succeeds. With codes given, any other failure ends it at once. */
async function eventually<T>(env: TestEnv, attempt: () => Promise<T>, meanwhile?: readonly EtcdCode[]): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await attempt();
    } catch (error) {
      if (meanwhile !== undefined && !meanwhile.some((code) => String(Object(error).code) === code)) throw error;
      if (tries === 200) throw error;
    }
    await env.tick();
  }
}
