// How a full database accepts writes again: what each call frees, and when it answers.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { toVoidedTicket } from '../../../src/etcd/ticket.ts';
import type { TestEnv, MemberSite } from '../../support/environments/etcd.ts';

const options = { quotaBytes: 8 * 1024 * 1024 };

/** The tests tell one story. */
export function spaceContract(name: string, prepare: () => Promise<TestEnv>): void {
  describe(`the space in databases, ${name}`, () => {
    let env: TestEnv;
    let all: MemberSite[];
    let first: MemberSite;

    beforeAll(async () => {
      env = await prepare();
      all = ['a', 'b', 'c'].map((each) => env.place(each));
      first = all[0] ?? none();
      for (const place of all) env.start(place, { state: 'new', members: all, token: 't' }, options);
      for (const place of all) await answer(place);
    });

    afterAll(() => env.close());

    const answer = async (place: MemberSite): Promise<void> => {
      while (!(await succeeds(env.etcd.members(place)))) await env.tick();
    };

    /** Bytes of each file, and how many of them are in use. */
    const sizes = async () => {
      const statuses = await Promise.all(all.map((place) => env.etcd.status(place)));
      return { files: statuses.map((s) => Number(s.dbSize)), used: statuses.map((s) => Number(s.dbSizeInUse)) };
    };

    const fullOfOldValues = async (): Promise<void> => {
      await env.fill(first, 'one key');
      while ((await env.etcd.status(first)).alarms.length === 0) await env.tick();
    };

    /** Asks each member, though the first call reaches all: so each answer says that this member is done. */
    const compact = async (): Promise<readonly number[]> => {
      const usedAfter: number[] = [];
      const { revision } = (await env.etcd.status(first)).header;
      for (const place of all) {
        await env.etcd.compact(place, revision);
        usedAfter.push(Number((await env.etcd.status(place)).dbSizeInUse));
      }
      const { revision: latest, compactRevision } = await env.etcd.metrics(first);
      expect([latest, compactRevision]).toEqual([Number(revision), Number(revision)]);
      return usedAfter;
    };

    test('old values are gone from a member when it has answered, also if another one was asked first', async () => {
      await fullOfOldValues();
      const before = await sizes();
      const usedAfter = await compact();
      // 3.4 counts the last pages that it has freed only after the next write.
      const least = before.used.map((used) => (env.version < '3.5' ? Infinity : used / 2));
      for (const [i, used] of usedAfter.entries()) expect(used).toBeLessThan(least[i] ?? 0);
      // The files stay large. A follower that lagged behind has the last values only now.
      for (const [i, size] of (await sizes()).files.entries())
        expect(size).toBeGreaterThanOrEqual(before.files[i] ?? 0);
    });

    test('the file is small when a member has answered, and the others stay as they are', async () => {
      const [before = 0, ...rest] = (await sizes()).files;
      const { clusterID, memberID } = (await env.etcd.status(first)).header;
      await env.etcd.defragment({ ...first, clusterID, memberID });
      const [defragmented, ...others] = (await sizes()).files;
      expect(defragmented).toBeLessThan(before / 2);
      expect(others).toEqual(rest);
      expect((await env.etcd.whySilent(first)).cause).toBeUndefined();
      for (const place of all) await env.etcd.defragment(place);
    });

    test('writes are refused until the alarm of each member has ended', async () => {
      await expect(env.write(first, 'early')).rejects.toThrow(/database space exceeded/);
      const { alarms } = await env.etcd.status(first);
      for (const alarm of alarms) await env.etcd.disarm(all[1] ?? none(), alarm);
      await env.write(first, 'late');
      expect((await env.etcd.status(first)).alarms).toEqual([]);
    });

    test('a member that starts defragments its database first, from 3.5 on', async () => {
      await fullOfOldValues();
      await compact();
      const last = all[2] ?? none();
      await env.quit(last);
      env.start(last, toVoidedTicket(last, { token: 't' }), { ...options, reclaimAtStart: 1024 * 1024 });
      await answer(last);
      const [other = 0, , restarted = 0] = (await sizes()).files;
      expect(restarted < other / 2).toBe(env.version >= '3.5');
    });
  });
}

function none(): never {
  throw new Error('there is no such member');
}

const succeeds = (call: Promise<unknown>): Promise<boolean> =>
  call.then(
    () => true,
    () => false,
  );
