// The schema of `spec.version`: the etcd version of the members. src/etcd/versions.ts has the table of versions.
import { minors } from '../etcd/versions.ts';
import { messages, tooOld } from './messages.ts';
import { versionPattern } from './patterns.ts';
import { text, unlessStored, type Rule } from './schema.ts';

const rules: readonly Rule[] = [
  { rule: `self.matches('${versionPattern}')`, message: messages.version },
  ...Object.values(minors).map(({ oldest, newest }) => {
    const [major, minor, patch] = oldest.split('.');
    const older = `self.startsWith('${major}.${minor}.') && int(self.split('.')[2]) < ${patch}`;
    return unlessStored({ rule: `!self.matches('${versionPattern}') || !(${older})`, message: tooOld(newest) });
  }),
];

export const version = text(
  'The etcd version, X.Y.Z from 3.4 to 3.7. An upgrade goes over each minor version, member by member. From 3.6 on, a downgrade by one minor version is possible. Default: the default of the operator when it creates the cluster. The cluster then keeps this version.',
  { maxLength: 16, rules },
);
