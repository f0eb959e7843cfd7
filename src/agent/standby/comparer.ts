// Compares the hashes of the members of a standby with each other, and with the source.
// Danger avoided: an earlier comparison vouches for a source that was restored since.
import { setTimeout as delay } from 'node:timers/promises';
import { Cluster } from '../../etcd/gen/rpc_pb.ts';
import { rfc3339 } from '../../values/time.ts';
import { encodeRaftRequest } from '../history/requests.ts';
import type { HashComparison } from '../protocol/feed-task.ts';
import { HaltError, toSourceError } from './errors.ts';
import { compareKeyspaceHashes, hashAtRevision, type KeyspaceHash } from './hash.ts';
import { isLargeLeader, type LeaderHashes } from './leader-hashes.ts';
import type { StandbyMembers } from './members.ts';
import type { SourceClient } from './source-client.ts';
import type { SourceConnection } from './source-connection.ts';
import type { Mutex } from '../waiting.ts';

/** Gets the hash of the source at a revision. Undefined if there is none. `isLastAttempt`: a difference would halt the standby. */
type SourceHash = (revision: bigint, isLastAttempt?: boolean) => Promise<KeyspaceHash | undefined>;

/** What is needed to compare the HashKV of a standby with that of its source: the members, and the record of earlier comparisons. */
export interface ComparerInputs {
  readonly members: Pick<StandbyMembers, 'revision' | 'hashes' | 'apply'>;
  readonly leaderHashes: LeaderHashes;
  /** The last comparison before the current watch began, possibly by another feeder. */
  readonly comparedBefore: HashComparison | undefined;
}

/** Compares the HashKV of a standby's members with that of the source, for as long as one watch on the source lasts. */
export class HashComparer {
  compared: HashComparison | undefined;
  readonly #inputs: ComparerInputs;
  readonly #source: SourceClient;
  readonly #mutex: Mutex;

  /** `mutex`: that of all that feeds the members. */
  constructor(inputs: ComparerInputs, source: SourceClient, mutex: Mutex) {
    this.#inputs = inputs;
    this.#source = source;
    this.#mutex = mutex;
  }

  /** Compares with a follower of the source if it has one. Throws a `HaltError` if hashes differ. */
  async compare(): Promise<void> {
    using connection = await this.#source.connectToFollower();
    if (await isLargeLeader(connection).catch(throwAsSourceError)) await this.#compareWithLargeLeader(connection);
    else await this.#compareWith((revision) => hashOfSource(connection, revision));
  }

  /** Compares over the open connection: behind the fence, a health check can turn new ones away. False: compactions were in the way. */
  compareInSwitch(): Promise<boolean> {
    return this.#compareWith((revision) =>
      this.#source.withConnection((connection) => hashOfSource(connection, revision)),
    );
  }

  /** An earlier comparison counts while the same process answers. Where that is unknown, it counts while the watch lasts. */
  async #compareWithLargeLeader(connection: SourceConnection): Promise<void> {
    const { leaderHashes, comparedBefore } = this.#inputs;
    const run = await processStartOfOnlyMember(connection).catch(throwAsSourceError);
    let earlier = this.compared;
    if (run !== undefined) earlier = leaderHashes.hasPassed(run) ? (earlier ?? comparedBefore) : undefined;
    if (earlier !== undefined && !this.#source.isInDoubt) {
      // The members are still compared with each other.
      await this.#compareWith(() => Promise.resolve(undefined));
      this.compared = earlier;
      return;
    }
    let hash: ReturnType<SourceHash> | undefined;
    const hashOnce: SourceHash = (revision, isLastAttempt = false) => {
      if (hash === undefined || isLastAttempt) hash = leaderHashes.run(() => hashOfSource(connection, revision));
      return hash;
    };
    if (await this.#compareWith(hashOnce)) leaderHashes.recordPass(run);
  }

  async #compareWith(sourceHash: SourceHash): Promise<boolean> {
    const { members, leaderHashes } = this.#inputs;
    const { revision = 0n } = members;
    // While etcd deletes old values in the background, some can still count.
    for (let left = 3; ; left -= 1) {
      const { own, theirs } = await this.#hashes(revision, (at) => sourceHash(at, left === 0));
      const verdict = compareKeyspaceHashes([...own, theirs]);
      if (verdict === 'Equal') {
        this.compared = { revision: String(revision), time: rfc3339(Date.now()) };
        this.#source.isInDoubt = false;
        return true;
      }
      if (verdict === 'Unknown' && compareKeyspaceHashes(own) !== 'Different') return false;
      if (left === 0) {
        leaderHashes.passed = '';
        throw hashMismatchError(own, revision);
      }
      await delay(100);
    }
  }

  /** The hashes of the members and of the source. The members first get the compaction that the source has done. */
  async #hashes(revision: bigint, sourceHash: SourceHash) {
    const { members } = this.#inputs;
    const [own, theirs] = await Promise.all([members.hashes(revision), sourceHash(revision)]);
    if (
      theirs === undefined ||
      !own.some((each) => each !== undefined && each.compactRevision < theirs.compactRevision)
    )
      return { own, theirs };
    const compaction = encodeRaftRequest({ compaction: { revision: theirs.compactRevision } });
    await this.#mutex.runExclusive(() => members.apply([compaction]));
    return { own: await members.hashes(revision), theirs };
  }
}

/** A `catch` handler that rethrows an error of a call to the source etcd as a classified error of the feeder. */
function throwAsSourceError(error: unknown): never {
  throw toSourceError(error);
}

/** The HashKV of a member of the source cluster, once it has applied the revision. */
const hashOfSource = (connection: SourceConnection, revision: bigint): ReturnType<SourceHash> =>
  connection
    .call()
    .linearizableRead()
    .then(() => hashAtRevision(connection, revision))
    .catch(throwAsSourceError);

/**
 * Identifies the process of a source's only member by its start time. A restore needs a new process, but can keep IDs and term. Undefined without metrics, and
 * with several members, where the metrics can be those of another one.
 */
async function processStartOfOnlyMember(connection: SourceConnection): Promise<string | undefined> {
  const { members } = await connection.call().sendUnary(Cluster.method.memberList, {});
  return members.length === 1 ? (await connection.metrics())('process_start_time_seconds')?.toString() : undefined;
}

/** The error that halts replication when the standby's members differ from each other or from the source. */
const hashMismatchError = (own: readonly (KeyspaceHash | undefined)[], revision: bigint): HaltError =>
  compareKeyspaceHashes(own) === 'Different'
    ? new HaltError('CopyDiffers', `At revision ${revision}, the members of the standby have different data.`)
    : new HaltError(
        'OtherHistory',
        `At revision ${revision}, the source has other data than all members of the standby.`,
      );
