// When the API server is allowed to answer a list from its cache, and how new that cache must be.
import { beforeEach, expect, test } from '@jest/globals';
import { KnownVersions } from '../../../src/kube/known-versions.ts';
import { claims, pods } from '../../../src/kube/objects.ts';

let now: number;
let versions: KnownVersions;

beforeEach(() => {
  now = 0;
  versions = new KnownVersions({ now: () => now });
  versions.listing(pods)('9');
});

test('the first list of a kind is consistent', () => {
  versions.heard(claims, '12');
  expect([versions.newest(claims), versions.newest(pods)]).toEqual([undefined, '9']);
});

test('a list is consistent at least every ten seconds', () => {
  now = 9_999;
  versions.heard(pods, '10');
  expect(versions.newest(pods)).toBe('10');
  now = 10_000;
  expect(versions.newest(pods)).toBeUndefined();
});

test('the newest version counts, also if an older one comes later', () => {
  for (const version of ['100', '11']) versions.heard(pods, version);
  versions.listing(pods)('12');
  expect(versions.newest(pods)).toBe('100');
});

test('after a deletion, only a list that began later proves anything', () => {
  const prove = versions.listing(pods);
  versions.forget(pods);
  versions.heard(pods, '10');
  prove('11');
  expect(versions.newest(pods)).toBeUndefined();
  versions.listing(pods)('12');
  expect(versions.newest(pods)).toBe('12');
});

test('a write during the first list counts', () => {
  const prove = versions.listing(claims);
  versions.heard(claims, '20');
  prove('15');
  expect(versions.newest(claims)).toBe('20');
});

test('all lists are consistent if the server does not count its versions, or if its cache is far behind', () => {
  versions.listing(claims)('abc');
  versions.avoid(pods);
  versions.listing(pods)('10');
  expect([versions.newest(claims), versions.newest(pods)]).toEqual([undefined, undefined]);
});

test('after a share has come from another replica, only a list that begins later counts', () => {
  const prove = versions.listing(pods);
  versions.forgetAll();
  prove('11');
  expect(versions.newest(pods)).toBeUndefined();
});
