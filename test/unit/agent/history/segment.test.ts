import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { SegmentChain } from '../../../../src/agent/history/chain.ts';
import type { HistoryEntryContent, HistoryEntry } from '../../../../src/agent/history/entry.ts';
import { parseHistoryIndex, noHash, parseSegmentName, segmentName } from '../../../../src/agent/history/names.ts';
import { readHistoryEntries } from '../../../../src/agent/history/reader.ts';
import { packSegment, unpackSegment } from '../../../../src/agent/history/segment.ts';
import { flattenBatches, atSecond, seededIntegers, HistoryBuilder } from '../../../support/builders/histories.ts';

const identities = mkdtempSync(join(tmpdir(), 'identities-'));
const identity = await generateX25519Identity();
const recipient = await identityToRecipient(identity);
writeFileSync(join(identities, 'key'), identity);
afterAll(() => rmSync(identities, { recursive: true }));

type Numbers = ReturnType<typeof seededIntegers>;

function anyContent(next: Numbers): HistoryEntryContent {
  // Clients choose the IDs of leases, also negative ones.
  const long = () => BigInt.asIntN(64, (BigInt(next(2 ** 32)) << 32n) + BigInt(next(2 ** 32)));
  const others: readonly HistoryEntryContent[] = [
    { kind: 'Grant', lease: long(), ttl: BigInt(next(1000)) },
    { kind: 'Revoke', lease: long() },
    { kind: 'Leases', leases: Array.from({ length: next(4) }, long) },
    { kind: 'Compaction', limit: long() },
    { kind: 'Auth', auth: [{ kind: 'Permission', role: 'é', access: 'Read', key: '\0\u00ff', rangeEnd: '' }] },
    { kind: 'Hash', hash: { hash: next(2 ** 32), revision: long(), compactRevision: 0n } },
  ];
  return (
    others[next(12)] ?? {
      kind: 'Transaction',
      request: Buffer.from(Array.from({ length: next(300) }, () => next(256))),
    }
  );
}

function anyEntries(next: Numbers): readonly HistoryEntry[] {
  let revision = 7n;
  let time = atSecond(0);
  return Array.from({ length: next(40) }, () => {
    const content = anyContent(next);
    revision += content.kind === 'Transaction' ? 1n : 0n;
    time += next(600_000);
    return { ...content, revision, time };
  });
}

const about = { number: 0, after: 7n, time: atSecond(0), member: 'a', digest: noHash, before: noHash };
const packed = (entries: readonly HistoryEntry[], recipients: readonly string[]) =>
  packSegment({ ...about, last: entries.at(-1)?.revision ?? 7n }, entries, recipients);

const damaged = { reason: 'SnapshotDamaged', message: expect.stringContaining('damaged after revision 7') };

describe.each([
  ['without encryption', [], 200],
  ['with encryption', [recipient], 10],
] as const)('%s', (_, recipients, seeds) => {
  test('any sequence of entries, cut into segments anywhere, reads back whole', async () => {
    for (let seed = 0; seed < seeds; seed += 1) {
      const next = seededIntegers(seed);
      const history = new HistoryBuilder();
      const all = anyEntries(next);
      const chain = new SegmentChain(history.shelf, recipients, {
        clusterID: 'cafe',
        begin: atSecond(0),
        cause: 'NewCluster',
      });
      let rest = all;
      let after = 7n;
      do {
        const entries = rest.slice(0, next(8));
        const { revision: last = after, time = 0 } = entries.at(-1) ?? {};
        await chain.add({ ...about, after, last, time: Math.max(time, atSecond(0)), entries });
        rest = rest.slice(entries.length);
        after = last;
      } while (rest.length > 0);
      const read = (await history.recoveryWindows()).map((stretch) =>
        flattenBatches(
          readHistoryEntries(history.shelf, { stretch, after: 7n, moment: { target: 'Newest' }, identities }),
        ),
      );
      expect({ seed, read: await Promise.all(read) }).toEqual({ seed, read: [all] });
    }
  });

  test('a segment that is cut short or changed anywhere ends with a clear error', async () => {
    for (let seed = 0; seed < seeds; seed += 1) {
      const next = seededIntegers(seed);
      const { segment, bytes } = await packed(anyEntries(next), recipients);
      const place = next(bytes.length);
      const changed = bytes.map((byte, index) => (index === place ? byte ^ (1 << next(8)) : byte));
      for (const other of [bytes.subarray(0, place), changed, Buffer.concat([bytes, bytes])]) {
        await expect(unpackSegment({ segment, bytes: other }, identities)).rejects.toMatchObject(damaged);
      }
    }
  });
});

test('a segment under another name is damaged', async () => {
  const { segment, bytes } = await packed([], []);
  await expect(unpackSegment({ segment: { ...segment, time: 1 }, bytes }, '')).rejects.toMatchObject(damaged);
});

test('a segment that skips a revision is damaged', async () => {
  const skipping = await packed([{ kind: 'Transaction', revision: 9n, time: 1, request: Buffer.alloc(1) }], []);
  await expect(unpackSegment(skipping, '')).rejects.toMatchObject(damaged);
});

test('an encrypted segment asks for the private key', async () => {
  const reading = unpackSegment(await packed([], [recipient]), join(identities, 'none'));
  await expect(reading).rejects.toMatchObject({ reason: 'DecryptionFailed' });
});

test('a name reads back as it was written, and one that is cut short is not ours', () => {
  for (let seed = 0; seed < 200; seed += 1) {
    const next = seededIntegers(seed);
    const late = next(2) === 0 ? {} : { late: { from: atSecond(next(99)), until: atSecond(next(99)) } };
    const revisions = { after: BigInt(next(99)), last: 2n ** 63n - BigInt(next(99)) };
    const segment = { ...about, ...late, ...revisions, number: next(1e9), hash: noHash, isEncrypted: false };
    const name = segmentName(segment);
    expect([parseSegmentName(name), parseSegmentName(name.slice(0, next(name.length)))]).toEqual([segment, undefined]);
  }
});

test('a newer format is noticed, and other files are not', () => {
  expect(parseHistoryIndex(['index/2_cafe_x']).hasNewerFormat).toBe(true);
  expect(parseHistoryIndex(['index/.DS_Store', 'index/1_cafe_x'])).toEqual({
    hours: [],
    voids: [],
    keyChanges: [],
    hasNewerFormat: false,
  });
});
