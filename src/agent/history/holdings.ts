// Reads the leases, users and roles in a database file. An etcd that a feeder leads answers no call that lists its users.
import { open } from 'node:fs/promises';
import { fromBinary } from '@bufbuild/protobuf';
import { permissionOf } from '../../etcd/auth-calls.ts';
import type { AuthEntry } from '../../etcd/auth.ts';
import { StoredRoleSchema, StoredUserSchema } from '../../etcd/gen/stream_pb.ts';
import { entriesOf, readBucket } from '../formats/bbolt.ts';
import { leavesOf, listsOfBuckets, newestMeta } from '../formats/database-file.ts';
import type { Holdings } from './requests.ts';

export interface StoredHoldings extends Holdings {
  /** The hash of each user's password, in base64. A user that can have no password is absent. */
  readonly passwords: ReadonlyMap<string, string>;
  /** Grows with each change of users and roles. */
  readonly authRevision: bigint;
}

/** `path`: a snapshot, or another database that no process uses. */
export async function holdingsIn(path: string): Promise<Holdings> {
  const { leases, auth } = await storedIn(path);
  return { leases, auth };
}

export async function storedIn(path: string): Promise<StoredHoldings> {
  await using file = await open(path);
  const meta = await newestMeta(file);
  const buckets = (await listsOfBuckets(file, meta)).flatMap(({ bytes }) => entriesOf(bytes));
  const read = async (name: string): Promise<ReturnType<typeof entriesOf>> => {
    const [, value] = buckets.find(([key]) => key.toString() === name) ?? [];
    if (value === undefined) return [];
    const { root, entries } = readBucket(value);
    return root === 0 ? entries : (await leavesOf(file, meta, root)).flatMap(({ bytes }) => entriesOf(bytes));
  };
  const settings = new Map((await read('auth')).map(([key, value]) => [key.toString(), value]));
  const isOn = settings.get('authEnabled')?.[0] === 1;
  const users = (await read('authUsers')).map(([name, value]) => ({
    user: name.toString(),
    ...fromBinary(StoredUserSchema, value),
  }));
  const withPassword = users.filter(({ options }) => options?.noPassword !== true);
  return {
    passwords: new Map(withPassword.map(({ user, password }) => [user, Buffer.from(password).toString('base64')])),
    authRevision: settings.get('authRevision')?.readBigUInt64BE(0) ?? 0n,
    leases: (await read('lease')).map(([key]) => key.readBigInt64BE(0)),
    auth: [
      ...(isOn ? [{ kind: 'Enabled' } as const] : []),
      ...(await read('authRoles')).flatMap(([name, value]) => roleOf(name.toString(), value)),
      ...users.flatMap(({ user, roles }) => userOf(user, roles)),
    ],
  };
}

/** The entries for a stored role and its permissions. As in the API, the permissions of the role root do not count. */
const roleOf = (role: string, value: Buffer): readonly AuthEntry[] => [
  { kind: 'Role', role },
  ...(role === 'root' ? [] : fromBinary(StoredRoleSchema, value).keyPermission).map((each) => permissionOf(role, each)),
];

const userOf = (user: string, roles: readonly string[]): readonly AuthEntry[] => [
  { kind: 'User', user },
  ...roles.map((role) => ({ kind: 'UserRole', user, role }) as const),
];
