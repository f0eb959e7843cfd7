// The users and roles of the source. A snapshot is the only way to their passwords, so the feeder takes one only after a change.
// Danger avoided: a password that was changed while the standby followed does not work after the takeover, and the old one does.
import { isEnabledByLogin, readAuthStatus } from '../../etcd/auth-calls.ts';
import { Auth } from '../../etcd/gen/rpc_pb.ts';
import type { StoredHoldings } from '../history/holdings.ts';
import type { Endpoints } from './endpoints.ts';
import { withoutFences } from '../history/fence.ts';
import { saveSnapshot } from './snapshot-file.ts';
import type { SourceLine } from './source-line.ts';
import { ofSource } from './trouble.ts';
import { hasAuth, isFence, type Users } from './users.ts';

/** A summary of the source's authentication state, which shows a change of users without a snapshot. */
export interface Mark {
  readonly isOn: boolean;
  /** From AuthStatus, which a cluster with a 3.4 member must not get. Otherwise from a login and the metrics. */
  readonly hasAuthStatus: boolean;
  /** Undefined without AuthStatus and without metrics. */
  readonly revision: bigint | undefined;
  readonly fences: readonly string[];
  /** There is a user, or another role than that of a fence. */
  readonly hasAny: boolean;
}

/** How long a fingerprint of etcd 3.4 is cached. To tell whether authentication is on costs it a warning in its log. */
const oldMarkMs = 5_000;

/** How often users are read again where no auth revision shows a change. */
const blindMs = 600_000;

interface LastMark {
  readonly mark: Mark;
  readonly cluster: bigint;
  readonly index: bigint;
  readonly time: number;
}

const isCurrent = ({ mark, index, time }: LastMark, raftIndex: bigint): boolean =>
  raftIndex === index || (!mark.hasAuthStatus && performance.now() - time < oldMarkMs);

const none: Users = { auth: [], passwords: new Map() };

export class SourceUsers {
  readonly #source: Endpoints;
  readonly #folder: string;
  #mark: LastMark | undefined;
  #stored: { readonly holdings: StoredHoldings; readonly users: Users; readonly time: number } | undefined;

  constructor(source: Endpoints, folder: string) {
    this.#source = source;
    this.#folder = folder;
  }

  /** Caches the users of a new snapshot of the source. Returns what a standby gets of them. */
  learn(holdings: StoredHoldings): Users {
    const users = { auth: withoutFences(holdings.auth), passwords: holdings.passwords };
    [this.#stored, this.#mark] = [{ holdings, users, time: performance.now() }, undefined];
    return users;
  }

  /** The current fingerprint. Each request about users is an entry in the raft log, so a source that nobody changes gets none, unless `isLast`. */
  async mark(line: SourceLine, isLast = false): Promise<Mark> {
    const { raftIndex } = await line.call().status();
    const before = !isLast && this.#mark?.cluster === line.clusterID ? this.#mark : undefined;
    if (before !== undefined && isCurrent(before, raftIndex)) return before.mark;
    const mark = await markAt(line, before?.mark);
    const index = mark.hasAuthStatus ? raftIndex + 1n : raftIndex;
    this.#mark = { mark, cluster: line.clusterID, index, time: performance.now() };
    return mark;
  }

  /** The cached users, or undefined if they have changed since the last snapshot. `isLast`: a change that goes unnoticed now is lost. */
  async known(isLast: boolean): Promise<Users | undefined> {
    const mark = await this.#source.use((line) => this.mark(line, isLast));
    if (!mark.hasAny) return none;
    if (this.#stored === undefined) return undefined;
    const { holdings, users, time } = this.#stored;
    const isSame =
      mark.revision === undefined
        ? !isLast && performance.now() - time < blindMs
        : mark.revision === revisionWith(holdings, mark.fences);
    return isSame && mark.isOn === hasAuth(holdings) ? users : undefined;
  }

  /** Reads the users from a new snapshot. `isLast`: behind the fence, where a health check can turn new connections away. */
  async read(isLast: boolean): Promise<Users> {
    const readAt = async (line: SourceLine) => {
      await using file = await saveSnapshot(line, { folder: this.#folder, revision: await line.call().catchUp() });
      return this.learn(file.holdings);
    };
    if (isLast) return this.#source.use(readAt);
    try {
      using line = await this.#source.connect();
      return await readAt(line);
    } catch (error) {
      throw ofSource(error);
    }
  }
}

/**
 * The snapshot's auth revision, plus one for each fence role added since. So the fence alone needs no snapshot, for which the source would accept no writes.
 */
const revisionWith = ({ auth, authRevision }: StoredHoldings, fences: readonly string[]): bigint =>
  authRevision + BigInt(fences.filter((role) => !auth.some((each) => 'role' in each && each.role === role)).length);

async function markAt(line: SourceLine, before: Mark | undefined): Promise<Mark> {
  const status = await readAuthStatus(line.call());
  const { isOn, revision } =
    status === undefined ? await versionOfOld(line) : { isOn: status.enabled, revision: status.authRevision };
  const found = { isOn, revision, hasAuthStatus: status !== undefined };
  if (revision !== undefined && revision === before?.revision) return { ...before, ...found };
  const [{ users }, { roles }] = await Promise.all([
    line.call().ask(Auth.method.userList, {}),
    line.call().ask(Auth.method.roleList, {}),
  ]);
  return { ...found, fences: roles.filter(isFence), hasAny: users.length > 0 || !roles.every(isFence) };
}

/** The auth state of etcd 3.4, which has the auth revision only in its metrics. Behind a Service, those can be of a member that lags. */
async function versionOfOld(line: SourceLine): Promise<Pick<Mark, 'isOn' | 'revision'>> {
  const isOn = await isEnabledByLogin(line.call());
  await line.call().catchUp();
  const { raftAppliedIndex } = await line.call().status();
  for (let left = 3; ; left -= 1) {
    const metric = await line.metrics();
    const revision = metric('etcd_debugging_auth_revision');
    if (revision === undefined || left === 0) return { isOn, revision: undefined };
    if ((metric('etcd_server_proposals_applied_total') ?? 0) >= raftAppliedIndex)
      return { isOn, revision: BigInt(revision) };
  }
}
