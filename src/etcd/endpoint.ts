// The address of a member, and its IDs in hexadecimal, as etcd prints them.
import type { Endpoint } from './etcd.ts';

/** Formats a member or cluster ID in hexadecimal, as etcd prints it. */
export const toHex = (id: bigint): string => id.toString(16);
/** Parses a member or cluster ID from hexadecimal. */
export const fromHex = (id: string): bigint => BigInt(`0x${id}`);

/** A member to call: its address, and the expected IDs in hexadecimal. */
export interface MemberTarget {
  readonly name: string;
  readonly host: string;
  readonly serverName: string;
  readonly clusterID?: string;
  readonly memberID?: string;
  /** As in Endpoint. */
  readonly tls?: string;
  /** As in Endpoint. */
  readonly allowedHost?: string;
  /** By the label of its Pod. Also a promoted learner that serves no clients yet. */
  readonly isLearner?: true;
  /** For the status and for the member list, in milliseconds. Default: as for all reads. */
  readonly deadline?: number;
  /** Fewer than a quorum of members run. So the member list, which needs a quorum, has a short deadline. */
  readonly lacksQuorum?: true;
}

/** Converts a member's address and hexadecimal IDs to the endpoint that the etcd client takes. */
export const toEtcdEndpoint = (a: MemberTarget): Endpoint => ({
  host: a.host,
  serverName: a.serverName,
  ...(a.clusterID === undefined ? {} : { clusterID: fromHex(a.clusterID) }),
  ...(a.memberID === undefined ? {} : { memberID: fromHex(a.memberID) }),
  ...(a.tls === undefined ? {} : { tls: a.tls }),
  ...(a.allowedHost === undefined ? {} : { allowedHost: a.allowedHost }),
});

/** The first entry of etcd's `--host-whitelist` that is usable as the Host header of a request. */
export const firstAllowedHost = (list: string): string | undefined =>
  list.split(',').find((name) => /^[\w.:*-]*$/.test(name));

/** The first usable name of `--host-whitelist` in a member's arguments. Undefined without such a list. */
export function allowedHostFromArgs(args: readonly string[]): string | undefined {
  const [list] = args.flatMap((arg) => /^--host-whitelist=(.*)$/s.exec(arg)?.[1] ?? []);
  return list === undefined ? undefined : firstAllowedHost(list);
}
