// What the replicas of an installation write into their Lease: a table that says who owns which shard of the namespaces, and a heartbeat of each.
// Replicas of different versions read this side by side, so `shardOf` and both formats never change. Pure.
import { hash } from '../../values/hash.ts';
import { jsonIn } from '../../values/json.ts';
import type { Lease } from '../objects.ts';

/** The fixed number of shards that namespaces are hashed into. So the table has the same size for any number of namespaces. */
export const shareCount = 240;

export const allShares: readonly number[] = Array.from({ length: shareCount }, (_, share) => share);

/** The shard of a namespace, by FNV-1a with 32 bits. The hash is taken modulo a prime first, so that all bits count. */
export function shareOf(namespace: string): number {
  let sum = 0x811c9dc5;
  for (let at = 0; at < namespace.length; at += 1) sum = Math.imul(sum ^ namespace.charCodeAt(at), 0x01000193);
  return ((sum >>> 0) % 1_000_003) % shareCount;
}

/** The namespace of a `namespace/name` key. */
export const namespaceIn = (key: string): string => key.split('/', 1)[0] ?? '';

/** What the next replica should know, by `namespace/name`. */
export type Notes = Readonly<Record<string, unknown>>;

export interface Table {
  /** The holder of the Lease. If another one holds it, that is an older operator which works alone, and the table is void. */
  readonly leader: string;
  /** By shard: the identity of a replica, or `noOwner`. */
  readonly owners: readonly string[];
  /** For shards that have just moved. */
  readonly notes: Notes;
}

export const nobody = '';

export interface Sign {
  readonly identity: string;
  /** Makes each heartbeat differ from all earlier ones. */
  readonly count: number;
  readonly state: 'Working' | 'Unable' | 'Ending';
}

const tableAnnotation = 'etcdoperator.dev/shares';
const signPrefix = 'replica.etcdoperator.dev/';

/** A longer table is written without its notes. The annotations of an object can have 256 KiB. */
const mostCharacters = 200_000;

const isFields = (value: unknown): value is Notes => typeof value === 'object' && value !== null;

export function notesIn(text: string | undefined): Notes {
  const notes = jsonIn(text);
  return isFields(notes) ? notes : {};
}

export const notesFor = (notes: Notes, has: (share: number) => boolean): Notes =>
  Object.fromEntries(Object.entries(notes).filter(([key]) => has(shareOf(namespaceIn(key)))));

/** The table in the Lease. Undefined if the Lease has no holder, or one that does not shard. */
export function tableIn({ metadata, spec }: Lease): Table | undefined {
  const { leader, shares, notes } = notesIn(metadata?.annotations?.[tableAnnotation]);
  if (typeof leader !== 'string' || leader !== spec?.holderIdentity || !isFields(shares)) return undefined;
  const listed = Object.entries(shares).flatMap(([identity, its]) =>
    Array.isArray(its) ? its.map((share): [unknown, string] => [share, identity]) : [],
  );
  const owners = new Map(listed);
  return { leader, owners: allShares.map((share) => owners.get(share) ?? nobody), notes: isFields(notes) ? notes : {} };
}

/** The identity of the replica that works in the namespace, if this installation works there. */
export const ownerOf = (lease: Lease, namespace: string): string =>
  tableIn(lease)?.owners[shareOf(namespace)] ?? lease.spec?.holderIdentity ?? nobody;

export const sharesOf = (owners: Table['owners'], identity: string): readonly number[] =>
  allShares.filter((share) => owners[share] === identity);

/** The annotations of a patch that writes the table. Without a table: removes it. */
export function writtenTable(table: Table | undefined): Readonly<Record<string, string | null>> {
  if (table === undefined) return { [tableAnnotation]: null };
  const { leader, owners, notes } = table;
  const identities = [...new Set(owners)].filter((identity) => identity !== nobody);
  const shares = Object.fromEntries(identities.map((identity) => [identity, sharesOf(owners, identity)]));
  const whole = JSON.stringify({ leader, shares, notes });
  return { [tableAnnotation]: whole.length > mostCharacters ? JSON.stringify({ leader, shares }) : whole };
}

/** The annotation for a replica's heartbeat. Hashed, because the name of a Pod can be too long for the name of an annotation. */
const signAnnotation = (identity: string): string => `${signPrefix}${hash(identity)}`;

export const writtenSign = (sign: Sign): Readonly<Record<string, string>> => ({
  [signAnnotation(sign.identity)]: JSON.stringify(sign),
});

/** The annotations of a patch that removes the heartbeats of these replicas. */
export const removedSigns = (identities: readonly string[]): Readonly<Record<string, null>> =>
  Object.fromEntries(identities.map((identity) => [signAnnotation(identity), null]));

export function signsIn({ metadata }: Lease): readonly Sign[] {
  return Object.entries(metadata?.annotations ?? {}).flatMap(([name, text]): Sign[] => {
    const { identity, count, state } = name.startsWith(signPrefix) ? notesIn(text) : {};
    if (typeof identity !== 'string' || typeof count !== 'number' || name !== signAnnotation(identity)) return [];
    return [{ identity, count, state: state === 'Working' || state === 'Ending' ? state : 'Unable' }];
  });
}
