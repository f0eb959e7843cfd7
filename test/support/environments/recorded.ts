// A real member whose writes go into a history by hand, so that a test decides each time, and a restore of it as the containers of the Pod do.
import { join } from 'node:path';
import { fetchSnapshot } from '../../../src/agent/fetch-snapshot.ts';
import { finishRestore } from '../../../src/agent/restore/finish-restore.ts';
import { Chain } from '../../../src/agent/history/chain.ts';
import type { Content, Entry } from '../../../src/agent/history/entry.ts';
import { encodeRequest } from '../../../src/agent/history/requests.ts';
import { Shelf } from '../../../src/agent/history/shelf.ts';
import { replayHistory } from '../../../src/agent/replay/replay.ts';
import { takeSnapshot } from '../../../src/agent/snapshot/take-snapshot.ts';
import type { Answer, FetchTask } from '../../../src/agent/protocol/task.ts';
import { toHex } from '../../../src/etcd/endpoint.ts';
import { prepareCommand, replayCommand } from '../../../src/etcd/replay.ts';
import { snapshotOpener } from '../../../src/etcd/snapshot.ts';
import { voidedTicket } from '../../../src/etcd/ticket.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import type { Store } from '../../../src/stores/store.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import type { Place, RealGround } from './etcd.ts';
import { base64, gateway } from './gateway.ts';
import { at } from '../builders/histories.ts';
import { MemoryStore } from '../fakes/memory-store.ts';
import { runRestore, runTool, startAlone } from './restores.ts';
import { task } from '../builders/snapshot-task.ts';

const quiet = { progress: () => undefined, stopping: new AbortController().signal, silenceMs: 20_000 };

export async function started(ground: RealGround, place: Place): Promise<void> {
  const answers = () =>
    fetch(`http://${place.host}:2379/health`).then(
      ({ ok }) => ok,
      () => false,
    );
  while (!(await answers())) {
    const words = ground.ended(place);
    if (words !== undefined) throw new Error(words);
    await ground.pass();
  }
}

export class Recorded {
  readonly store = new MemoryStore();
  place: Place;
  /** The clock of the history. */
  second = 0;
  revision = 1n;
  readonly #ground: RealGround;
  readonly #recipients: readonly string[];
  #chain: Chain | undefined;
  #entries: Entry[] = [];
  #stored = 1n;

  constructor(ground: RealGround, name: string, recipients: readonly string[] = []) {
    this.#ground = ground;
    this.#recipients = recipients;
    this.place = ground.place(name);
  }

  async start(): Promise<void> {
    this.#ground.start(this.place, { state: 'new', members: [this.place], token: this.place.name });
    await started(this.#ground, this.place);
    await this.adopt(this.place);
  }

  /** Begins the history of a member that runs already. */
  async adopt(place: Place): Promise<void> {
    const { header } = await this.#ground.etcd.status(place);
    const clusterID = toHex(header.clusterID);
    this.place = place;
    this.revision = header.revision;
    this.#stored = header.revision;
    const shelf = new Shelf(this.store, task.destination, task.cluster);
    this.#chain = new Chain(shelf, this.#recipients, { clusterID, begin: at(0), cause: 'NewCluster' });
    await this.segment();
  }

  /** Adds an entry to the history only, not to etcd. */
  note(content: Content): void {
    if (content.kind === 'Transaction') this.revision += 1n;
    this.#entries.push({ ...content, revision: this.revision, time: at(this.second) });
  }

  notePut(key: string, value: string, lease = 0n): void {
    const requestPut = { key: Buffer.from(key), value: Buffer.from(value), lease };
    this.note({ kind: 'Transaction', request: encodeRequest({ txn: { success: [{ requestPut }] } }) });
  }

  async put(key: string, value = key, lease = 0n): Promise<void> {
    await gateway(this.place, 'kv/put', { key: base64(key), value: base64(value), lease: String(lease) });
    this.notePut(key, value, lease);
  }

  async grant(lease: bigint, ttl: bigint): Promise<void> {
    await gateway(this.place, 'lease/grant', { ID: String(lease), TTL: String(ttl) });
    this.note({ kind: 'Grant', lease, ttl });
  }

  async compact(limit: bigint): Promise<void> {
    await this.#ground.compact(this.place, limit);
    this.note({ kind: 'Compaction', limit });
  }

  /** Adds the member's hash to the history. `error` is added to the true hash. */
  async hash(error = 0): Promise<void> {
    const { hash, revision, compactRevision } = await this.#ground.etcd.hashKV(this.place, this.revision);
    const compacted = compactRevision < 0n ? 0n : compactRevision;
    this.note({ kind: 'Hash', hash: { hash: (hash + error) >>> 0, revision, compactRevision: compacted } });
  }

  /** Stores the entries since the last one. Then ten seconds pass. */
  async segment(): Promise<void> {
    const about = { after: this.#stored, last: this.revision, time: at(this.second) };
    await this.#chain?.add({ ...about, member: 'a', digest: '0'.repeat(16), entries: this.#entries });
    [this.#entries, this.#stored] = [[], this.revision];
    this.second += 10;
  }

  /** Resolves to the name of its manifest. */
  async snapshot(): Promise<string> {
    const { name, host, serverName } = this.place;
    const { etcd } = this.#ground;
    const { clusterID, memberID } = (await etcd.status(this.place)).header;
    const startTime = rfc3339(at(this.second));
    const answer = await takeSnapshot(
      {
        ...task,
        snapshot: { ...task.snapshot, uid: crypto.randomUUID() },
        cluster: { ...task.cluster, id: toHex(clusterID) },
        member: { name, host, serverName, id: toHex(memberID) },
        recipients: this.#recipients,
        startTime,
        earliestTime: startTime,
      },
      { ...quiet, store: this.store, etcd, openSnapshot: snapshotOpener(), now: () => at(this.second), connectMs: 0 },
    );
    if (!answer.ok) throw new Error(answer.message);
    await this.segment();
    return answer.manifestName ?? '';
  }
}

type Without<T, K extends PropertyKey> = T extends unknown ? Omit<T, K> : never;

export interface Asked extends Partial<Omit<FetchTask, 'replay'>> {
  readonly replay?: Without<NonNullable<FetchTask['replay']>, 'copy'>;
  readonly revisionJump?: number;
  readonly identities?: string;
  readonly replacedIndex?: number;
  /** The clock of the node. */
  readonly now?: () => number;
}

/** Resolves when the restored member serves. */
export async function restoreAsPod(
  ground: RealGround,
  minor: Minor,
  store: Store,
  { replay, revisionJump = 0, identities = '', replacedIndex = 0, now, ...asked }: Asked,
): Promise<{ readonly place: Place; readonly answer: Answer }> {
  const place = ground.place(`restored-${crypto.randomUUID().slice(0, 8)}`);
  const { name, host, peerURL } = place;
  const inGround = (prefix: string) => join(ground.folder, `${prefix}${name}`);
  const [folder, copy, dataDir] = [inGround('restore-'), inGround('copy-'), inGround('')];
  const { version } = ground;
  const where = { destination: task.destination, ...((asked.manifest ?? asked.file) ? {} : { cluster: task.cluster }) };
  const fetch = { folder, dataDir, version, quota: 2 ** 31, acceptsAuth: true, ...where, ...asked };
  const tools = { ...quiet, store, identities, host, patienceMs: 60_000 };
  await fetchSnapshot({ ...fetch, kind: 'Fetch', ...(replay && { replay: { ...replay, copy } }) }, tools);
  if (replay !== undefined) {
    await runTool(minor, prepareCommand({ version, folder, copy }), host);
    await using _ = await startAlone(minor, replayCommand({ copy }), host);
    await replayHistory({ ...fetch, kind: 'Replay', copy }, tools);
  }
  await runRestore(minor, { version, name, peerURL, folder, token: name, revisionJump });
  const answer = await finishRestore({ kind: 'Finish', folder, dataDir, copy, auth: 'Keep', replacedIndex }, now);
  ground.start(place, voidedTicket(place, { token: name }));
  await started(ground, place);
  return { place, answer };
}
