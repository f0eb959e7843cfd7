import { expect, test } from '@jest/globals';
import { joinKey, namespaceOfKey, splitKey } from '../../../src/values/object-key.ts';

test('a key is namespace/name', () => {
  expect(joinKey('team-a', 'shop')).toBe('team-a/shop');
  expect(splitKey('team-a/shop')).toEqual({ namespace: 'team-a', name: 'shop' });
  expect(namespaceOfKey('team-a/shop')).toBe('team-a');
});

test('a part that the key lacks is empty', () => {
  expect(splitKey('team-a')).toEqual({ namespace: 'team-a', name: '' });
  expect(splitKey('/node-1')).toEqual({ namespace: '', name: 'node-1' });
});
