// The hash that agents compute from a snapshot file is the HashKV of the member that gave it.
import { open, readFile, truncate, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { readBucket } from '../../../src/agent/formats/bbolt.ts';
import { maxRevision } from '../../../src/agent/formats/bucket-facts.ts';
import { readBuckets, readNewestMeta } from '../../../src/agent/formats/database-file.ts';
import { hashDatabaseFile } from '../../../src/agent/formats/database-hash.ts';
import { snapshotOpener } from '../../../src/etcd/snapshot.ts';
import type { MemberSite, RealTestEnv } from '../../support/environments/etcd.ts';
import { base64, gateway } from '../../support/environments/gateway.ts';
import { sampleOf } from '../../support/sampling.ts';
import { started } from './etcd-arguments.contract.ts';

/** A transaction that puts values of one size, a delete of a range, or a compaction that keeps so many revisions. */
type Step = { put: string[]; size: number } | { from: string; until: string } | { keep: number };

const key = fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f', 'g'.repeat(200));
const step: fc.Arbitrary<Step> = fc.oneof(
  fc.record({ put: fc.uniqueArray(key, { minLength: 1, maxLength: 4 }), size: fc.nat(40) }),
  fc.record({ put: fc.uniqueArray(key, { minLength: 1, maxLength: 2 }), size: fc.nat(20_000) }),
  fc.record({ from: key, until: fc.constantFrom('', 'd', 'z') }),
  fc.record({ keep: fc.nat(3) }),
);

const putTwo: Step = { put: ['a', 'b'], size: 5_000 };
const putMany: Step = { put: Array.from({ length: 100 }, (_, n) => `key-${n}`), size: 300 };
const deleteOne: Step = { from: 'a', until: '' };
const deleteAll: Step = { from: 'a', until: 'z' };
const compactAll: Step = { keep: 0 };

export function fileHashContract(name: string, prepare: () => Promise<RealTestEnv>): void {
  describe(`the hash of a snapshot file, ${name}`, () => {
    let env: RealTestEnv;
    let member: MemberSite;
    let path: string;

    beforeAll(async () => {
      env = await prepare();
      path = join(env.folder, 'snapshot');
      // Small batches keep a compaction unfinished for long enough.
      member = await started(env, { extraArgs: { 'experimental-compaction-batch-limit': '4' } });
    });
    afterAll(() => env.close());

    async function hashOfMember() {
      const { hash, revision, compactRevision } = await env.etcd.hashKV(member, 0n);
      return { hash, revision, compactRevision: maxRevision(compactRevision) };
    }

    async function apply(each: Step, physical = true): Promise<unknown> {
      if ('from' in each)
        return gateway(member, 'kv/deleterange', { key: base64(each.from), range_end: base64(each.until) });
      if ('put' in each) {
        const value = Buffer.alloc(each.size, 'value').toString('base64');
        const success = each.put.map((one) => ({ request_put: { key: base64(one), value } }));
        return gateway(member, 'kv/txn', { success });
      }
      const { revision, compactRevision } = await hashOfMember();
      const limit = revision - BigInt(each.keep);
      return limit > compactRevision && gateway(member, 'kv/compaction', { revision: String(limit), physical });
    }

    async function saveSnapshot(): Promise<void> {
      const stream = await snapshotOpener()(member);
      await writeFile(path, stream.pieces).finally(() => stream.cancel());
    }

    async function isCompactionFinished(): Promise<boolean> {
      await using file = await open(path);
      const { entries } = readBucket((await readBuckets(file, await readNewestMeta(file))).get('meta') ?? Buffer.of());
      const revisions = entries.filter(([entry]) => String(entry).endsWith('CompactRev'));
      return revisions.length === 2 && new Set(revisions.map(([, value]) => value.toString('hex'))).size === 1;
    }

    async function expectSameAfter(steps: readonly Step[]): Promise<void> {
      for (const each of steps) await apply(each);
      await saveSnapshot();
      const expected = await hashOfMember();
      expect(await hashDatabaseFile(path)).toMatchObject(expected);
      expect(await hashDatabaseFile(path, { maxKeys: 2 })).toMatchObject(expected);
    }

    test.each<[string, Step[]]>([
      ['in a new cluster', []],
      ['without a compaction', [putTwo, putTwo, deleteOne]],
      ['with a tombstone at the compact revision', [putTwo, deleteOne, compactAll]],
      ['with a write after that tombstone', [putTwo, deleteOne, compactAll, putTwo]],
      ['with no live keys', [putTwo, compactAll, deleteAll]],
      ['with no live keys and a tombstone at the compact revision', [putTwo, deleteOne, compactAll, deleteAll]],
      ['with nothing left', [putTwo, deleteAll, compactAll]],
    ])('is the HashKV of the member %s', (_, steps) => expectSameAfter(steps));

    test.each([...sampleOf([1, 2, 3, 4])])('is the HashKV of the member after random steps, seed %i', async (seed) => {
      const property = fc.property(fc.array(step, { maxLength: 10 }), (steps) =>
        expectSameAfter([deleteAll, compactAll, ...steps]),
      );
      await fc.assert(property, { seed, numRuns: 10 });
    });

    test.each([
      ['with live keys', putTwo, false],
      ['without live keys', deleteAll, true],
    ])('during a compaction is the HashKV after it, %s', async (_, last, isAmbiguous) => {
      do {
        for (const each of [putMany, putMany, putTwo, deleteOne, last, { keep: 1 }]) await apply(each, false);
        await saveSnapshot();
      } while (await isCompactionFinished());
      const during = await hashDatabaseFile(path);
      for (; !(await isCompactionFinished()); await env.tick()) await saveSnapshot();
      expect(during).toEqual({ ...(await hashOfMember()), isAmbiguous });
    });

    test('differs if a bit of a live value has flipped, and fails if the file is cut short', async () => {
      await expectSameAfter([putTwo, compactAll]);
      await writeFile(path, (await readFile(path, 'latin1')).replaceAll('value', 'valud'), 'latin1');
      expect((await hashDatabaseFile(path)).hash).not.toBe((await hashOfMember()).hash);
      await truncate(path, 3 * 4096);
      await expect(hashDatabaseFile(path)).rejects.toThrow(/database/);
    });
  });
}
