// The members of a standby: the feeder leads them through their peer ports, and asks them through their client ports.
// Danger avoided: an entry fails silently, for example a put whose lease is unknown, and all later revisions are off by one.
import { join } from 'node:path';
import { Call } from '../../etcd/call.ts';
import { Connection } from '../../etcd/connection.ts';
import type { Identity, Login } from '../../etcd/credentials.ts';
import { toHex } from '../../etcd/endpoint.ts';
import { KV, Maintenance, type StatusResponse } from '../../etcd/gen/rpc_pb.ts';
import { etcdError } from '../../etcd/grpc-errors.ts';
import { Session } from '../../etcd/login.ts';
import { readingMs } from '../../etcd/snapshot.ts';
import { answerMs } from '../history/follow/line.ts';
import type { StoredHoldings } from '../history/holdings.ts';
import { readIdentity } from '../identity.ts';
import { Feeder } from '../replay/feeder.ts';
import { finishTakeover } from '../replay/takeover.ts';
import { memberFolder } from '../protocol/task.ts';
import { addressOf, pageAt, type Address } from './address.ts';
import { feederFolders, type CopyState, type FedCopy } from '../protocol/feed-task.ts';
import { hashAt, type Hash } from './hash.ts';
import { metricsIn, Quota } from './quota.ts';
import { saveSnapshot } from './snapshot-file.ts';
import { loginMs, wideWindow } from './source-line.ts';
import { sourceLogins } from './source-secrets.ts';
import type { Space } from '../../etcd/copy-space.ts';
import type { FeedTools } from './tools.ts';
import { Halt, ofMembers, Trouble, type Problem } from './trouble.ts';
import { pause } from './waiting.ts';

type Named = FedCopy['members'][number];

interface Member extends Named {
  connection?: Connection | undefined;
  status?: StatusResponse;
  readonly quota: Quota;
  problem?: Problem | undefined;
}

interface Link {
  readonly connection: Connection;
  call(milliseconds?: number): Call;
}

const defragmentMs = 120_000;

const spaceOf = ({ dbSize, dbSizeInUse }: StatusResponse): Space => ({
  dbSize: Number(dbSize),
  dbSizeInUse: Number(dbSizeInUse),
});

/** Replicates requests to the members of a standby as their raft leader, and reads their state. */
export class Members implements Disposable {
  /** The revision that all members have applied. Undefined until they follow. */
  revision: bigint | undefined;
  readonly #copy: FedCopy;
  readonly #tools: FeedTools;
  readonly #feeder: Feeder;
  readonly #all: readonly Member[];
  readonly #session = new Session();
  readonly #signal: AbortSignal;
  #wasLetIn = false;

  private constructor(copy: FedCopy, tools: FeedTools, feeder: Feeder, signal: AbortSignal) {
    this.#copy = copy;
    this.#tools = tools;
    this.#feeder = feeder;
    this.#signal = signal;
    this.#all = copy.members.map((member) => ({ ...member, quota: new Quota() }));
  }

  /** Opens the ports of the votes. */
  static async open(copy: FedCopy, tools: FeedTools, stopping: AbortSignal): Promise<Members> {
    const { members, votes: ownURLs, lostURLs = [], peerName } = copy;
    const { number, host: listenHost = '' } = tools.task;
    const identity = () => readIdentity(join(tools.root, feederFolders.peer));
    const tls = peerName === undefined ? {} : { tls: { identity, peerName } };
    const urls = { peerURLs: members.map(({ peerURL }) => peerURL), lostURLs, ownURLs };
    const feeder = await Feeder.open({ ...urls, listenHost, number, stopping, patienceMs: Infinity, ...tls });
    return new Members(copy, tools, feeder, stopping);
  }

  /** Why the feeder leads no longer. */
  get ended(): Error | undefined {
    return this.#feeder.ended;
  }

  get problem(): Problem | undefined {
    const [silent] = this.#feeder.silent;
    if (silent === undefined) return this.#all.find(({ problem }) => problem !== undefined)?.problem;
    const { name } = this.#all.find(({ peerURL }) => peerURL === silent.peerURL) ?? {};
    return new Trouble('MembersUnreachable', `${name} does not follow the feeder: ${silent.error ?? 'no answer'}.`);
  }

  get state(): Pick<CopyState, 'clusterID' | 'members'> {
    const silent = this.#feeder.silent.map(({ peerURL }) => peerURL);
    const members = this.#all.map(({ name, peerURL, status, problem }) =>
      status?.header === undefined || problem !== undefined || silent.includes(peerURL)
        ? { name }
        : { name, id: toHex(status.header.memberId), revision: String(status.header.revision), space: spaceOf(status) },
    );
    const [id] = this.#all.flatMap(({ status }) => status?.header?.clusterId ?? []);
    return { members, ...(id === undefined ? {} : { clusterID: toHex(id) }) };
  }

  /** The etcd version of each member, as X.Y.Z. */
  get versions(): readonly string[] {
    return this.#all.flatMap(({ status }) => status?.version ?? []);
  }

  async lead(): Promise<void> {
    await this.#feeder.lead();
    await this.apply([]);
  }

  /** Resolves when all members have applied the requests, however long one is away. Throws unless all have this revision then. */
  async apply(requests: readonly Uint8Array[], expected = this.revision): Promise<void> {
    const index = await this.#feeder.feed(requests);
    const revisions = await Promise.all(this.#all.map((member) => this.#revisionAt(member, index, expected)));
    const wanted = expected ?? revisions[0];
    const odd = revisions.findIndex((revision) => revision !== wanted);
    if (odd >= 0)
      throw new Halt('CopyDiffers', `${this.#all[odd]?.name} has revision ${revisions[odd]} instead of ${wanted}.`);
    this.revision = wanted;
    this.#tools.bell.ring();
  }

  hashes(revision: bigint): Promise<readonly (Hash | undefined)[]> {
    return Promise.all(this.#all.map((member) => this.#ask(member, (link) => hashAt(link, revision))));
  }

  /** Reads the leases, users and passwords from a snapshot of one member. */
  async holdings(): Promise<StoredHoldings> {
    const [member] = this.#all;
    if (member === undefined) throw new Halt('CopyDiffers', 'The copy has no member.');
    return this.#ask(member, async (link) => {
      // Logs in also where the status needs no user.
      await link.call().ask(KV.method.range, { key: new Uint8Array([0]), countOnly: true, serializable: true });
      await using file = await saveSnapshot(link, { folder: this.#tools.folder, revision: 0n, signal: this.#signal });
      this.#wasLetIn = true;
      return file.holdings;
    });
  }

  /** The database size and quota of each member, as of the last `apply`. Without members that have no quota. */
  async spaces(): Promise<readonly { readonly name: string; readonly space: Space; readonly quota: number }[]> {
    const ofMember = async (member: Member) => {
      const { name, status } = member;
      if (status === undefined) return [];
      const quota = await member.quota.of(status, () => this.#metrics(member));
      if (quota === undefined) throw new Error(`the metrics of ${name} have no quota`);
      return quota > 0 ? [{ name, space: spaceOf(status), quota }] : [];
    };
    return (await Promise.all(this.#all.map(ofMember))).flat();
  }

  async defragment(names: readonly string[]): Promise<void> {
    // A feeder that was replaced must not stall members that have taken over.
    await this.#feeder.confirmLead();
    const defragment = (member: Member) => {
      const deadlineMs = defragmentMs + 2 * readingMs(Number(member.status?.dbSize ?? 0n));
      return this.#ask(member, (link) => link.call(deadlineMs).ask(Maintenance.method.defragment, {}));
    };
    await Promise.all(this.#all.filter(({ name }) => names.includes(name)).map(defragment));
    await this.apply([]);
  }

  takeOver(): Promise<void> {
    return this.#feeder.takeOver();
  }

  /** After the takeover. Throws until the members have a leader of their own, and no vote of the feeder. */
  async finish(): Promise<void> {
    this.#feeder[Symbol.dispose]();
    const finished = this.#all.map((member) =>
      this.#ask(member, (link) => finishTakeover(link.call(), this.#copy.votes)),
    );
    // One member is enough. If all fail, this throws the error of one of them instead of an AggregateError.
    await Promise.any(finished).catch(() => Promise.all(finished));
  }

  [Symbol.dispose](): void {
    this.#feeder[Symbol.dispose]();
    for (const { connection } of this.#all) connection?.client.close();
  }

  async #revisionAt(member: Member, index: bigint, expected: bigint | undefined): Promise<bigint | undefined> {
    const ask = () => this.#ask(member, (link) => link.call().status());
    for (let pauseMs = 1; ; await pause(pauseMs, this.#signal)) {
      this.#signal.throwIfAborted();
      if (this.ended !== undefined) throw this.ended;
      try {
        let status = await ask();
        pauseMs = Math.min(pauseMs * 2, 50);
        if (status.raftAppliedIndex < index) continue;
        // In one answer, the revision can be older than the index.
        if (status.header?.revision !== expected) status = await ask();
        [member.status, member.problem] = [status, undefined];
        return status.header?.revision;
      } catch (error) {
        if (error instanceof Halt) throw error;
        [member.problem, pauseMs] = [ofMembers(error), 100];
      }
    }
  }

  #addressOf({ clientURL }: Member): Address {
    const address = addressOf(clientURL);
    return { ...address, serverName: this.#copy.serverName ?? address.serverName };
  }

  async #identityFor({ isSecure }: Address): Promise<Identity | undefined> {
    return isSecure ? readIdentity(join(this.#tools.root, memberFolder)) : undefined;
  }

  async #metrics(member: Member) {
    const at = this.#addressOf(member);
    return metricsIn((await pageAt(at, '/metrics', await this.#identityFor(at))).text);
  }

  /** Runs calls on the client connection to a member. Throws a `FeederError`. */
  async #ask<T>(member: Member, calls: (link: Link) => Promise<T>): Promise<T> {
    const at = this.#addressOf(member);
    try {
      const identity = member.connection === undefined ? await this.#identityFor(at) : undefined;
      const shared = { session: this.#session, logins: at.isSecure ? () => this.#logins() : undefined };
      const connection = (member.connection ??= new Connection(at, identity, wideWindow, shared));
      const call = (milliseconds = answerMs) => new Call(at, connection, Date.now() + milliseconds);
      return await connection.use(() => calls({ connection, call }));
    } catch (error) {
      // The member has possibly another address, and the feeder a new certificate.
      member.connection?.retire();
      member.connection = undefined;
      throw await this.#explain(error, member);
    }
  }

  /** The credentials for members that ask for no certificate. They have the users of the source. */
  async #logins(): Promise<readonly Login[]> {
    const { task, root } = this.#tools;
    if (task.source.username === undefined) return [];
    // A login is an entry in the log.
    void this.#feeder.answering(() => pause(loginMs, this.#signal));
    return sourceLogins(task.source.username, root);
  }

  async #explain(error: unknown, { name }: Member): Promise<Problem> {
    if (!etcdError(name, error).message.includes('refuses the login')) return ofMembers(error, name);
    // The next entry can give the members a password that they have refused.
    if (this.#wasLetIn) this.#session.reset();
    // Otherwise the feeder knows only the password that the source accepts now.
    if (this.#wasLetIn || !(await this.#tools.source.acceptsPassword())) return ofMembers(error, name);
    return new Halt('PasswordChanged', 'The members refuse the feeder: its password was changed while no feeder ran.');
  }
}
