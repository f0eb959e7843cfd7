import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { linesWith, metricLabel, metricSamples, metricValue, splitFamilies } from '../../../src/values/prometheus.ts';

const page = `# HELP size The size.
# TYPE size gauge
size_in_use 7
size 2.147483648e+09
leader 0 1767225600000
calls{method="Put",path="/a, {b}"} 3
calls{method="Range",path=""} 4
version{server="3.5.21"} 0
version{server="3.6.4"} 1
`;

test.each([
  ['size', 2 ** 31],
  ['leader', 0],
  ['calls', undefined],
  ['in_use', undefined],
])('the value of %s without labels is %s', (name, value) => {
  expect(metricValue(page, name)).toBe(value);
});

test('samples have their labels, in the order of the page', () => {
  expect(metricSamples(page, 'calls')).toEqual([
    { labels: { method: 'Put', path: '/a, {b}' }, value: 3 },
    { labels: { method: 'Range', path: '' }, value: 4 },
  ]);
});

test('the search for lines finds each line with the text once', async () => {
  const pages = fc.string({ unit: fc.constantFrom('a', 'b', '\n'), size: 'medium' });
  const property = fc.property(pages, fc.constantFrom('a', 'ab', 'aba'), (all, text) => {
    const expected = all.split(/(?<=\n)/).filter((line) => line.includes(text));
    expect(linesWith(all, text)).toBe(expected.join(''));
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});

test('the label of an info metric comes from the sample with the value 1', () => {
  expect(metricLabel(page, 'version', 'server')).toBe('3.6.4');
  expect(metricLabel('', 'version', 'server')).toBeUndefined();
});

test('a page that is split into families has the same samples', async () => {
  const suffixes = ['', '_count', '_sum', '_bucket'];
  const names = ['a', 'a_b', 'b_total', 'ab'];
  const family = fc.record({
    name: fc.constantFrom(...names),
    samples: fc.array(fc.tuple(fc.constantFrom(...suffixes), fc.nat())),
  });
  const property = fc.property(fc.uniqueArray(family, { selector: ({ name }) => name }), (families) => {
    const lines = families.flatMap(({ name, samples }) => [
      `# HELP ${name} Text.`,
      `# TYPE ${name} histogram`,
      ...samples.map(([suffix, value]) => `${name}${suffix}{le="1"} ${String(value)}`),
    ]);
    const text = `${lines.join('\n')}\n`;
    for (const name of names.flatMap((each) => suffixes.map((suffix) => `${each}${suffix}`)))
      expect(metricSamples(splitFamilies(text), name)).toEqual(metricSamples(text, name));
  });
  await fc.assert(property, { seed: 1, numRuns: 200 });
});
