// An etcd in memory behind the Etcd interface, keyed by host: for tests of the operator's loop, and held to the same
// contract suite as the real one. Time passes by tick(); an answer that real etcd would let time out comes at once, as
// DeadlineExceeded.
import type {
  Alarm,
  DataHash,
  Endpoint,
  Etcd,
  MemberListEntry,
  MemberMetrics,
  Silence,
  EtcdStatus,
} from '../../../src/etcd/etcd.ts';
import { randomPassword } from '../../../src/etcd/auth-calls.ts';
import { EtcdError } from '../../../src/errors.ts';
import { dataHashOf, lastCompacted, metricsOf, progressOf, statusOf } from './answers.ts';
import { authEntriesNamed, authLogEntry, isAuthOn, type RequestedAuthChange } from './auth.ts';
import type { LogEntry, FakeDisk, RunningMember } from './raft-log.ts';
import { clusterVersionOf, downgradeOf, minorNumberOf } from './versions.ts';
import { etcdRefusal, etcdTimeout } from './etcd-errors.ts';
import { assertMayReconfigure, assertMayRemoveVoter } from './reconfiguration.ts';
import { FakeSpace, type DataSize } from './space.ts';
import { joinOrBootstrap, memberIDOf, type StartOptions } from './etcd-start.ts';
import {
  checkKeysIn,
  realEntriesPerFakeEntry,
  FakeRaft,
  isQuorum,
  membershipOf,
  revisionOf,
  votersOf,
  type CopyDisk,
  type PeerNetwork,
} from './raft.ts';

/**
 * The timing of the fake etcd, in ticks: how long a learner takes to catch up, and how long voters must be connected
 * before a membership change.
 */
export interface FakeEtcdSettings {
  /** Ticks until a learner has all of the leader's log. */
  readonly learnerTicks?: number;
  /** Ticks that voters must be connected for before a membership change: five seconds of real etcd. */
  readonly settleTicks?: number;
}

/** The message with which etcd exits after its member was removed from the cluster. */
const removedMessage = 'the member has been permanently removed from the cluster';

/**
 * In-memory etcd members behind the `Etcd` interface, for tests of the reconcile loop. They advance by `tick()`, and
 * record unsafe operator actions.
 */
export class FakeEtcd implements Etcd {
  /** What no operator may ever do; a test asserts that it is empty. */
  violations: string[] = [];
  /** Why a process on a host ended by itself. */
  exits = new Map<string, string>();
  /** Every start that ended at once, in words. */
  failedStarts: string[] = [];
  #raft: FakeRaft;
  readonly #settleTicks: number;
  /** How full the databases are. */
  space = new FakeSpace();
  /** Hosts that no client gets an answer from; their peers do. */
  #hidden = new Set<string>();
  /** By host: the member list that it answers in place of its own. */
  #lies = new Map<string, readonly MemberListEntry[]>();
  #acknowledged: { readonly key: string; readonly clusterID: bigint }[] = [];
  #added = 0;

  constructor({ learnerTicks = 2, settleTicks = 5 }: FakeEtcdSettings = {}) {
    this.#raft = new FakeRaft(learnerTicks);
    this.#settleTicks = settleTicks;
  }

  /** An independent copy in the same state. */
  fork(copyDisk: CopyDisk): FakeEtcd {
    const fork = new FakeEtcd({ settleTicks: this.#settleTicks });
    fork.violations = [...this.violations];
    fork.exits = new Map(this.exits);
    fork.failedStarts = [...this.failedStarts];
    fork.#raft = this.#raft.fork(copyDisk);
    fork.space = this.space.fork();
    fork.#hidden = new Set(this.#hidden);
    fork.#lies = new Map(this.#lies);
    fork.#acknowledged = [...this.#acknowledged];
    fork.#added = this.#added;
    return fork;
  }

  /**
   * Starts an etcd process. As the real one it may run and yet not answer: clients are served once there is a leader.
   */
  start(options: StartOptions): 'running' | { readonly exit: string } {
    if (this.#raft.running.has(options.host)) throw new Error(`an etcd runs on ${options.host} already: stop it first`);
    this.exits.delete(options.host);
    const started = joinOrBootstrap(options, this.#raft);
    if ('exit' in started) {
      this.exits.set(options.host, started.exit);
      this.failedStarts.push(`${options.name} on etcd ${options.version}: ${started.exit}`);
      return started;
    }
    this.violations.push(...started.violations);
    this.#raft.running.set(options.host, started.run);
    if (options.defragments === true) this.space.restarted(started.run);
    return 'running';
  }

  /** Ends the process on a host; its disk keeps what it has. */
  stop(host: string): void {
    this.space.stopped(this.#raft.running.get(host));
    this.#raft.running.delete(host);
  }

  readonly isRunning = (host: string): boolean => this.#raft.running.has(host);
  readonly logOf = (host: string): readonly LogEntry[] => this.#raft.running.get(host)?.log ?? [];

  /** Gives the process on a host so many open watch streams. */
  setWatchStreams(host: string, count: number): void {
    this.#process({ host, serverName: host }).watchStreams = count;
  }

  /** Empties a disk, also under a running process, which goes on until it is stopped. */
  wipe(disk: FakeDisk): void {
    disk.identity = undefined;
    disk.log = [];
    for (const run of this.#raft.running.values()) if (run.disk === disk) run.diskKeepsIt = false;
  }

  /** Silently drops all traffic to and from this host: a lost node, or a process that hangs. */
  readonly cutOff = (host: string): void => void this.#raft.cut.add(host);
  readonly reconnect = (host: string): void => void this.#raft.cut.delete(host);

  readonly setPeerNetwork = (host: string, is: PeerNetwork): void => void this.#raft.peerNetworks.set(host, is);

  /** Blocks only clients, including the operator, as a NetworkPolicy might. Peers still reach the host. */
  readonly hide = (host: string): void => void this.#hidden.add(host);

  /** From now on the member answers with this membership list instead of its real one. */
  lie(host: string, members: readonly MemberListEntry[]): void {
    this.#lies.set(host, members);
  }

  /**
   * The actual state, whoever can see it: the voters in the leader's list, and the hosts of those that are connected to
   * it and reachable by clients.
   */
  truth(): { readonly leads: boolean; readonly voters: readonly string[]; readonly serving: readonly string[] } {
    const leader = [...this.#raft.running.values()].find((run) => run.leads);
    if (leader === undefined) return { leads: false, voters: [], serving: [] };
    const voters = votersOf(leader);
    const connected = this.#raft
      .connected(leader)
      .filter((run) => run.serves && !this.space.isBusy(run) && voters.some(({ id }) => id === run.memberID));
    const reached = connected
      .map(({ host }) => host)
      .filter((host) => !this.#hidden.has(host) && !this.#raft.cut.has(host));
    return { leads: isQuorum(leader, connected), voters: voters.map(({ name }) => name), serving: reached };
  }

  /** The leader that the member on this host follows, or the member itself, if both work. */
  leaderAt(host: string): RunningMember | undefined {
    const run = this.#raft.running.get(host);
    const leader = run?.serves === true && !this.#raft.cut.has(host) ? this.#raft.leaderSeenBy(run) : undefined;
    return leader !== undefined && isQuorum(leader, this.#raft.connected(leader)) ? leader : undefined;
  }

  readonly missAnnouncements = (ticks: number): void => void (this.#raft.announcementTicks = ticks);

  /** The member on this host lags the leader by this many entries. Zero lets it catch up. */
  holdBack(host: string, entries: number): void {
    this.#raft.lag.set(host, entries);
  }

  tick(times = 1): void {
    for (let i = 0; i < times; i++) {
      this.#raft.tick();
      this.space.tick();
      for (const host of this.#raft.endRemoved()) this.exits.set(host, removedMessage);
    }
  }

  /** Raises an alarm in the cluster whose member runs on this host. */
  readonly raiseAlarm = (host: string, alarm: Alarm): void =>
    this.space.raise(this.#process({ host, serverName: host }), alarm);

  /** Sets the amount of data in the databases of this member and of those connected to it. */
  fill(host: string, data: DataSize): void {
    this.space.put(this.#raft.connected(this.#process({ host, serverName: host })), data);
  }

  /** The file of one member becomes as large as its quota. */
  bloat(host: string): void {
    this.space.grow(this.#process({ host, serverName: host }));
  }

  /** A client's write. When it is answered it is acknowledged, and must never be lost. */
  async write(at: Endpoint, key: string): Promise<bigint> {
    const run = this.#votingMember(at);
    this.space.checkWrite(run);
    this.#propose(run, { type: 'write', key });
    for (const each of this.#raft.connected(run)) this.space.checkFile(each);
    this.#acknowledged.push({ key, clusterID: run.clusterID });
    return revisionOf(run.log);
  }

  /**
   * Acknowledged writes that a running member doesn't have, as sentences. Call it after enough ticks for all to catch
   * up.
   */
  missingWrites(): string[] {
    return [...this.#raft.running.values()].flatMap((run) => {
      const keys = new Set(run.log.map((entry) => (entry.type === 'write' ? entry.key : '')));
      const lost = this.#acknowledged.filter(({ key, clusterID }) => clusterID === run.clusterID && !keys.has(key));
      return lost.map(({ key }) => `${key} was acknowledged and is not on ${run.name}`);
    });
  }

  /** Acknowledged writes that none of these disks has, as sentences. */
  writesMissingOn(disks: readonly FakeDisk[]): string[] {
    const keys = new Set(disks.flatMap(({ log }) => log.map((entry) => (entry.type === 'write' ? entry.key : ''))));
    return this.#acknowledged.flatMap(({ key }) => (keys.has(key) ? [] : `${key} was acknowledged and is on no disk`));
  }

  async status(at: Endpoint): Promise<EtcdStatus> {
    const run = this.#answering(at);
    return statusOf(run, {
      leader: this.#raft.leaderSeenBy(run)?.memberID ?? 0n,
      isLearner: this.#self(run)?.isLearner ?? false,
      alarms: this.space.alarmsOf(run),
      sizes: this.space.sizesOf(run),
    });
  }

  async hashKV(at: Endpoint, revision: bigint): Promise<DataHash> {
    return dataHashOf(this.#answering(at), revision);
  }

  async compact(at: Endpoint, revision: bigint): Promise<void> {
    const run = this.#votingMember(at);
    if (revision > lastCompacted(run.log)) this.#propose(run, { type: 'compact', revision });
    this.space.compact(run);
  }

  async defragment(at: Endpoint): Promise<void> {
    const run = this.#answering(at);
    this.violations.push(...this.space.defragment(run, votersOf(run).length));
  }

  async whySilent(at: Endpoint): Promise<Silence> {
    const run = this.#raft.cut.has(at.host) ? undefined : this.#raft.running.get(at.host);
    if (run === undefined || this.#raft.leaderSeenBy(run) === undefined) return { cause: run && 'NoLeader' };
    return this.space.isBusy(run) ? { cause: 'Defragmenting' } : {};
  }

  readonly isPortOpen: Etcd['isPortOpen'] = async ({ host }) =>
    this.#raft.running.has(host) && !this.#raft.cut.has(host) && !this.#hidden.has(host);

  readonly progress: Etcd['progress'] = async ({ host }) =>
    this.#raft.cut.has(host) || this.#hidden.has(host) ? undefined : progressOf(this.#raft.running.get(host));

  async members(at: Endpoint): Promise<readonly MemberListEntry[]> {
    const run = this.#votingMember(at);
    this.#leaderOf(run);
    return this.#lies.get(at.host) ?? membershipOf(run).members;
  }

  async withoutUser(at: Endpoint) {
    const to = { ...at, tls: 'none' };
    return { status: await this.status(to), members: await this.members(to) };
  }

  async addLearner(at: Endpoint, peerURL: string) {
    const run = this.#votingMember(at);
    const { members } = membershipOf(this.#leaderOf(run));
    assertMayReconfigure(this.#raft, run, { ticks: this.#settleTicks, more: 1 });
    if (members.some((member) => member.peerURLs.includes(peerURL)))
      throw etcdRefusal('PeerURLExists', 'Peer URLs already exists');
    if (members.some((each) => each.isLearner))
      throw etcdRefusal('TooManyLearners', 'too many learner members in cluster');
    const id = memberIDOf(peerURL, `${run.clusterID} ${this.#added++}`);
    const member = { id, name: '', peerURLs: [peerURL], clientURLs: [], isLearner: true };
    this.#propose(run, { type: 'add', member });
    return { member, members: membershipOf(run).members };
  }

  async promote(at: Endpoint, memberID: bigint): Promise<readonly MemberListEntry[]> {
    const run = this.#votingMember(at);
    const leader = this.#leaderOf(run);
    const member = this.#find(leader, memberID);
    if (!member.isLearner) throw etcdRefusal('MemberNotFound', 'can only promote a learner member');
    const learner = this.#raft.connected(leader).find((each) => each.memberID === memberID);
    if (learner === undefined || learner.log.length < 0.9 * leader.log.length) {
      throw etcdRefusal('LearnerNotReady', 'can only promote a learner member which is in sync with leader');
    }
    this.#propose(run, { type: 'promote', id: memberID });
    return membershipOf(run).members;
  }

  async updateMember(at: Endpoint, memberID: bigint, peerURL: string): Promise<readonly MemberListEntry[]> {
    const run = this.#votingMember(at);
    this.#find(this.#leaderOf(run), memberID);
    this.#propose(run, { type: 'update', id: memberID, peerURL });
    return membershipOf(run).members;
  }

  async removeMember(at: Endpoint, memberID: bigint): Promise<readonly MemberListEntry[]> {
    const run = this.#votingMember(at);
    const leader = this.#leaderOf(run);
    if (!this.#find(leader, memberID).isLearner)
      assertMayRemoveVoter(this.#raft, run, { ticks: this.#settleTicks, memberID });
    this.#propose(run, { type: 'remove', id: memberID });
    return membershipOf(run).members;
  }

  async moveLeader(at: Endpoint, target: bigint): Promise<void> {
    const run = this.#votingMember(at);
    if (!run.leads) throw etcdRefusal('NoLeader', 'not leader');
    if (!votersOf(run).some(({ id }) => id === target)) throw etcdRefusal('MemberNotFound', 'bad leader transferee');
    const to = this.#raft.connected(run).find((each) => each.memberID === target);
    if (to === undefined || to.log.length < run.log.length) throw etcdTimeout(at.host);
    if (to !== run) this.#raft.transferLeadership(run, to);
  }

  async disarm(at: Endpoint, alarm: Alarm): Promise<void> {
    this.space.disarm(this.#votingMember(at), alarm);
  }

  async metrics(at: Endpoint, only?: 'withoutVersion'): Promise<MemberMetrics> {
    const run = this.#process(at);
    const connected = this.#raft.connected(run).filter(({ host }) => this.#raft.canDial(run.host, host));
    const { clusterVersion, ...metrics } = metricsOf(run, connected);
    return only === undefined && clusterVersion !== undefined ? { ...metrics, clusterVersion } : metrics;
  }

  async enableDowngrade(at: Endpoint, version: string): Promise<void> {
    const run = this.#votingMember(at);
    const now = clusterVersionOf(this.#leaderOf(run).log) ?? '';
    if (minorNumberOf(run.version) < 6) this.violations.push(`a downgrade was enabled on etcd ${run.version}`);
    if (minorNumberOf(`${version}.0`) !== minorNumberOf(`${now}.0`) - 1)
      throw etcdRefusal('Refused', 'invalid downgrade target version');
    if (downgradeOf(run.log) !== undefined) throw etcdRefusal('Refused', 'cluster has a downgrade job in progress');
    this.#propose(run, { type: 'downgrade', to: version });
  }

  async cancelDowngrade(at: Endpoint): Promise<void> {
    this.#propose(this.#votingMember(at), { type: 'downgrade' });
  }

  async writeEntries(at: Endpoint, entries: number): Promise<void> {
    const run = this.#votingMember(at);
    for (let i = 0; i < entries / realEntriesPerFakeEntry; i += 1) this.#propose(run, { type: 'nothing' });
  }

  readonly countCheckKeys: Etcd['countCheckKeys'] = async (at) =>
    checkKeysIn(this.#leaderOf(this.#votingMember(at)).log);
  readonly deleteCheckKeys: Etcd['deleteCheckKeys'] = async (at) =>
    this.#propose(this.#votingMember(at), { type: 'clean' });
  readonly authentication: Etcd['authentication'] = async (at, names) =>
    authEntriesNamed(this.#votingMember(at).log, names);
  readonly changeAuthentication: Etcd['changeAuthentication'] = async (at, entry, isWanted) =>
    this.#changeAuth(at, { entry, isWanted });
  readonly setPassword: Etcd['setPassword'] = async (at, user, password) => this.#changeAuth(at, { user, password });
  readonly randomPassword = randomPassword;

  #changeAuth(at: Endpoint, change: RequestedAuthChange): void {
    const run = this.#votingMember(at);
    this.#propose(run, authLogEntry(run, change, this.#raft.connected(run), this.violations));
  }

  /** Nothing is kept here per host. */
  forget: Etcd['forget'] = () => undefined;
  readonly close = (): void => undefined;

  #process(at: Endpoint): RunningMember {
    if (this.#raft.cut.has(at.host) || this.#hidden.has(at.host)) throw etcdTimeout(at.host);
    const run = this.#raft.running.get(at.host);
    if (run === undefined)
      throw new EtcdError('ConnectionRefused', `${at.host} refuses connections: no etcd runs there`);
    return run;
  }

  #answering(at: Endpoint): RunningMember {
    const run = this.#process(at);
    if (!run.serves || this.space.isBusy(run)) throw etcdTimeout(at.host);
    if ((at.clusterID ?? run.clusterID) !== run.clusterID || (at.memberID ?? run.memberID) !== run.memberID)
      throw new EtcdError('WrongMember', `${at.host} was answered by another member or cluster`);
    if (at.tls === undefined && isAuthOn(run.log)) throw etcdRefusal('UserRequired', 'user name is empty');
    return run;
  }

  #votingMember(at: Endpoint): RunningMember {
    const run = this.#answering(at);
    if (this.#self(run)?.isLearner === true) throw etcdRefusal('Refused', 'rpc not supported for learner');
    return run;
  }

  #leaderOf(run: RunningMember): RunningMember {
    const leader = this.#raft.leaderSeenBy(run);
    if (leader === undefined) throw etcdRefusal('NoLeader', 'no leader');
    if (!isQuorum(leader, this.#raft.connected(leader))) throw etcdTimeout(run.host);
    return leader;
  }

  readonly #self = (run: RunningMember): MemberListEntry | undefined =>
    membershipOf(run).members.find((member) => member.id === run.memberID);

  #find(leader: RunningMember, id: bigint): MemberListEntry {
    const member = membershipOf(leader).members.find((each) => each.id === id);
    if (member === undefined) throw etcdRefusal('MemberNotFound', 'member not found');
    return member;
  }

  #propose(run: RunningMember, entry: LogEntry): void {
    const leader = this.#leaderOf(run);
    if (this.space.isAnyBusy && ['add', 'promote', 'update', 'remove'].includes(entry.type))
      this.violations.push('the membership changed while a member was defragmented');
    this.#raft.append(leader, entry);
    const holders = this.#raft.connected(leader).filter((each) => each.log.length === leader.log.length);
    if (!isQuorum(leader, holders)) throw etcdTimeout(run.host);
  }
}
