// Whether a live object needs a write: defaults of the API server are no difference.
import { describe, expect, test } from '@jest/globals';
import { matchesDesired } from '../../../../../src/controllers/cluster/desired/user-fields.ts';
import { desiredBudget } from '../../../../../src/controllers/cluster/rules/membership/budget.rule.ts';
import { desiredServices } from '../../../../support/builders/services.ts';
import { cluster, exampleSpec } from './example.ts';

describe('no difference is', () => {
  test.each<[string, unknown, unknown]>([
    ['the same value', { a: 1, b: ['x'] }, { a: 1, b: ['x'] }],
    ['an additional field of the live object', { a: 1, uid: 'x' }, { a: 1 }],
    ['a field that is not set', {}, { a: undefined, b: {}, c: [] }],
    ['an item that another tool added', { l: [{ name: 'y' }, { name: 'x', a: 1 }] }, { l: [{ name: 'x' }] }],
    ['more items at the end, without a key', { l: [{ key: 'x' }, { key: 'y' }] }, { l: [{ key: 'x' }] }],
    [
      'the same amount in the form of the API server',
      { requests: { storage: '1Gi' } },
      { requests: { storage: '1024Mi' } },
    ],
    ['the same limit of a volume in memory', { sizeLimit: '1Gi' }, { sizeLimit: '1024Mi' }],
  ])('%s', (_, live, desired) => {
    expect(matchesDesired(live, desired)).toBe(true);
  });
});

describe('a difference is', () => {
  test.each<[string, unknown, unknown]>([
    ['another value', { a: 1 }, { a: 2 }],
    ['a missing field', {}, { a: 1 }],
    ['a missing object', {}, { a: { b: 1 } }],
    ['a missing list', {}, { a: [1] }],
    ['an additional text in a list', { args: ['x', 'y'] }, { args: ['x'] }],
    ['another order of texts', { args: ['y', 'x'] }, { args: ['x', 'y'] }],
    ['a missing item', { l: [{ name: 'y' }] }, { l: [{ name: 'x' }] }],
    ['another item', { l: [{ name: 'x', a: 1 }] }, { l: [{ name: 'x', a: 2 }] }],
    ['items without a key in another order', { l: [{ key: 'y' }, { key: 'x' }] }, { l: [{ key: 'x' }] }],
    ['another amount', { requests: { storage: '1Gi' } }, { requests: { storage: '2Gi' } }],
    ['the same amount in a field that has no amounts', { labels: { a: '1000m' } }, { labels: { a: '1' } }],
    ['a list instead of an object', { a: [] }, { a: { b: 1 } }],
  ])('%s', (_, live, desired) => {
    expect(matchesDesired(live, desired)).toBe(false);
  });

  test('a selector with an additional label', () => {
    for (const desired of [
      ...desiredServices({ cluster, spec: exampleSpec() }),
      desiredBudget({ cluster, voters: 3 }),
    ]) {
      const live = structuredClone(desired);
      expect(matchesDesired(live, desired)).toBe(true);
      const selector = live?.spec?.selector;
      Object.assign(
        selector !== undefined && 'matchLabels' in selector ? (selector.matchLabels ?? {}) : (selector ?? {}),
        {
          more: 'x',
        },
      );
      expect(matchesDesired(live, desired)).toBe(false);
    }
  });
});
