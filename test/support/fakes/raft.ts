// The model behind FakeEtcd: logs on disks, members that run, who leads and what is replicated. One tick is about a
// second of real etcd. It keeps raft's promises (a majority holds what was acknowledged, the longest log leads), not
// its messages.
import { checkKeyPrefix } from '../../../src/etcd/check-keys.ts';
import type { MemberListEntry } from '../../../src/etcd/etcd.ts';
import { type LogEntry, FakeDisk, type RunningMember } from './raft-log.ts';
import { versionEntries } from './versions.ts';

/**
 * Copies a fake disk when a test environment is forked. Each disk is copied once, so that a process and its kubelet
 * still share it.
 */
export type CopyDisk = (disk: FakeDisk) => FakeDisk;

/** Creates a function that copies fake disks, and returns the same copy whenever it gets the same disk. */
export function createDiskCopier(): CopyDisk {
  const copies = new Map<FakeDisk, FakeDisk>();
  return (disk) => {
    const copy = copies.get(disk) ?? Object.assign(new FakeDisk(), disk);
    copies.set(disk, copy);
    return copy;
  };
}

/** The connections of a host to its peers. Clients reach it in each case. */
export type PeerNetwork = 'works' | 'cannotDial' | 'isolated';

/** The current members of a fake etcd cluster, and the IDs of the removed ones. */
export interface Membership {
  readonly members: readonly MemberListEntry[];
  readonly removed: ReadonlySet<bigint>;
}

/** Caches the membership that results from each fake raft log. Logs never change, and it is asked for many times. */
const membershipCache = new WeakMap<readonly LogEntry[], Membership & Pick<RunningMember, 'joined'>>();

/** The cluster membership as one fake member knows it from its raft log. Cached. */
export function membershipOf({ log, joined }: Pick<RunningMember, 'log' | 'joined'>): Membership {
  const before = membershipCache.get(log);
  if (before?.joined === joined) return before;
  const now = { ...replayMembership(log, joined), joined };
  membershipCache.set(log, now);
  return now;
}

/** Computes the cluster membership by applying a fake raft log to the initial member list. */
function replayMembership(log: readonly LogEntry[], joined: readonly MemberListEntry[]): Membership {
  const members = new Map(joined.map((member) => [member.id, member]));
  const removed = new Set<bigint>();
  for (const entry of log) applyEntry(entry, members, removed);
  return { members: [...members.values()], removed };
}

/** The raft term at the end of a fake log. */
export const termOf = (log: readonly LogEntry[]) =>
  log.reduce((term, entry) => (entry.type === 'lead' ? entry.term : term), 1);

/** The etcd revision at the end of a fake raft log. */
export const revisionOf = (log: readonly LogEntry[]) =>
  BigInt(1 + log.filter(({ type }) => type === 'write' || type === 'clean').length);

/** Counts the writes below `checkKeyPrefix` in a fake raft log since those test keys were last deleted. */
export const checkKeysIn = (log: readonly LogEntry[]): number =>
  log
    .slice(log.findLastIndex(({ type }) => type === 'clean') + 1)
    .filter((entry) => entry.type === 'write' && entry.key.startsWith(checkKeyPrefix)).length;

/** The voting members that a fake etcd member knows of. */
export const votersOf = (run: RunningMember) => membershipOf(run).members.filter((member) => !member.isLearner);

/** Whether these members are a majority of the voters that the leader knows of. */
export function isQuorum(leader: RunningMember, holders: readonly RunningMember[]): boolean {
  const voters = votersOf(leader);
  return voters.filter(({ id }) => holders.some((each) => each.memberID === id)).length > voters.length / 2;
}

/**
 * The raft model behind `FakeEtcd`: elections, replication and partitions, tick by tick. It keeps raft's guarantees,
 * but has no messages.
 */
export class FakeRaft {
  readonly running = new Map<string, RunningMember>();
  /**
   * Above 0, the raft snapshot of each new learner has its first announcement already. The learner repeats it after so
   * many ticks.
   */
  announcementTicks = 0;
  cut = new Set<string>();
  /** By host. Absent: it works. */
  peerNetworks = new Map<string, PeerNetwork>();
  /** Entries that a host stays behind by. */
  lag = new Map<string, number>();
  /** How long the log was that each member last had. */
  persisted = new Map<bigint, number>();
  #connectedSince = new Map<string, number>();
  readonly #learnerTicks: number;
  #now = 0;

  constructor(learnerTicks: number) {
    this.#learnerTicks = learnerTicks;
  }

  /** An independent copy in the same state. Logs never change, so both can share them. */
  fork(copyDisk: CopyDisk): FakeRaft {
    const fork = new FakeRaft(this.#learnerTicks);
    for (const [host, run] of this.running) fork.running.set(host, { ...run, disk: copyDisk(run.disk) });
    fork.announcementTicks = this.announcementTicks;
    fork.cut = new Set(this.cut);
    fork.peerNetworks = new Map(this.peerNetworks);
    fork.lag = new Map(this.lag);
    fork.persisted = new Map(this.persisted);
    fork.#connectedSince = new Map(this.#connectedSince);
    fork.#now = this.#now;
    return fork;
  }

  tick(): void {
    this.#now += 1;
    this.#connect();
    const runs = [...this.running.values()];
    this.#elect(runs);
    for (const leader of runs.filter((run) => run.leads)) runs.forEach((run) => this.#replicate(leader, run));
    for (const run of runs) this.#publish(run);
    for (const leader of runs.filter((run) => run.leads)) this.#decideVersion(leader);
  }

  #decideVersion(leader: RunningMember): void {
    const all = membershipOf(leader).members.length;
    const servers = this.connected(leader).map(({ version }) => version);
    for (const entry of servers.length < all ? [] : versionEntries(leader, servers)) this.append(leader, entry);
  }

  /**
   * The members that this one has a connection to, itself included: known to it, running, and neither of the two cut
   * off.
   */
  connected(run: RunningMember): readonly RunningMember[] {
    return membershipOf(run).members.flatMap((member) => this.#reachable(run, member) ?? []);
  }

  /** Voters that this one has been connected to for so many ticks, itself included. */
  connectedVoters(run: RunningMember, ticks: number): number {
    const long = (other: RunningMember) =>
      other === run || this.#now - (this.#connectedSince.get(linkKey(run, other)) ?? this.#now) >= ticks;
    const voters = new Set(votersOf(run).map((member) => member.id));
    return this.connected(run).filter((other) => voters.has(other.memberID) && long(other)).length;
  }

  canDial(from: string, to: string): boolean {
    return (this.peerNetworks.get(from) ?? 'works') === 'works' && this.peerNetworks.get(to) !== 'isolated';
  }

  leaderSeenBy(run: RunningMember): RunningMember | undefined {
    return this.connected(run).find((other) => other.leads && other.memberID === run.leader);
  }

  /** Appends at the leader and, at once, on every voter that it reaches and that is not held back. */
  append(leader: RunningMember, entry: LogEntry): void {
    this.#write(leader, [...leader.log, entry]);
    for (const run of this.connected(leader)) this.#replicate(leader, run, false);
  }

  transferLeadership(from: RunningMember, to: RunningMember): void {
    from.leads = false;
    this.#lead(to);
    for (const run of this.connected(to)) run.leader = to.memberID;
  }

  #reachable(run: RunningMember, member: MemberListEntry): RunningMember | undefined {
    // Two members are connected if one of them finds the other: where it listens, http or https, and where it is listed
    // can differ.
    const finds = (from: RunningMember, to: RunningMember) =>
      this.canDial(from.host, to.host) &&
      membershipOf(from).members.some(({ id, peerURLs }) => id === to.memberID && peerURLs.includes(to.peerURL));
    const other = [...this.running.values()].find(
      (each) =>
        each.clusterID === run.clusterID &&
        each.memberID === member.id &&
        (each === run || finds(run, each) || finds(each, run)),
    );
    if (other === run || other === undefined) return other;
    return this.cut.has(run.host) || this.cut.has(other.host) ? undefined : other;
  }

  #connect(): void {
    const before = new Map(this.#connectedSince);
    this.#connectedSince.clear();
    for (const run of this.running.values()) {
      for (const other of this.connected(run)) {
        this.#connectedSince.set(linkKey(run, other), before.get(linkKey(run, other)) ?? this.#now);
      }
    }
  }

  #elect(runs: readonly RunningMember[]): void {
    for (const run of runs) run.leads &&= this.#hasQuorum(run);
    for (const run of runs) if (this.#mayLead(run)) this.#lead(run);
    for (const run of runs) run.leader = this.#leaderOf(run)?.memberID ?? 0n;
  }

  #hasQuorum(run: RunningMember): boolean {
    const voters = votersOf(run);
    const isVoter = voters.some((member) => member.id === run.memberID);
    return isVoter && this.connectedVoters(run, 0) > voters.length / 2;
  }

  /**
   * The longest log of a later term leads, then the lower ID: so a majority can't be led by one that misses something.
   */
  #mayLead(run: RunningMember): boolean {
    if (!this.#hasQuorum(run) || this.connected(run).some((other) => other.leads)) return false;
    const voters = new Set(votersOf(run).map((member) => member.id));
    return this.connected(run).every(
      (other) => other === run || !voters.has(other.memberID) || !this.#hasQuorum(other) || winsElection(run, other),
    );
  }

  #lead(run: RunningMember): void {
    run.leads = true;
    run.leader = run.memberID;
    this.append(run, { type: 'lead', term: termOf(run.log) + 1 });
  }

  #leaderOf(run: RunningMember): RunningMember | undefined {
    return this.connected(run).find((other) => other.leads);
  }

  #replicate(leader: RunningMember, run: RunningMember, isTick = true): void {
    if (run === leader || !this.connected(leader).includes(run)) return;
    const isLearner = membershipOf(leader).members.some((member) => member.id === run.memberID && member.isLearner);
    if (isTick && wasLearner(run, isLearner)) run.fed += 1;
    // The first copy has what the leader has, right or wrong.
    if (isLearner && run.log.length === 0) run.disk.damage = leader.disk.damage;
    const share = isLearner ? Math.min(1, run.fed / this.#learnerTicks) : 1;
    const wanted = Math.floor(leader.log.length * share) - (this.lag.get(run.host) ?? 0);
    const length = Math.max(wanted, Math.min(run.log.length, leader.log.length), 0);
    this.#write(run, leader.log.slice(0, length));
  }

  #write(run: RunningMember, log: readonly LogEntry[]): void {
    run.log = log;
    if (run.diskKeepsIt) run.disk.log = log;
    if (log.length - run.disk.snapshotAt >= run.snapshotCount / realEntriesPerFakeEntry) {
      run.disk.snapshotAt = log.length;
      run.snapshots += 1;
    }
    this.persisted.set(run.memberID, log.length);
  }

  #publish(run: RunningMember): void {
    const leader = this.leaderSeenBy(run);
    const self = membershipOf(run).members.find(({ id }) => id === run.memberID);
    if (run.serves || leader === undefined || self === undefined) return;
    const isMissed = wasLearner(run, self.isLearner) && run.startedAt === 0 && run.fed < this.announcementTicks;
    if (isMissed && self.clientURLs.length > 0) return;
    const clientURL = run.peerURL.replace(/:\d+$/, ':2379');
    this.append(leader, { type: 'publish', id: run.memberID, name: run.name, clientURL, by: run.version });
    run.serves = !isMissed;
  }

  /** A removed member learns of it from the others and ends itself. Returns the hosts. */
  endRemoved(): readonly string[] {
    const ended: string[] = [];
    for (const run of this.running.values()) {
      if (!this.connected(run).some((other) => membershipOf(other).removed.has(run.memberID))) continue;
      ended.push(run.host);
      this.running.delete(run.host);
    }
    return ended;
  }
}

/** Whether the process is a learner, or was one before its promotion. */
const wasLearner = (run: RunningMember, isLearner: boolean): boolean => isLearner || run.fed > 0;

/** How many entries of real etcd one fake entry stands for, when raft snapshots are counted. */
export const realEntriesPerFakeEntry = 250;

/** Applies one fake raft log entry to the member list and the set of removed IDs. */
function applyEntry(entry: LogEntry, members: Map<bigint, MemberListEntry>, removed: Set<bigint>): void {
  const change = (id: bigint, changed: Partial<MemberListEntry>) => {
    const member = members.get(id);
    if (member !== undefined) members.set(id, { ...member, ...changed });
  };
  if (entry.type === 'bootstrap') for (const member of entry.members) members.set(member.id, member);
  if (entry.type === 'add') members.set(entry.member.id, entry.member);
  if (entry.type === 'promote') change(entry.id, { isLearner: false });
  if (entry.type === 'update') change(entry.id, { peerURLs: [entry.peerURL] });
  if (entry.type === 'publish') change(entry.id, { name: entry.name, clientURLs: [entry.clientURL] });
  if (entry.type !== 'remove') return;
  members.delete(entry.id);
  removed.add(entry.id);
}

/** Whether fake member `a` beats `b` in an election: by the later term, then the longer log, then the lower ID. */
function winsElection(a: RunningMember, b: RunningMember): boolean {
  const terms = termOf(a.log) - termOf(b.log);
  const order = terms === 0 ? a.log.length - b.log.length : terms;
  return order === 0 ? a.memberID < b.memberID : order > 0;
}

/** The map key for the connection from one fake member to another. */
const linkKey = (a: RunningMember, b: RunningMember) => `${a.host} ${b.host}`;
