// When the API server is allowed to answer a list from its cache, and how new that cache must be.
import { beforeEach, expect, test } from '@jest/globals';
import { KnownResourceVersions } from '../../../src/kube/known-versions.ts';
import { claimKind, podKind } from '../../../src/kube/objects.ts';

let now: number;
let versions: KnownResourceVersions;

beforeEach(() => {
  now = 0;
  versions = new KnownResourceVersions({ now: () => now });
  versions.beginConsistentList(podKind)('9');
});

test('the first list of a kind is consistent', () => {
  versions.record(claimKind, '12');
  expect([versions.newest(claimKind), versions.newest(podKind)]).toEqual([undefined, '9']);
});

test('a list is consistent at least every ten seconds', () => {
  now = 9_999;
  versions.record(podKind, '10');
  expect(versions.newest(podKind)).toBe('10');
  now = 10_000;
  expect(versions.newest(podKind)).toBeUndefined();
});

test('the newest version counts, also if an older one comes later', () => {
  for (const version of ['100', '11']) versions.record(podKind, version);
  versions.beginConsistentList(podKind)('12');
  expect(versions.newest(podKind)).toBe('100');
});

test('after a deletion, only a list that began later proves anything', () => {
  const prove = versions.beginConsistentList(podKind);
  versions.invalidate(podKind);
  versions.record(podKind, '10');
  prove('11');
  expect(versions.newest(podKind)).toBeUndefined();
  versions.beginConsistentList(podKind)('12');
  expect(versions.newest(podKind)).toBe('12');
});

test('a write during the first list counts', () => {
  const prove = versions.beginConsistentList(claimKind);
  versions.record(claimKind, '20');
  prove('15');
  expect(versions.newest(claimKind)).toBe('20');
});

test('all lists are consistent if the server does not count its versions, or if its cache is far behind', () => {
  versions.beginConsistentList(claimKind)('abc');
  versions.disableCachedLists(podKind);
  versions.beginConsistentList(podKind)('10');
  expect([versions.newest(claimKind), versions.newest(podKind)]).toEqual([undefined, undefined]);
});

test('after a share has come from another replica, only a list that begins later counts', () => {
  const prove = versions.beginConsistentList(podKind);
  versions.invalidateAll();
  prove('11');
  expect(versions.newest(podKind)).toBeUndefined();
});
