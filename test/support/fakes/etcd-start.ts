// What etcd does when it starts: data on the disk decides; an empty disk bootstraps or joins, or the process exits.
// Fake, for FakeEtcd.
import { createHash } from 'node:crypto';
import type { MemberListEntry } from '../../../src/etcd/etcd.ts';
import type { FakeDisk, Identity, RunningMember } from './raft-log.ts';
import { joinRefusal, startRefusal, versionDanger } from './versions.ts';
import { membershipOf, type FakeRaft } from './raft.ts';

/** The flags, version and disk with which a fake etcd process starts. */
export interface StartOptions {
  readonly host: string;
  readonly name: string;
  readonly peerURL: string;
  /** As in ETCD_INITIAL_CLUSTER: `a=http://a:2380,b=http://b:2380`. */
  readonly initialCluster: string;
  readonly state: 'new' | 'existing';
  readonly token: string;
  readonly disk: FakeDisk;
  /** X.Y.Z */
  readonly version: string;
  /** Absent: 10,000. */
  readonly snapshotCount?: number;
  /** Before it serves. */
  readonly defragments?: boolean;
  /** Bytes. Absent: 2 GiB. */
  readonly quota?: number;
}

/**
 * The outcome of starting a fake etcd: the running member and the safety rules that its start violated, or its exit
 * message.
 */
export type StartResult =
  | { readonly run: RunningMember; readonly violations: readonly string[] }
  | { readonly exit: string };

/** Derives a fake member ID from a peer URL and the cluster token. */
export const memberIDOf = (peerURL: string, token: string): bigint => hash(`${peerURL} ${token}`);

/**
 * Starts a fake etcd process as the real one would: it restarts from the data on its disk, or bootstraps or joins from
 * an empty disk, or exits.
 */
export function joinOrBootstrap(options: StartOptions, raft: FakeRaft): StartResult {
  const { disk } = options;
  if ([...raft.running.values()].some((run) => run.disk === disk && run.diskKeepsIt)) {
    return { exit: 'cannot lock the data folder: another process has it' };
  }
  const found = disk.identity === undefined ? firstStart(options, raft) : restart(disk.identity, options);
  if ('exit' in found) return found;
  const { identity, joined } = found;
  const violations = startViolations(options, identity, raft);
  if (disk.identity === undefined) {
    disk.identity = identity;
    disk.log = options.state === 'new' ? [{ type: 'bootstrap', members: joined }] : [];
  }
  return { run: newProcess(options, identity, joined), violations };
}

/** The identity that a starting fake member takes, and the member list that it knows before it has a raft log. */
interface ResolvedIdentity {
  readonly identity: Identity;
  readonly joined: readonly MemberListEntry[];
}

/**
 * Starts a fake member from the data on its disk. It exits if it was removed, or if its version cannot use that data.
 */
function restart(identity: Identity, { disk, version }: StartOptions): ResolvedIdentity | { readonly exit: string } {
  const known = membershipOf({ log: disk.log, joined: [] });
  const why = startRefusal(version, disk);
  if (why !== undefined) return { exit: why };
  if (known.removed.has(identity.memberID)) return { exit: 'the member has been permanently removed from the cluster' };
  return { identity, joined: [] };
}

/** Starts a fake member on an empty disk: checks `--initial-cluster`, and then bootstraps or joins. */
function firstStart(options: StartOptions, raft: FakeRaft): ResolvedIdentity | { readonly exit: string } {
  const listed = options.initialCluster.split(',').map((one) => {
    const [name = '', peerURL = ''] = one.split('=');
    return { name, peerURL };
  });
  // Only for a new cluster does etcd compare its own URL with the list. A voided ticket has http also with TLS.
  const own = listed.filter(({ name }) => name === options.name);
  if (!own.some(({ peerURL }) => options.state !== 'new' || peerURL === options.peerURL)) {
    return {
      exit: `--initial-cluster has ${options.initialCluster} but missing from it: ${options.name}=${options.peerURL}`,
    };
  }
  const peer = listed
    .filter(({ name }) => name !== options.name)
    .flatMap(({ peerURL }) => [...raft.running.values()].filter((run) => run.peerURL === peerURL))
    .find((run) => !raft.cut.has(run.host) && !raft.cut.has(options.host) && raft.canDial(options.host, run.host));
  return options.state === 'new' ? bootstrap(options, listed, peer) : join(options, listed, peer);
}

/** The names and peer URLs in etcd's `--initial-cluster`. */
type InitialCluster = readonly { readonly name: string; readonly peerURL: string }[];

/** Derives the IDs for a fake member of a new cluster. It exits if a peer knows it as bootstrapped already. */
function bootstrap(
  options: StartOptions,
  listed: InitialCluster,
  peer: RunningMember | undefined,
): ResolvedIdentity | { readonly exit: string } {
  const members = listed.map(({ name, peerURL }) => {
    const id = memberIDOf(peerURL, options.token);
    return { id, name, peerURLs: [peerURL], clientURLs: [], isLearner: false };
  });
  const clusterID = hash(
    members
      .map(({ id }) => String(id))
      .sort()
      .join(' '),
  );
  const memberID = memberIDOf(options.peerURL, options.token);
  const known = peer === undefined ? [] : membershipOf(peer).members;
  if (known.some(({ id, clientURLs }) => id === memberID && clientURLs.length > 0)) {
    return { exit: `member ${memberID.toString(16)} has already been bootstrapped` };
  }
  return { identity: { clusterID, memberID, name: options.name, peerURL: options.peerURL }, joined: members };
}

/**
 * Gets a fake member's identity from a peer of an existing cluster. It exits without a peer, or if the version or the
 * member list does not match.
 */
function join(
  options: StartOptions,
  listed: InitialCluster,
  peer: RunningMember | undefined,
): ResolvedIdentity | { readonly exit: string } {
  if (peer === undefined)
    return { exit: 'cannot fetch cluster info from peer urls: could not retrieve cluster information' };
  const { members } = membershipOf(peer);
  const why = joinRefusal(options.version, peer.log);
  if (why !== undefined) return { exit: why };
  const wrong = (why: string) => ({ exit: `error validating peerURLs ${options.initialCluster}: ${why}` });
  if (members.length !== listed.length) return wrong('member count is unequal');
  if (members.some(({ peerURLs }) => !listed.some(({ peerURL }) => peerURLs.includes(peerURL))))
    return wrong('no match found');
  const me = members.find(({ peerURLs }) => peerURLs.includes(options.peerURL));
  if (me === undefined) return wrong('no match found');
  const identity = { clusterID: peer.clusterID, memberID: me.id, name: options.name, peerURL: options.peerURL };
  return { identity, joined: members };
}

/**
 * Describes what is unsafe about this start of a member, such as an empty or older disk: etcd would not notice, and the
 * cluster would lose writes.
 */
function startViolations(options: StartOptions, identity: Identity, raft: FakeRaft): string[] {
  const who = `${identity.name} (${identity.memberID.toString(16)})`;
  const found: string[] = [];
  if ([...raft.running.values()].some((run) => run.memberID === identity.memberID))
    found.push(`${who} was started twice`);
  if (identity.name !== options.name || urlWithoutScheme(identity.peerURL) !== urlWithoutScheme(options.peerURL)) {
    found.push(`${options.name} was started on the disk of ${who}`);
  }
  const had = raft.persisted.get(identity.memberID) ?? 0;
  if (options.disk.identity === undefined && had > 0) found.push(`${who} was started on an empty disk`);
  else if (options.disk.log.length < had) found.push(`${who} was started on an older disk`);
  const danger = versionDanger(options.version, options.disk.log);
  if (danger !== undefined) found.push(`${who}: ${danger}`);
  return found;
}

/** A peer URL without its scheme, because a member with data can change between http and https. */
const urlWithoutScheme = (url: string): string => url.replace(/^https?:/, '');

/** The initial state of a fake etcd process, which neither leads nor serves yet. */
function newProcess(options: StartOptions, identity: Identity, joined: readonly MemberListEntry[]): RunningMember {
  const { host, version, disk, snapshotCount = 10_000, quota = 2_147_483_648 } = options;
  const state = { diskKeepsIt: true, leads: false, leader: 0n, serves: false, fed: 0, snapshots: 0 };
  const startedAt = disk.log.length;
  const is = { host, version, disk, snapshotCount, quota, log: disk.log, startedAt, joined };
  return { ...identity, peerURL: options.peerURL, ...state, ...is };
}

/** A 64-bit hash of a text, for fake member and cluster IDs. */
function hash(text: string): bigint {
  return createHash('sha1').update(text).digest().readBigUInt64BE();
}
