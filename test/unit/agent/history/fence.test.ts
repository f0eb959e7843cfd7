import { expect, test } from '@jest/globals';
import { withoutFences } from '../../../../src/agent/history/fence.ts';
import { fenceRoles, type AuthEntry } from '../../../../src/etcd/auth.ts';

const withRole = (role: string): readonly AuthEntry[] => [
  { kind: 'Role', role },
  { kind: 'Permission', role, access: 'Read', key: 'a', rangeEnd: '' },
  { kind: 'UserRole', user: 'shop', role },
];

test('a copy gets all users and roles of its source, except the roles of fences', () => {
  const kept: readonly AuthEntry[] = [{ kind: 'Enabled' }, { kind: 'User', user: 'shop' }, ...withRole('replaced-1')];
  expect(withoutFences([...kept, ...withRole(`${fenceRoles}1`)])).toEqual(kept);
});
