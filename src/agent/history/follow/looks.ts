// Polls what a watch does not carry: leases without keys and their end, compactions, users and roles, and hashes. Each poll emits what has changed.
import { readAuth, readAuthStatus } from '../../../etcd/auth-calls.ts';
import type { AuthEntry } from '../../../etcd/auth.ts';
import type { DataHash } from '../../../etcd/etcd.ts';
import { Auth, Maintenance } from '../../../etcd/gen/rpc_pb.ts';
import { Lease } from '../../../etcd/gen/stream_pb.ts';
import { etcdError } from '../../../etcd/grpc-errors.ts';
import { readingMs } from '../../../etcd/snapshot.ts';
import { same } from '../../../values/same.ts';
import { largestOnLeader } from '../../snapshot/member.ts';
import type { Line } from './line.ts';
import type { Source } from './source.ts';
import type { Tail } from './tail.ts';

/** So many polls pass between two entries that list all leases. */
const restateLooks = 60;

/** How often users are read without AuthStatus, where no number tells a change. Reading all of them costs an entry in the raft log for each user and role. */
const blindAuthMs = 10_000;

const authMs = 30_000;

export class Looks {
  readonly #tail: Tail;
  readonly #line: Line;
  #leaseLooks = 0;
  /** The last known compact revision. The first revision is never compacted away by itself. */
  #compacted = 1n;
  #auth: { readonly entries: readonly AuthEntry[]; readonly version: string | undefined } | undefined;
  /** The log of etcd has nothing new about users up to here. */
  #authIndex = 0n;
  /** When all users were last read. */
  #authReadAt = -Infinity;

  constructor(tail: Tail) {
    this.#tail = tail;
    this.#line = tail.line;
  }

  async atLeases(): Promise<void> {
    const tail = this.#tail;
    const [known, since] = [[...tail.leases.keys()], tail.position.revision];
    const listed = new Set((await this.#line.call().ask(Lease.method.leaseLeases, {})).leases.map(({ ID }) => ID));
    const ttls = await tail.ttlsOf([...listed].filter((lease) => !tail.leases.has(lease)));
    const isRestated = this.#leaseLooks++ % restateLooks === 0;
    const absent = known.filter((lease) => !listed.has(lease));
    if (ttls.size === 0 && absent.length === 0 && !isRestated) return;
    // Then the keys of a lease that has ended are deleted, and revoking it makes no revision. Unless a client has granted the same ID again.
    await tail.caughtUp();
    const fresh = [...ttls].filter(([lease]) => !tail.leases.has(lease));
    for (const [lease, ttl] of fresh) tail.leases.set(lease, { ttl, named: 0n });
    tail.tell(fresh.map(([lease, ttl]) => ({ kind: 'Grant', lease, ttl })));
    const ended = absent.filter((lease) => (tail.leases.get(lease)?.named ?? 0n) <= since);
    for (const lease of ended) tail.leases.delete(lease);
    tail.tell(ended.map((lease) => ({ kind: 'Revoke', lease })));
    if (isRestated) tail.tell([{ kind: 'Leases', leases: [...tail.leases.keys()] }]);
  }

  /** Emits a new compaction. One call if nothing has changed, and otherwise a binary search. */
  async atCompaction(): Promise<void> {
    if (!(await this.#line.hasForgotten(this.#compacted))) return;
    let [low, high] = [this.#compacted, await this.#line.call().catchUp()];
    while (low < high) {
      const middle = (low + high) / 2n;
      if (await this.#line.hasForgotten(middle)) low = middle + 1n;
      else high = middle;
    }
    await this.#tail.caughtUp();
    this.#tellCompaction(low);
  }

  #tellCompaction(limit: bigint): void {
    if (limit <= this.#compacted) return;
    this.#compacted = limit;
    this.#tail.tell([{ kind: 'Compaction', limit }]);
  }

  /** Emits a change of users and roles. Each request about them is an entry in the raft log, so an idle cluster gets none. `isLast`: the stream stops next. */
  async atAuth(isLast: boolean): Promise<void> {
    const { raftIndex } = await this.#line.call().status();
    if (raftIndex <= this.#authIndex) return;
    const version = await this.#authVersion();
    if (version === undefined && !isLast && performance.now() - this.#authReadAt < blindAuthMs) return;
    const isUnchanged = version !== undefined && version === this.#auth?.version;
    if (isUnchanged || (await this.#tellAuth(version))) this.#authIndex = raftIndex + 1n;
  }

  /** Reads all users, and emits a change. False: somebody is changing them. */
  async #tellAuth(version: string | undefined): Promise<boolean> {
    const entries = await this.#steadyAuth();
    this.#authReadAt = performance.now();
    if (entries === undefined) return false;
    await this.#tail.caughtUp();
    if (!same(entries, this.#auth?.entries)) this.#tail.tell([{ kind: 'Auth', auth: entries }]);
    this.#auth = { entries, version };
    return true;
  }

  async #authVersion(): Promise<string | undefined> {
    const status = await readAuthStatus(this.#line.call());
    return status && `${status.enabled} ${status.authRevision}`;
  }

  /** Reads users and roles, twice if they have changed: no call reads them atomically. Undefined: somebody is changing them. */
  async #steadyAuth(): Promise<readonly AuthEntry[] | undefined> {
    const read = async () => {
      const call = this.#line.call(authMs);
      const [{ users }, { roles }] = [
        await call.ask(Auth.method.userList, {}),
        await call.ask(Auth.method.roleList, {}),
      ];
      return readAuth(call, { users, roles });
    };
    try {
      const entries = await read();
      return same(entries, this.#auth?.entries) || same(entries, await read()) ? entries : undefined;
    } catch (error) {
      if (/(?:user|role) (?:name )?not found/.test(etcdError('users', error).message)) return undefined;
      throw error;
    }
  }

  /** Emits a HashKV. A member answers no client while it reads all keys. So a follower does that, and a leader only if it is alone and small. */
  async atHash(source: Pick<Source, 'connectToFollower'>): Promise<void> {
    const { leader, dbSize } = await this.#line.call().status();
    using follower = await source.connectToFollower(this.#line, leader);
    if (follower === undefined && dbSize > largestOnLeader) return;
    const call = (follower ?? this.#line).call(120_000 + readingMs(Number(dbSize)));
    await call.catchUp();
    const { header, hash, compactRevision: compacted } = await call.ask(Maintenance.method.hashKV, {});
    // Etcd answers -1 if nothing was compacted.
    const [revision, compactRevision] = [header?.revision ?? 0n, compacted < 0n ? 0n : compacted];
    await this.#tail.reached(revision);
    this.#tellHash({ hash, revision, compactRevision });
  }

  #tellHash(hash: DataHash): void {
    const { revision, compactRevision } = hash;
    this.#tellCompaction(compactRevision);
    // A copy that has gone on cannot give the hash at a revision that it has compacted.
    const isGone = revision === compactRevision && revision < this.#tail.position.revision;
    if (isGone || (this.#compacted > 1n && this.#compacted > compactRevision)) return;
    this.#tail.tell([{ kind: 'Hash', hash }]);
  }
}
