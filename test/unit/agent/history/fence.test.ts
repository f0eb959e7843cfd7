import { expect, test } from '@jest/globals';
import { withoutFenceRoles } from '../../../../src/agent/history/fence.ts';
import { fenceRolePrefix, type AuthEntry } from '../../../../src/etcd/auth.ts';

const withRole = (role: string): readonly AuthEntry[] => [
  { kind: 'Role', role },
  { kind: 'Permission', role, access: 'Read', key: 'a', rangeEnd: '' },
  { kind: 'UserRole', user: 'shop', role },
];

test('a copy gets all users and roles of its source, except the roles of fences', () => {
  const kept: readonly AuthEntry[] = [{ kind: 'Enabled' }, { kind: 'User', user: 'shop' }, ...withRole('replaced-1')];
  expect(withoutFenceRoles([...kept, ...withRole(`${fenceRolePrefix}1`)])).toEqual(kept);
});
