// The splitter agrees with JSON.parse, wherever the chunks end.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ListSplitter } from '../../../src/kube/list-stream.ts';

const text = fc.string({ unit: fc.constantFrom('"', '\\', '[', ']', '{', '}', ',', 'ä', '😀', '\n', 'a') });
const object = fc.dictionary(text, fc.oneof(text, fc.jsonValue()), { noNullPrototype: true });

test('any list gives its items and its other fields, in any chunks, layout and order of fields', async () => {
  const sizes = fc.array(fc.integer({ min: 1, max: 40 }), { minLength: 1 });
  await fc.assert(
    fc.property(fc.array(object), object, sizes, fc.boolean(), fc.nat(2), (items, metadata, steps, isFirst, indent) => {
      const json = JSON.stringify(isFirst ? { items, metadata } : { metadata, items }, undefined, indent);
      const bytes = Buffer.from(json);
      const splitter = new ListSplitter();
      const found = Array.of<string>();
      for (let at = 0, n = 0; at < bytes.length; n += 1)
        found.push(...splitter.push(bytes.subarray(at, (at += steps[n % steps.length] ?? 1))));
      const whole = JSON.parse(json);
      expect(found.map((item) => JSON.parse(item))).toEqual(whole.items);
      expect(JSON.parse(splitter.envelope())).toEqual({ ...whole, items: [] });
    }),
    { seed: 55, numRuns: 500 },
  );
});

test('a list whose items are null has none', () => {
  const splitter = new ListSplitter();
  expect(splitter.push(Buffer.from('{"metadata":{},"items":null}'))).toEqual([]);
  expect(JSON.parse(splitter.envelope())).toEqual({ metadata: {}, items: null });
});
