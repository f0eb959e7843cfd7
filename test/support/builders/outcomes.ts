// What the agents of RestoreKeys and ListChanges answer.
import type { KeyChangesStatus, KeyRestoreOutcome } from '../../../src/crd/schema/keys.ts';

/** An empty category of keys in the result of a RestoreKeys operation. */
const emptyKeyGroup = { count: 0, names: [] };

/** A sample RestoreKeys result in which all key counts are zero. */
export const noKeys: KeyRestoreOutcome = {
  comparedRevision: 70,
  missing: emptyKeyGroup,
  changed: emptyKeyGroup,
  leaseEnded: emptyKeyGroup,
  writtenSince: emptyKeyGroup,
  tooLarge: emptyKeyGroup,
  unchanged: 0,
  added: 0,
};

/** A sample RestoreKeys result with missing keys, a changed key, and one whose lease has ended. */
export const restoreKeysOutcome: KeyRestoreOutcome = {
  ...noKeys,
  missing: { count: 1_200, names: ['/shop/cart/1', '/shop/cart/2'] },
  changed: { count: 1, names: ['/shop/prices'] },
  leaseEnded: { count: 1, names: ['/shop/lock'] },
  unchanged: 3,
  added: 17,
};

/** A sample ListChanges result with one put and one delete. */
export const keyChangesStatus: KeyChangesStatus = {
  from: '2026-01-01T00:00:00Z',
  until: '2026-01-01T10:20:00Z',
  items: [
    { time: '2026-01-01T10:15:02Z', revision: 61, type: 'Delete' },
    { time: '2026-01-01T09:00:00Z', revision: 12, type: 'Put', size: 2_048, lease: '00000000000000ff' },
  ],
};
