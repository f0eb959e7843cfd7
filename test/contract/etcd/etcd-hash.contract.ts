// By which hashes the operator compares the data of members.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { toVoidedTicket } from '../../../src/etcd/ticket.ts';
import { minorOf } from '../../../src/etcd/versions.ts';
import type { TestEnv, MemberSite } from '../../support/environments/etcd.ts';

/** The tests tell one story. */
export function hashContract(name: string, prepare: () => Promise<TestEnv>): void {
  describe(`the hash of the data, ${name}`, () => {
    let env: TestEnv;
    let all: MemberSite[];
    /** The last compaction but one. */
    let compacted: bigint | undefined;

    beforeAll(async () => {
      env = await prepare();
      all = ['a', 'b', 'c'].map((each) => env.place(each));
      for (const place of all) env.start(place, { state: 'new', members: all, token: 't' });
      for (const place of all) await answer(place);
    });

    afterAll(() => env.close());

    const answer = async (place: MemberSite): Promise<void> => {
      while (!(await succeeds(env.etcd.members(place)))) await env.tick();
    };

    const latest = async (): Promise<bigint> => {
      const statuses = await Promise.all(all.map((place) => env.etcd.status(place)));
      return statuses.map(({ header }) => header.revision).reduce((a, b) => (a < b ? a : b));
    };

    const hashes = (revision: bigint) => Promise.all(all.map((place) => env.etcd.hashKV(place, revision)));

    const compact = async (revision: bigint): Promise<void> => {
      await env.compact(all[0] ?? none(), revision);
      for (const place of all) while ((await env.etcd.hashKV(place, 0n)).compactRevision < revision) await env.tick();
    };

    const writeAll = async (...keys: readonly string[]): Promise<bigint> => {
      for (const key of keys) await env.write(all[0] ?? none(), key);
      const { revision } = (await env.etcd.status(all[0] ?? none())).header;
      while ((await latest()) < revision) await env.tick();
      return revision;
    };

    test('is the same on all members, at a revision that all have', async () => {
      const revision = await writeAll('apple', 'pear');
      const [a, b, c] = await hashes(revision);
      expect(a).toMatchObject({ revision, hash: expect.any(Number) });
      expect([b, c]).toEqual([a, a]);
      expect(await env.etcd.hashKV(all[1] ?? none(), 0n)).toEqual(a);
      expect((await hashes(revision - 1n)).map(({ hash }) => hash)).not.toContain(a?.hash);
    });

    test('exists neither for a compacted revision nor for a later one', async () => {
      const revision = await writeAll('plum');
      await expect(hashes(revision + 1n)).rejects.toThrow(/future revision/);
      await env.compact(all[0] ?? none(), revision);
      while (!(await succeeds(refused(env.etcd.hashKV(all[2] ?? none(), revision - 2n))))) await env.tick();
      await expect(env.etcd.hashKV(all[0] ?? none(), revision - 2n)).rejects.toThrow(/compacted/);
    });

    test('is kept of each compaction from 3.5 on, so that it costs nothing', async () => {
      const [first = none()] = all;
      const { compactRevision: before } = await env.etcd.hashKV(first, 0n);
      const next = await writeAll('cherry');
      await compact(next);
      if (minorOf(env.version) === '3.4') return expect(hashes(before)).rejects.toThrow(/compacted/);
      const [a, b, c] = await hashes(before);
      expect(a).toMatchObject({ revision: before, hash: expect.any(Number) });
      expect([b, c]).toEqual([a, a]);
      expect((await env.etcd.metrics(first)).compactRevision).toBe(Number(next));
      compacted = before;
    });

    test('of a restarted member is comparable at the latest revision, though the others keep an earlier hash', async () => {
      const [, , c = none()] = all;
      await env.quit(c);
      env.start(c, toVoidedTicket(c, { token: 't' }), { checkAtBoot: false });
      await answer(c);
      if (compacted !== undefined) await expect(env.etcd.hashKV(c, compacted)).rejects.toThrow(/compacted/);
      const [first, ...others] = await hashes(0n);
      expect(others).toEqual([first, first]);
    });

    test('differs where a value was changed on the disk', async () => {
      const [, , c = none()] = all;
      await env.quit(c);
      await env.damage(c, 'pear');
      env.start(c, toVoidedTicket(c, { token: 't' }), { checkAtBoot: false });
      await answer(c);
      const [ofA, ofB, ofC] = await hashes(0n);
      expect(ofB).toEqual(ofA);
      expect(ofC).toMatchObject({ revision: ofA?.revision, compactRevision: ofA?.compactRevision });
      expect(ofC?.hash).not.toBe(ofA?.hash);
    });

    test('of a compaction differs where a value was changed on the disk', async () => {
      // 3.4 keeps no hashes.
      if (minorOf(env.version) === '3.4') return;
      const [first = none(), second = none()] = all;
      const before = await writeAll(...Array.from({ length: 50 }, (_, number) => `later-${String(number)}`));
      await env.quit(second);
      await env.damage(second, 'apple');
      env.start(second, toVoidedTicket(second, { token: 't' }), { checkAtBoot: false });
      await answer(second);
      await compact(before);
      await compact(await writeAll('last'));
      const hash = (place: MemberSite) => env.etcd.hashKV(place, before);
      expect((await hash(second)).compactRevision).toBe((await hash(first)).compactRevision);
      expect((await hash(second)).hash).not.toBe((await hash(first)).hash);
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

async function refused(call: Promise<unknown>): Promise<void> {
  if (await succeeds(call)) throw new Error('it was not refused');
}
