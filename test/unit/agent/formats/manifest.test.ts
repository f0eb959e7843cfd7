// What counts as a manifest: whatever else a store has under such a name is damaged, and never an error of the agent.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { readManifest, tryReadManifest } from '../../../../src/agent/formats/manifest.ts';
import { MemoryStore } from '../../../support/fakes/memory-store.ts';
import { manifest } from '../../../support/loop/snapshots.ts';

const storeWith = (content: string): MemoryStore => new MemoryStore(new Map([['m.json', Buffer.from(content)]]));

test('a manifest can have a byte order mark, and fields that are unknown', async () => {
  const more = { ...manifest, note: 'copied' };
  expect(await readManifest('m.json', storeWith(`\uFEFF${JSON.stringify(more)}`))).toEqual(more);
});

test.each(['', 'null', '[]', '"text"', '<html>', '{"format":1}', '{"format":"one"}'])('%j is damaged', async (text) => {
  await expect(readManifest('m.json', storeWith(text))).rejects.toMatchObject({ reason: 'SnapshotDamaged' });
});

test('a manifest that is cut short, or has a needed field of another type, is damaged', async () => {
  const needed = ['cluster', 'id', 'etcdVersion', 'revision', 'contains', 'database', 'object', 'size', 'recipients'];
  const whole = JSON.stringify(manifest);
  const anyField = fc.constantFrom(...needed);
  const anyWrongValue = fc.constantFrom(undefined, null, 1.5, true, {});
  const property = fc.property(anyField, anyWrongValue, fc.nat(whole.length - 1), async (field, wrong, length) => {
    const edited = JSON.stringify(manifest, (key, value: unknown) => (key === field ? wrong : value));
    for (const text of [edited, whole.slice(0, length)]) {
      expect([text, await tryReadManifest('m.json', storeWith(text))]).toEqual([text, undefined]);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test('only the beginning of a huge object is read', async () => {
  const store = new MemoryStore();
  let megabytes = 0;
  store.read = async function* () {
    for (; megabytes < 100; megabytes += 1) yield Buffer.alloc(1 << 20);
  };
  expect([await tryReadManifest('m.json', store), megabytes]).toEqual([undefined, 0]);
});
