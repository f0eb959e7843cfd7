// The source of a standby, by the URLs in the spec. Each connection leads to a voter that has a leader, and that continues what was seen before.
// Danger avoided: the standby follows another cluster, or one that went back in time, and loses data that only the standby has.
import { setTimeout as delay } from 'node:timers/promises';
import { EtcdError } from '../../errors.ts';
import { fromHex, toHex } from '../../etcd/endpoint.ts';
import { Session } from '../../etcd/login.ts';
import { isAtLeast } from '../../etcd/versions.ts';
import { addressesOf, addressOf, keyOf, whyNoEtcd, type Address } from './address.ts';
import type { Answering, FeedTask, Origin } from '../protocol/feed-task.ts';
import { SourceLine } from './source-line.ts';
import { sourceIdentity, sourceLogins } from './source-secrets.ts';
import { field, Halt, ofSource, Trouble, type Problem } from './trouble.ts';

/** The delay before the next address is tried, in parallel to the earlier ones. A lost node answers nothing. */
const nextMs = 200;

/** How long an address is still tried after its last answer. A Service drops members that are not ready, as those behind a fence are. */
const rememberMs = 600_000;

export interface Wish {
  /** Accepts also a source with a lower revision or term. */
  readonly ofAnyPast?: true;
  readonly notLeader?: true;
}

interface Survey {
  /** Undefined until it is known which cluster is meant. After a takeover, the URLs can lead to the standby. */
  readonly answering: readonly Answering[] | undefined;
  /** How many cluster IDs the URLs of the spec lead to. */
  readonly clusters: number;
}

interface Resolved {
  readonly addresses: readonly Address[];
  readonly problems: Problem[];
}

/** Connects to the source of a standby, and checks that it is the same cluster and has not gone back in time. */
export class Endpoints {
  /** The source has had less than before, or other data. Until a hash is equal again, a new base could replace the last good data. */
  isInDoubt = false;
  /** The URLs have no https, so a password goes in plain text. */
  readonly isPlain: boolean;
  readonly #given: FeedTask['source'];
  readonly #root: string;
  readonly #session = new Session();
  readonly #seen = new Map<string, { readonly address: Address; readonly time: number }>();
  /** The most that is known of the source. Undefined: any cluster will do. */
  #origin: Origin | undefined;
  /** The connection for `withConnection`. Undefined after a failure. */
  #standing: Promise<SourceLine> | undefined;
  /** The last connection of `withConnection`. It stays open until another one works: behind the fence, a health check can turn new connections away. */
  #held: SourceLine | undefined;

  /** `root`: has the mounted folders. */
  constructor(given: FeedTask['source'], root: string) {
    this.#given = given;
    this.#root = root;
    this.isPlain = !given.urls.some((url) => /^https:/i.test(url));
  }

  expect(origin: Origin | undefined): void {
    this.#origin = origin;
    this.isInDoubt = false;
    this.#standing = undefined;
  }

  /** Adds addresses at which the source has answered. */
  remember(places: readonly Pick<Answering, 'address' | 'url'>[]): void {
    for (const { address: host, url } of places) {
      const address = { ...addressOf(url), host };
      if (!this.#seen.has(keyOf(address))) this.#seen.set(keyOf(address), { address, time: performance.now() });
    }
  }

  /** Raises the known revision and term of the source to those that were seen. */
  advance(seen: Origin): void {
    const known = this.#origin;
    if (known?.clusterID !== seen.clusterID) return;
    const more = (name: 'revision' | 'term') => (BigInt(seen[name]) > BigInt(known[name]) ? seen : known)[name];
    this.#origin = { clusterID: known.clusterID, revision: more('revision'), term: more('term') };
  }

  /** Runs short calls on a shared connection that stays open. Throws a `FeederError`. */
  async use<T>(calls: (line: SourceLine) => Promise<T>): Promise<T> {
    const standing = (this.#standing ??= this.#reconnect());
    try {
      return await calls(await standing);
    } catch (error) {
      if (standing === this.#standing) this.#standing = undefined;
      throw ofSource(error);
    }
  }

  /** Opens a new connection, which the caller owns. Throws a `FeederError`. */
  async connect(wish: Wish = {}): Promise<SourceLine> {
    const { addresses: usable, problems } = await this.#usable();
    const { promise: found, resolve } = Promise.withResolvers<SourceLine | undefined>();
    let first: SourceLine | undefined;
    const attempt = async (address: Address): Promise<void> => {
      try {
        const line = await this.#enter(address, wish);
        if (first === undefined) resolve((first = line));
        else line[Symbol.dispose]();
      } catch (error) {
        problems.push(ofSource(error));
      }
    };
    const attempts: Promise<void>[] = [];
    for (const address of usable) {
      if (first !== undefined) break;
      attempts.push(attempt(address));
      await Promise.race([attempts.at(-1), found, delay(nextMs)]);
    }
    await Promise.race([found, Promise.all(attempts)]);
    if (first === undefined) throw mostTelling(problems);
    return first;
  }

  /** Connects to a raft follower if there is one. For a hash, during which a member answers no client. */
  connectToFollower(): Promise<SourceLine> {
    // Without a follower, the leader will do. The error of that attempt counts.
    return this.connect({ notLeader: true }).catch(() => this.connect());
  }

  /** One connection to each voter that answers. */
  async connectToEach(): Promise<readonly SourceLine[]> {
    const { addresses } = await this.#usable();
    // A member that is down serves no client, so it stands in the way of no switch.
    const lines = (await Promise.all(addresses.map((each) => this.#enter(each, {}).catch(() => [])))).flat();
    const distinct = [...new Map(lines.map((line) => [line.memberID, line])).values()];
    for (const line of lines) if (!distinct.includes(line)) line[Symbol.dispose]();
    return distinct;
  }

  /** Whether the password in the Secret works now. */
  async acceptsPassword(): Promise<boolean> {
    // The caller reports the refusal of the members, and the next poll reports that of the source.
    using line = await new Endpoints(this.#given, this.#root).connect().catch(() => undefined);
    return line?.connection.visit.token !== undefined;
  }

  /**
   * Finds out which cluster answers at each known address. Sends no password. Also asks over the shared connection. `ofMembers`: the client URLs of the
   * members.
   */
  async survey(ofMembers: readonly string[]): Promise<Survey> {
    const meant = this.#origin?.clusterID;
    const [given, listed] = await Promise.all([this.#resolve(this.#given.urls), this.#resolve(ofMembers)]);
    // Their certificates can have only the name of the Service.
    const serverName = given.addresses.find(({ isSecure }) => isSecure)?.serverName;
    const others = listed.addresses.map((each) => ({ ...each, otherName: serverName }));
    const all = new Map([...others, ...this.#remembered(), ...given.addresses].map((each) => [keyOf(each), each]));
    const [held, ...glanced] = await Promise.all([
      this.#heldIfAnswering(),
      ...[...all.values()].map((each) => this.#glance(each)),
    ]);
    const lines = glanced.flat();
    const keys = new Set(given.addresses.map(keyOf));
    const ids = new Set(lines.filter(({ address }) => keys.has(keyOf(address))).map((each) => toHex(each.clusterID)));
    const meantLines = [...held, ...lines].filter(({ clusterID }) => toHex(clusterID) === meant);
    const own = [...new Map(meantLines.map((line) => [keyOf(line.address), line])).values()];
    for (const { address } of own) this.#seen.set(keyOf(address), { address, time: performance.now() });
    const answering = own.map(({ address, memberID }) => ({
      address: address.host,
      url: address.url,
      memberID: toHex(memberID),
    }));
    const isMeant = meant !== undefined && meant === this.#origin?.clusterID;
    return { answering: isMeant ? answering : undefined, clusters: ids.size };
  }

  /** The source's revision and term, by a linearizable read. Throws a `HaltError` if they are lower than before. */
  async originAt(line: SourceLine): Promise<Origin> {
    const known = this.#origin;
    const revision = await line.call().catchUp();
    const { raftTerm } = await line.call().status();
    const seen = { clusterID: toHex(line.clusterID), revision: String(revision), term: String(raftTerm) };
    if (known === undefined) return seen;
    this.#refuseOther(line);
    this.isInDoubt ||= revision < BigInt(known.revision) || raftTerm < BigInt(known.term);
    if (revision < BigInt(known.revision))
      throw new Halt('LowerRevision', `The source has revision ${revision}, but it had ${known.revision} before.`);
    if (raftTerm < BigInt(known.term))
      throw new Halt('LowerTerm', `The source has the raft term ${raftTerm}, but it had ${known.term} before.`);
    this.advance(seen);
    return seen;
  }

  async #reconnect(): Promise<SourceLine> {
    try {
      const line = await this.connect();
      const replaced = this.#held;
      this.#held = line;
      // Other calls are possibly under way.
      setTimeout(() => replaced?.[Symbol.dispose](), 5_000).unref();
      return line;
    } catch (error) {
      const held = this.#held;
      if (held === undefined) throw error;
      // The error of the new connection says more, because it is that of the most telling address.
      await this.#check(held, {}).catch(() => Promise.reject(error));
      return held;
    }
  }

  async #heldIfAnswering(): Promise<SourceLine[]> {
    const held = this.#held;
    return held !== undefined && (await held.answers()) ? [held] : [];
  }

  async #usable(): Promise<Resolved> {
    const { addresses, problems } = await this.#resolve(this.#given.urls);
    const all = [...new Map([...addresses, ...this.#remembered()].map((each) => [keyOf(each), each])).values()];
    // A password goes over https wherever the source has that.
    const isUsable = ({ isSecure }: Address) => isSecure || this.isPlain || this.#given.username === undefined;
    return { addresses: all.filter(isUsable), problems };
  }

  #remembered(): readonly Address[] {
    for (const [key, { time }] of this.#seen) if (performance.now() - time > rememberMs) this.#seen.delete(key);
    return [...this.#seen.values()].map(({ address }) => address);
  }

  async #resolve(urls: readonly string[]): Promise<Resolved> {
    const problems: Problem[] = [];
    const orNone = (url: string) => addressesOf(url).catch((error: unknown) => (problems.push(ofSource(error)), []));
    return { addresses: (await Promise.all([...new Set(urls)].map(orNone))).flat(), problems };
  }

  async #open(address: Address, explains: boolean): Promise<SourceLine> {
    const { username } = this.#given;
    const identity = address.isSecure ? await sourceIdentity(this.#given, this.#root) : undefined;
    const logins = username === undefined ? undefined : () => sourceLogins(username, this.#root);
    try {
      return await SourceLine.open(address, identity, { session: this.#session, logins });
    } catch (error) {
      throw explains ? await whyNoEtcd(address, identity) : error;
    }
  }

  async #glance({ otherName, ...address }: Address & { otherName?: string | undefined }): Promise<SourceLine[]> {
    try {
      using line = await this.#open(address, false);
      return [line];
    } catch {
      // An address without an answer is a result of the survey. Where none works, `connect` says why.
      const isWorthIt = address.isSecure && otherName !== undefined && otherName !== address.serverName;
      return isWorthIt ? this.#glance({ ...address, serverName: otherName }) : [];
    }
  }

  async #enter(address: Address, wish: Wish): Promise<SourceLine> {
    const line = await this.#open(address, true);
    try {
      await this.#check(line, wish);
      return line;
    } catch (error) {
      line[Symbol.dispose]();
      throw error;
    }
  }

  async #check(line: SourceLine, { ofAnyPast, notLeader }: Wish): Promise<void> {
    this.#refuseOther(line);
    await line.logIn();
    const { version, isLearner, leader } = await line.call().status();
    if (!isAtLeast(version, '3.4.0'))
      throw new Trouble('SourceTooOld', `The source has etcd ${version}. Upgrade it to 3.4 first.`);
    if (isLearner || leader === 0n || (notLeader === true && leader === line.memberID))
      throw new EtcdError('NoLeader', 'the member is no voter with a leader');
    if (ofAnyPast === undefined) await this.originAt(line);
  }

  #refuseOther({ clusterID, address }: SourceLine): void {
    const known = this.#origin?.clusterID;
    if (known === undefined || fromHex(known) === clusterID) return;
    const found = `Cluster ${toHex(clusterID)} answers at ${address.url}, but the copy is of ${known}.`;
    throw new Halt('OtherCluster', `${found} Check ${field('urls')}.`);
  }
}

/** The causes that explain least, the least specific last: a member that is down. */
const vague: readonly Problem['why'][] = ['SourceHasNoLeader', 'OtherCluster', 'NameUnknown', 'SourceUnreachable'];

const mostTelling = (problems: readonly Problem[]): Problem =>
  problems.toSorted((a, b) => vague.indexOf(a.why) - vague.indexOf(b.why))[0] ??
  new Trouble('SourceUnreachable', `${field('urls')} has no URL.`);
