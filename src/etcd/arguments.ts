// The arguments and variables that start an etcd member. The same options work on 3.4 to 3.7. Pure.
// Arguments have the same name in all minors: etcd refuses an unknown argument, but ignores an unknown variable.
// Where the names differ by minor, the ticket of the member has variables: a Pod cannot change its arguments.
import { extraArguments } from './extra-arguments.ts';
import { clientSchemes, peerCheckOptions, tlsArguments, unsupportedTLS, type TLSOptions } from './tls-arguments.ts';
import { isAtLeast, minorOf, minors, type Minor } from './versions.ts';

export const clientPort = 2379;
export const peerPort = 2380;
export const metricsPort = 2381;

export interface EtcdOptions {
  /** quota-backend-bytes, see quotaForVolume. Default: 2 GiB, as in etcd. */
  readonly quotaBytes?: number;
  /** Periodic needs `period`, a duration such as `5m`. Revision needs `revisions`, a count. */
  readonly autoCompaction: {
    readonly mode: 'Periodic' | 'Revision';
    readonly period?: string;
    readonly revisions?: number;
  };
  /** Default: 10,000, or 1,000 with `leadsTo37`. */
  readonly snapshotCount?: number;
  /** A member of 3.6 that is on its way to 3.7 must write a raft snapshot soon. */
  readonly leadsTo37?: boolean;
  /** Milliseconds. */
  readonly heartbeatInterval?: number;
  /** Milliseconds, at least five heartbeats. */
  readonly electionTimeout?: number;
  /** Bytes. */
  readonly maxRequestSize?: number;
  readonly metrics?: 'Basic' | 'Extensive';
  /** debug, info, warn, error, panic or fatal. */
  readonly logLevel?: string;
  /** By name, with or without leading dashes. */
  readonly extraArgs?: Readonly<Record<string, string>>;
  /** The member compares its data with that of its peers before it serves clients. */
  readonly checkAtBoot: boolean;
  /** How often the leader compares the data of all members, such as `1h`. `0s`: never. Default: never, and each hour on 3.4. */
  readonly checkInterval?: string;
  /** Bytes. A starting member defragments its database first, if that frees at least this much. Default: never. 3.4 never does. */
  readonly reclaimAtStart?: number;
}

export interface MemberArguments {
  /** X.Y.Z, with a minor of the table. */
  readonly version: string;
  readonly name: string;
  /** The URL that peers use. The member listens with the same scheme. */
  readonly peerURL: string;
  readonly clientURL: string;
  /** Default: no TLS. */
  readonly tls?: TLSOptions;
  readonly dataDir: string;
  /** The IP address to listen on: `0.0.0.0` (default), or `::` for all IPv6 and IPv4 addresses. */
  readonly listenHost?: string;
  readonly options: EtcdOptions;
}

export interface EtcdArguments {
  readonly args: readonly string[];
  /** By the names that etcd reads. */
  readonly variables: Readonly<Record<string, string>>;
  /** One sentence for each option that this version does not have. */
  readonly unsupported: readonly string[];
}

type Arguments = Readonly<Record<string, string | number | undefined>>;

export function etcdArguments(member: MemberArguments): EtcdArguments {
  const minor = minorOf(member.version);
  const { options } = member;
  if (minor === undefined) return { ...nothing, unsupported: [`This operator does not know etcd ${member.version}.`] };
  const { args, renamed, gates, unsupported } = extraArguments(member.version, options.extraArgs ?? {});
  const variables = asVariables({
    ...integrityChecks(options, checks[minor]),
    ...snapshots(minor, options),
    ...defragmentation(member.version, options),
    ...((member.tls?.peer ?? 'Off') === 'Off' ? {} : peerCheckOptions(member.version)),
    ...renamed,
  });
  return {
    args: written({ ...identity(member), ...tlsArguments(member.version, member.tls), ...typed(options), ...args }),
    variables: withGates(variables, [...gatesIn(variables), ...gates]),
    unsupported: [...unsupported, ...unsupportedTLS(member.version, member.tls)],
  };
}

const nothing = { args: [], variables: {} };

/** A kubelet probe of the etcd process, on its metrics listener. It needs no leader: an election must not kill members. */
export type ProcessCheck =
  | { readonly type: 'HTTP'; readonly path: string; readonly port: number }
  | { readonly type: 'TCP'; readonly port: number };

/**
 * The liveness and readiness probes for an etcd version. The metrics listener opens after the log is replayed. Readiness cannot use the client port, because
 * the port opens before the member serves clients. A member that defragments its database answers no read, and must live on: a restart would begin the work
 * again.
 */
export function probesFor(version: string): { readonly liveness: ProcessCheck; readonly readiness: ProcessCheck } {
  const minor = minorOf(version);
  const hasLivez = minor !== undefined && isAtLeast(version, minors[minor].livezFrom);
  const check = (path: string): ProcessCheck =>
    hasLivez ? { type: 'HTTP', path, port: metricsPort } : { type: 'TCP', port: metricsPort };
  return { liveness: check('/livez?exclude=serializable_read'), readiness: check('/livez') };
}

const MiB = 1024 * 1024;
export const largestQuota = 8 * 1024 * MiB; // etcd warns above 8 GiB: a larger file slows down start, snapshot and repair

/**
 * The backend quota for a volume of this size. The volume must hold two copies of the database: a defragmentation, or a snapshot from the leader, writes a
 * second file. The rest is for the WAL (five files of 64 MiB, and the next one). A tenth stays free for the file system, and because the last write can exceed
 * the quota.
 */
export function quotaForVolume(volumeBytes: number): number {
  const quota = Math.min(largestQuota, mostQuota(volumeBytes) * 0.45);
  return quota < MiB ? Math.floor(quota) : Math.floor(quota / MiB) * MiB;
}

/** The volume size that a member needs for this backend quota. */
export function volumeForQuota(quotaBytes: number): number {
  const data = quotaBytes / 0.45;
  return roundedUp(Math.min(data + 512 * MiB, data / 0.75));
}

/** Rounds up to whole GiB, or to 64 MiB below that: a size that people write. */
export function roundedUp(bytes: number): number {
  const unit = bytes <= 1024 * MiB ? 64 * MiB : 1024 * MiB;
  return Math.ceil(bytes / unit) * unit;
}

/** The space of a volume that remains after the reserve for the WAL. */
export const mostQuota = (volumeBytes: number): number => volumeBytes - Math.min(512 * MiB, volumeBytes / 4);

function identity(member: MemberArguments): Arguments {
  const host = member.listenHost ?? '0.0.0.0';
  const listen = (scheme: string, port: number) => `${scheme}//${host.includes(':') ? `[${host}]` : host}:${port}`;
  return {
    name: member.name,
    'data-dir': member.dataDir,
    'listen-peer-urls': listen(new URL(member.peerURL).protocol, peerPort),
    'listen-client-urls': clientSchemes[member.tls?.client ?? 'Off'].map((scheme) => listen(scheme, clientPort)).join(),
    'listen-metrics-urls': listen('http:', metricsPort),
    'initial-advertise-peer-urls': member.peerURL,
    'advertise-client-urls': member.clientURL,
  };
}

/** Arguments with the same name in all minors. */
function typed(options: EtcdOptions): Arguments {
  return {
    'strict-reconfig-check': 'true',
    // Default from 3.5 on. Without pre-vote, a member that returns after a partition deposes the leader.
    'pre-vote': 'true',
    'quota-backend-bytes': options.quotaBytes,
    ...autoCompaction(options.autoCompaction),
    'snapshot-count': options.snapshotCount,
    // Without this, 3.4 logs in its old text format.
    logger: 'zap',
    'heartbeat-interval': options.heartbeatInterval,
    'election-timeout': options.electionTimeout,
    'max-request-bytes': options.maxRequestSize,
    metrics: options.metrics?.toLowerCase(),
    'log-level': options.logLevel,
  };
}

function autoCompaction({ mode, period, revisions }: EtcdOptions['autoCompaction']): Arguments {
  const retention = mode === 'Periodic' ? period : revisions;
  return { 'auto-compaction-mode': mode.toLowerCase(), 'auto-compaction-retention': retention ?? 0 };
}

interface Checks {
  readonly atBoot: Readonly<Record<string, string>>;
  /** The name of the flag for the periodic check's interval. */
  readonly interval: string;
  readonly defaultInterval?: string;
}

const experimental: Checks = {
  atBoot: { 'experimental-initial-corrupt-check': 'true' },
  interval: 'experimental-corrupt-check-time',
};

const bootGate = 'InitialCorruptCheck=true';

/** The corruption check flags from 3.6 on. 3.6 accepts both forms, but not together. */
const plain: Checks = { atBoot: { 'feature-gates': bootGate }, interval: 'corrupt-check-time' };

const checks: Readonly<Record<Minor, Checks>> = {
  // Only from 3.5 on, members keep the hashes that the operator compares.
  '3.4': { ...experimental, defaultInterval: '1h' },
  '3.5': experimental,
  '3.6': plain,
  '3.7': plain,
};

const integrityChecks = (
  { checkAtBoot, checkInterval }: EtcdOptions,
  { atBoot, interval, defaultInterval = '0s' }: Checks,
): Readonly<Record<string, string>> => {
  const every = checkInterval ?? defaultInterval;
  return { ...(checkAtBoot ? atBoot : {}), ...(every === '0s' ? {} : { [interval]: every }) };
};

/** The default of `snapshot-count`. Before 3.6 etcd's own is 100,000, and until its first raft snapshot, a member compares nothing at boot. */
function snapshots(minor: Minor, { snapshotCount, leadsTo37 }: EtcdOptions): Readonly<Record<string, string>> {
  if (snapshotCount !== undefined) return {};
  if (minor === '3.4' || minor === '3.5') return { 'snapshot-count': '10000' };
  return minor === '3.6' && leadsTo37 === true ? { 'snapshot-count': '1000' } : {};
}

const threshold = 'bootstrap-defrag-threshold-megabytes';

function defragmentation(version: string, { reclaimAtStart: bytes }: EtcdOptions): Readonly<Record<string, string>> {
  if (bytes === undefined) return {};
  return extraArguments(version, { [threshold]: String(Math.max(1, Math.floor(bytes / MiB))) }).renamed;
}

export const asVariables = (options: Readonly<Record<string, string>>): Readonly<Record<string, string>> =>
  Object.fromEntries(
    Object.entries(options).map(([name, value]) => [`ETCD_${name.toUpperCase().replaceAll('-', '_')}`, value]),
  );

type Variables = EtcdArguments['variables'];

/** One variable has all feature gates: ours, and those for extraArgs. */
const gatesVariable = 'ETCD_FEATURE_GATES';

const gatesIn = (variables: Variables): readonly string[] => variables[gatesVariable]?.split(',') ?? [];

function withGates(variables: Variables, gates: readonly string[]): Variables {
  const { [gatesVariable]: _, ...others } = variables;
  return gates.length === 0 ? others : { ...variables, [gatesVariable]: gates.join() };
}

/** The feature gates for extraArgs. */
export const extraGatesIn = (variables: Variables): readonly string[] =>
  gatesIn(variables).filter((gate) => gate !== bootGate);

const bootChecks = Object.keys(asVariables(experimental.atBoot));

export const hasBootCheck = (variables: Variables): boolean =>
  gatesIn(variables).includes(bootGate) || bootChecks.some((name) => variables[name] !== undefined);

export function withoutBootCheck(variables: Variables): Variables {
  const others = Object.entries(variables).filter(([name]) => !bootChecks.includes(name));
  return withGates(Object.fromEntries(others), extraGatesIn(variables));
}

const thresholds = Object.keys(asVariables({ [threshold]: '', [`experimental-${threshold}`]: '' }));

/** Whether the member defragments its database when it starts, provided that this frees enough space. */
export const defragmentsAtStart = (variables: Variables): boolean =>
  thresholds.some((name) => variables[name] !== undefined);

export const withoutDefragmentation = (variables: Variables): Variables =>
  Object.fromEntries(Object.entries(variables).filter(([name]) => !thresholds.includes(name)));

/** Formats flags as `--name=value`. Keeps those with an empty value or zero, and drops undefined ones. */
function written(args: Arguments): readonly string[] {
  return Object.entries(args).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}=${value}`]));
}
