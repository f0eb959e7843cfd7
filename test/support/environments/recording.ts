// A real etcd with a recorder beside it, real snapshots as bases, and replays of both by real etcd.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import { readLeasesAndAuth } from '../../../src/agent/history/leases-and-auth.ts';
import { readHistoryEntries } from '../../../src/agent/history/reader.ts';
import type { HistoryState, RecordTask } from '../../../src/agent/protocol/record-task.ts';
import { Recorder, defaultUploadQueueBytes, type RecordTools } from '../../../src/agent/history/record/recorder.ts';
import { RaftRequestBuilder } from '../../../src/agent/history/requests.ts';
import { HistoryCatalog } from '../../../src/agent/history/catalog.ts';
import { continuousRangesOf } from '../../../src/agent/history/continuous-ranges.ts';
import { planRestore, type RecoveryTarget } from '../../../src/agent/history/restore-plan.ts';
import { readClientIdentity, writeTemporaryIdentity } from '../../../src/agent/identity.ts';
import { dataObjectName } from '../../../src/agent/protocol/names.ts';
import type { SnapshotTask } from '../../../src/agent/protocol/task.ts';
import { ReplayEtcd } from '../../../src/agent/replay/replay-etcd.ts';
import { takeSnapshot } from '../../../src/agent/snapshot/take-snapshot.ts';
import { MemberCall } from '../../../src/etcd/call.ts';
import { createEtcd } from '../../../src/etcd/client.ts';
import { EtcdConnection } from '../../../src/etcd/connection.ts';
import { rejectIdentityLookup, type ClientIdentity } from '../../../src/etcd/credentials.ts';
import { toHex } from '../../../src/etcd/endpoint.ts';
import { replayPrepareCommand, replayCommand } from '../../../src/etcd/replay.ts';
import { isolatedServerName, restorePaths } from '../../../src/etcd/restore.ts';
import { snapshotOpener } from '../../../src/etcd/snapshot.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import { openStore } from '../../../src/stores/open.ts';
import type { Store } from '../../../src/stores/store.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { realEtcd, type MemberSite, type RealTestEnv } from './etcd.ts';
import { base64, gateway } from './gateway.ts';
import { flattenBatches } from '../builders/histories.ts';
import { runTool, startStandaloneEtcd } from './restores.ts';
import { task as snapshotTask, snapshotToolsWith } from '../builders/snapshot-task.ts';

/** Short intervals for the continuous backup recorder in tests, with periodic hashing turned off. */
const fastIntervals = { lookMs: 50, firstHashMs: Infinity, hashMs: Infinity, lineMs: 50, listMs: 100, againMs: 50 };

/**
 * A test harness for continuous backup: a real etcd cluster, a recorder that stores its writes, base snapshots, and
 * their replay by real etcd.
 */
export class Recording implements AsyncDisposable {
  readonly env: RealTestEnv;
  readonly minor: Minor;
  members: readonly [MemberSite, ...MemberSite[]];
  store: Store;
  /** For members with TLS. */
  identity: () => Promise<ClientIdentity> = () => rejectIdentityLookup('agent');
  /** The last line of the recorder. */
  state: HistoryState | undefined;
  /** Of the last line that had them. */
  storedIDs: readonly string[] | undefined;
  clusterID = '';
  #stop: (() => Promise<void>) | undefined;

  private constructor(minor: Minor, env: RealTestEnv, store: Store) {
    this.minor = minor;
    this.env = env;
    this.store = store;
    this.members = [env.place('a')];
  }

  /** Nothing runs yet. The store is a volume. */
  static async open(minor: Minor, given?: RealTestEnv): Promise<Recording> {
    const env = given ?? (await realEtcd(minor));
    const volume = join(env.folder, 'volume');
    await mkdir(volume);
    return new Recording(minor, env, await openStore({ type: 'VolumeClaim' }, { volume, credentials: '', ca: '' }));
  }

  /** The cluster runs, and its history has a base. */
  static async startWithBase(minor: Minor, size = 1, tools: Partial<RecordTools> = {}): Promise<Recording> {
    const recording = await Recording.open(minor);
    recording.members = [recording.first, ...['b', 'c'].slice(0, size - 1).map((name) => recording.env.place(name))];
    await recording.startMembers();
    recording.record({}, tools);
    await recording.takeBase();
    return recording;
  }

  get first(): MemberSite {
    return this.members[0];
  }

  get task(): RecordTask {
    const { destination, cluster } = snapshotTask;
    const endpoints = [`${this.first.secured === undefined ? 'http' : 'https'}://${this.first.host}:2379`];
    const rest = { earlierIDs: [], recipients: [], salt: 'salt', intervalMs: 100, keepMs: 3_600_000, divergent: [] };
    return { kind: 'Record', cluster: { ...cluster, id: this.clusterID }, destination, endpoints, ...rest };
  }

  get catalog(): HistoryCatalog {
    return new HistoryCatalog(this.store, snapshotTask.destination, snapshotTask.cluster);
  }

  startMember(place: MemberSite): void {
    this.env.start(place, { state: 'new', members: this.members, token: 'source' });
  }

  async startMembers(): Promise<void> {
    for (const place of this.members) this.startMember(place);
    for (const place of this.members) await this.until(() => this.env.etcd.members(place));
    this.clusterID = toHex((await this.env.etcd.status(this.first)).header.clusterID);
  }

  record(task: Partial<RecordTask> = {}, tools: Partial<RecordTools> = {}): void {
    const stopping = new AbortController();
    this.state = undefined;
    const running = new Recorder(
      { ...this.task, ...task },
      {
        store: this.store,
        identity: () => this.identity(),
        say: ({ history }) => {
          this.state = history;
          this.storedIDs = history.storedSnapshots?.ids ?? this.storedIDs;
        },
        stopping: stopping.signal,
        waitingBytes: defaultUploadQueueBytes,
        // The test runs in the same process.
        standStill: delay,
        ...tools,
        pace: { ...fastIntervals, ...tools.pace },
      },
    ).run();
    this.#stop = () => (stopping.abort(), running);
  }

  /** As by SIGTERM. */
  async stop(): Promise<void> {
    await this.#stop?.();
  }

  /** Retries until it neither throws nor returns false. */
  async until(works: () => unknown): Promise<void> {
    for (const end = Date.now() + 45_000; ; await this.env.tick()) {
      try {
        if ((await works()) !== false) return;
        throw new Error(`${String(works)} stays false. The recorder says ${JSON.stringify(this.state)}`);
      } catch (error) {
        if (Date.now() > end) throw error;
      }
    }
  }

  /** Waits until the store has all writes so far, and the history reaches them. */
  async waitUntilStored(): Promise<void> {
    const now = Date.now();
    await this.until(() => Date.parse(this.state?.completeTime ?? '') > now);
  }

  /** Takes a snapshot when the recorder asks for one. */
  async takeBase(at = this.first): Promise<void> {
    await this.until(() => this.state?.needsBaseSince !== undefined);
    const name = await this.snapshot(at);
    await this.until(() => this.state?.newestBase?.manifest === name);
    // Times count from the second after the snapshot.
    await this.until(
      () => Date.parse(this.state?.until ?? '') >= Date.parse(this.state?.newestBase?.time ?? '') + 1000,
    );
  }

  async snapshot(at = this.first, changes: Partial<SnapshotTask> = {}, now = Date.now): Promise<string> {
    const findIdentity = () => this.identity();
    const etcd = createEtcd({ findIdentity });
    const tls = at.secured === undefined ? {} : { tls: 'agent' };
    const id = toHex((await etcd.status({ ...at, ...tls })).header.memberID);
    const startTime = rfc3339(Date.now());
    const task = {
      ...snapshotTask,
      snapshot: { ...snapshotTask.snapshot, uid: crypto.randomUUID() },
      cluster: this.task.cluster,
      member: { ...at, id, ...tls },
      compression: 'None' as const,
      startTime,
      ...changes,
    };
    const tools = { ...snapshotToolsWith(this.store), etcd, openSnapshot: snapshotOpener(findIdentity), now };
    const answer = await takeSnapshot(task, tools).finally(() => etcd.close());
    return answer.ok ? (answer.manifestName ?? '') : '';
  }

  /** Resolves to the revision. */
  async put(key: string, value = key, more: object = {}, at = this.first): Promise<bigint> {
    const { header } = await gateway(at, 'kv/put', { key: base64(key), value: base64(value), ...more });
    return BigInt(header.revision);
  }

  async recoveryWindows() {
    return continuousRangesOf(await this.catalog.listAll());
  }

  /** The base for this recovery target, and the entries after it. */
  async entries(target: RecoveryTarget = { target: 'Newest' }, identities = '') {
    const plan = planRestore(await this.recoveryWindows(), target);
    if (plan.kind !== 'Restorable') throw new Error(`no restore plan for this target: ${plan.kind}`);
    const { base, range } = plan;
    return {
      base,
      entries: await flattenBatches(
        readHistoryEntries(this.catalog, { range, after: base.revision, target, identities }),
      ),
    };
  }

  /** Real etcd replays the history. Returns what that etcd has then. */
  async replay(target?: RecoveryTarget, identities?: string) {
    const { base, entries } = await this.entries(target, identities);
    const { host } = this.env.place('copy');
    const folder = join(this.env.folder, `restore-${host}`);
    const data = join(this.env.folder, `copy-${host}`);
    for (const own of [folder, data]) await mkdir(own);
    const { snapshot } = restorePaths(folder);
    await writeFile(snapshot, await buffer(this.store.read(dataObjectName(base.manifestName, base.manifest))));
    const requests = new RaftRequestBuilder(await readLeasesAndAuth(snapshot));
    await writeTemporaryIdentity(data, isolatedServerName);
    await runTool(this.minor, replayPrepareCommand({ version: this.env.version, folder, copy: data }), host);
    await using _ = await startStandaloneEtcd(this.minor, replayCommand({ copy: data }), host);
    const tools = { host, stopping: new AbortController().signal, patienceMs: 60_000, silenceMs: 20_000 };
    using copy = await ReplayEtcd.open(data, 0, tools);
    const revision = entries.at(-1)?.revision ?? base.revision;
    await copy.apply(
      [...entries.flatMap((entry) => requests.requestsFor(entry)), ...requests.finalAuthRequests()],
      revision,
    );
    const saved = join(folder, 'saved.db');
    await copy.saveSnapshot(saved);
    const at = { host, serverName: isolatedServerName };
    return { hash: await copy.hash(revision), ...(await readLeasesAndAuth(saved)), ...(await keysAt(at, data)), saved };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await this.env.close();
  }
}

/** Reads all keys of a member with their revisions, versions and leases, as the raw bytes that etcd sends. */
export async function keysAt(at: { readonly host: string; readonly serverName: string }, certificates?: string) {
  const connection = new EtcdConnection(
    at,
    certificates === undefined ? undefined : await readClientIdentity(certificates),
  );
  const call = new MemberCall(at, connection, Date.now() + 30_000);
  try {
    await call.status();
    // A Range from the key 00 to the end 00, serializable.
    const request = Buffer.from('0a01001201003801', 'hex');
    const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
    const same = (bytes: Buffer) => bytes;
    connection.client.makeUnaryRequest('/etcdserverpb.KV/Range', same, same, request, (error, answer) =>
      answer === undefined ? reject(error) : resolve(answer),
    );
    const answer = await promise;
    // The header names the member, and has fewer than 128 bytes.
    return { keys: answer.subarray(2 + (answer[1] ?? 0)).toString('latin1') };
  } finally {
    connection.client.close();
  }
}
