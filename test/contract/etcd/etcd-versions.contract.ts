// What the operator relies on where members run different versions: one suite for the fake and for real processes. Each
// test tells a story of its own, with three members on the same disks throughout.
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { EtcdStatus } from '../../../src/etcd/etcd.ts';
import { toVoidedTicket } from '../../../src/etcd/ticket.ts';
import { versions } from '../../../tools/build/catalog.mjs';
import type { TestEnv, MemberSite } from '../../support/environments/etcd.ts';

const { '3.5': v35, '3.6': v36, '3.7': v37 } = versions.etcd;
const token = 'token';

export function versionsContract(name: string, prepare: () => Promise<TestEnv>): void {
  describe(`versions, ${name}`, () => {
    let env: TestEnv;
    let all: readonly MemberSite[];

    beforeEach(async () => {
      env = await prepare();
      all = ['a', 'b', 'c'].map((each) => env.place(each));
    });
    afterEach(() => env.close());

    const born = async (version: string): Promise<void> => {
      for (const place of all) env.start(place, { state: 'new', members: all, token }, {}, version);
      for (const place of all) await until(env, () => env.etcd.members(place));
    };
    const change = async (places: readonly MemberSite[], version: string, leadsTo37 = false): Promise<void> => {
      for (const place of places) {
        // Killed, it may lose the storage version that it told a tenth of a second before.
        await env.quit(place);
        env.start(place, toVoidedTicket(place, { token }), { leadsTo37 }, version);
        await until(env, async () => {
          // Its last words, where it has ended.
          expect(env.exitMessage(place)).toBeUndefined();
          await env.etcd.members(place);
          expect((await env.etcd.status(place)).version).toBe(version);
        });
      }
    };
    const clusterVersionIs = (version: string) =>
      until(env, async () => {
        for (const place of all) expect((await env.etcd.metrics(place)).clusterVersion).toBe(version);
      });
    const statuses = (): Promise<EtcdStatus[]> => Promise.all(all.map((place) => env.etcd.status(place)));
    const snapshots = () => Promise.all(all.map(async (at) => (await env.etcd.metrics(at)).raftSnapshots ?? 0));
    const writeUntilAllHaveSnapshots = async (): Promise<void> => {
      const before = await snapshots();
      await until(env, async () => {
        await env.etcd.writeEntries(first(all), 2_500);
        for (const [index, now] of (await snapshots()).entries()) expect(now).toBeGreaterThan(before[index] ?? 0);
      });
    };

    test('the cluster version follows the oldest member, and entries that change nothing bring raft snapshots', async () => {
      await born(v35);
      await clusterVersionIs('3.5');
      await change(all.slice(0, 2), v36);
      expect((await env.etcd.metrics(first(all))).clusterVersion).toBe('3.5');
      await change(all.slice(2), v36);
      await clusterVersionIs('3.6');
      const [{ header: before } = { header: undefined }] = await statuses();
      await writeUntilAllHaveSnapshots();
      const [{ header: after } = { header: undefined }] = await statuses();
      expect(after?.revision).toBe(before?.revision);
      await change(all, v37);
      await clusterVersionIs('3.7');
    });

    test('a member that joined by a raft snapshot tells the cluster version as well, though not in its metrics', async () => {
      await born(v36);
      await clusterVersionIs('3.6');
      await writeUntilAllHaveSnapshots();
      const d = env.place('d');
      const { member } = await until(env, () => env.etcd.addLearner(first(all), d.peerURL));
      env.start(d, { state: 'existing', members: [...all, d], token }, {}, v36);
      await until(env, () => env.etcd.promote(first(all), member.id));
      all = [...all, d];
      await clusterVersionIs('3.6');
    });

    // Without that entry, about half of the learners never serve clients: see `writeEntry` in the rule `learners`.
    test.each([v36, v37])(
      'a learner that joins an idle cluster of %s with a long log serves clients, if the log grows by an entry',
      async (version) => {
        await born(version);
        await writeUntilAllHaveSnapshots();
        const d = env.place('d');
        await until(env, () => env.etcd.addLearner(first(all), d.peerURL));
        env.start(d, { state: 'existing', members: [...all, d], token }, {}, version);
        await until(env, async () => {
          await env.etcd.writeEntries(first(all), 1);
          expect(await env.etcd.status(d)).toMatchObject({ isLearner: true });
        });
      },
    );

    test('started for the way to 3.7, a member of 3.6 writes a raft snapshot after a thousand entries', async () => {
      await born(v35);
      await change(all, v36, true);
      await clusterVersionIs('3.6');
      const before = await snapshots();
      // In parts, because on a busy machine one call ends before it has written them all.
      for (let part = 0; part < 10; part += 1) await env.etcd.writeEntries(first(all), 125);
      await until(env, async () => {
        for (const [index, now] of (await snapshots()).entries()) expect(now).toBeGreaterThan(before[index] ?? 0);
      });
      await change(all, v37);
      await clusterVersionIs('3.7');
    });

    // 3.7.3 ends with a panic here. The operator still runs that patch, so it still asks for the snapshot.
    test('the newest 3.7 starts on what 3.5 wrote, also without a snapshot after it, and can go back to 3.6', async () => {
      await born(v35);
      await change(all, v36);
      await clusterVersionIs('3.6');
      await change(all.slice(0, 1), v37);
      await change(all.slice(0, 1), v36);
    });

    test('one minor down: validated and enabled, then member by member, and etcd ends it by itself', async () => {
      await born(v37);
      await clusterVersionIs('3.7');
      await expect(env.etcd.enableDowngrade(first(all), '3.5')).rejects.toMatchObject({ code: 'Refused' });
      await env.etcd.enableDowngrade(first(all), '3.6');
      await clusterVersionIs('3.6');
      await until(env, async () => {
        for (const status of await statuses())
          expect(status).toMatchObject({ storageVersion: '3.6.0', downgradeTo: '3.6' });
      });
      await change(all, v36);
      await until(env, async () => {
        for (const { downgradeTo } of await statuses()) expect(downgradeTo).toBeUndefined();
      });
      await clusterVersionIs('3.6');
    });

    test('taken back before anybody went down, the cluster version rises again', async () => {
      await born(v37);
      await clusterVersionIs('3.7');
      await env.etcd.enableDowngrade(first(all), '3.6');
      await clusterVersionIs('3.6');
      await env.etcd.cancelDowngrade(first(all));
      await clusterVersionIs('3.7');
      for (const { downgradeTo } of await statuses()) expect(downgradeTo).toBeUndefined();
    });

    test('taken back when one has gone down, the others may still follow it, or it comes back', async () => {
      await born(v36);
      await clusterVersionIs('3.6');
      await env.etcd.enableDowngrade(first(all), '3.5');
      await clusterVersionIs('3.5');
      await until(env, async () => {
        for (const { storageVersion } of await statuses()) expect(storageVersion ?? '3.5.0').toBe('3.5.0');
      });
      await change(all.slice(0, 1), v35);
      await env.etcd.cancelDowngrade(all[1] ?? first(all));
      await change(all.slice(1, 2), v35);
      await clusterVersionIs('3.5');
      await change(all.slice(0, 2), v36);
      await clusterVersionIs('3.6');
    });

    test('nobody who is empty joins while a downgrade is enabled', async () => {
      await born(v36);
      await clusterVersionIs('3.6');
      await env.etcd.enableDowngrade(first(all), '3.5');
      await clusterVersionIs('3.5');
      const d = env.place('d');
      await until(env, () => env.etcd.addLearner(first(all), d.peerURL));
      env.start(d, { state: 'existing', members: [...all, d], token }, {}, v36);
      await until(env, async () => expect(env.exitMessage(d)).toContain('incompatible with current running cluster'));
    });

    test('a newer learner joins a single older voter, and takes its place', async () => {
      const a = first(all);
      const b = all[1] ?? first(all);
      all = [a];
      await born(v36);
      await clusterVersionIs('3.6');
      await writeUntilAllHaveSnapshots();
      const { member } = await until(env, () => env.etcd.addLearner(a, b.peerURL));
      env.start(b, { state: 'existing', members: [a, b], token }, {}, v37);
      await until(env, () => env.etcd.promote(a, member.id));
      await until(env, () => env.etcd.moveLeader(a, member.id));
      const { memberID } = (await env.etcd.status(a)).header;
      await until(env, () => env.etcd.removeMember(b, memberID));
      all = [b];
      await clusterVersionIs('3.7');
    });
  });
}

const first = (all: readonly MemberSite[]): MemberSite => {
  const [place] = all;
  if (place === undefined) throw new Error('there is none');
  return place;
};

/** Until it succeeds; the last failure after a minute. */
async function until<T>(env: TestEnv, work: () => Promise<T>): Promise<T> {
  const end = Date.now() + 60_000;
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
    await env.tick();
  }
}
