// Snapshots of real members: what the agent reads out of the stream is what etcd's own tools find in the file.
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { failureAnswer } from '../../../src/agent/failure.ts';
import { takeSnapshot, type SnapshotTools } from '../../../src/agent/snapshot/take-snapshot.ts';
import type { SnapshotManifest, SnapshotTask } from '../../../src/agent/protocol/task.ts';
import { toHex } from '../../../src/etcd/endpoint.ts';
import { snapshotOpener } from '../../../src/etcd/snapshot.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { realEtcd, type TestEnv, type MemberSite } from '../../support/environments/etcd.ts';
import { MemoryStore } from '../../support/fakes/memory-store.ts';

/** The tests tell one story. */
export function snapshotContract(minor: Minor): void {
  describe(`snapshots, ${minor}`, () => {
    let env: TestEnv;
    let folder: string;
    let all: readonly [MemberSite, MemberSite, MemberSite];
    let store: MemoryStore;

    beforeAll(async () => {
      env = await realEtcd(minor);
      folder = await mkdtemp(join(tmpdir(), 'snapshot-contract-'));
      all = [env.place('a'), env.place('b'), env.place('c')];
      for (const place of all) env.start(place, { state: 'new', members: all, token: 't' });
      for (const place of all) while (!(await succeeds(env.etcd.members(place)))) await env.tick();
      store = new MemoryStore();
    });

    afterAll(async () => {
      await env.close();
      await rm(folder, { recursive: true });
    });

    const taskFor = async (place: MemberSite): Promise<SnapshotTask> => {
      const { clusterID, memberID } = (await env.etcd.status(place)).header;
      return {
        kind: 'Snapshot',
        snapshot: { namespace: 'x', name: 's', uid: crypto.randomUUID() },
        cluster: { namespace: 'x', name: 'etcd', id: toHex(clusterID) },
        member: { name: place.name, host: place.host, serverName: place.serverName, id: toHex(memberID) },
        destination: { type: 'VolumeClaim', volumeClaim: { claimName: 'x' } },
        compression: 'None',
        recipients: [],
        verify: 'None',
        ignoreAlarms: false,
        startTime: '2026-12-18T03:00:00Z',
        earliestTime: '2026-12-18T03:00:00Z',
      };
    };

    const tools = (): SnapshotTools => ({
      store,
      etcd: env.etcd,
      openSnapshot: snapshotOpener(),
      now: Date.now,
      progress: () => undefined,
      stopping: new AbortController().signal,
      connectMs: 0,
      silenceMs: 20_000,
    });

    const take = async (place: MemberSite): Promise<SnapshotManifest> => {
      const answer = await takeSnapshot(await taskFor(place), tools());
      if (!answer.ok || answer.manifest === undefined) throw new Error(JSON.stringify(answer));
      return answer.manifest;
    };

    /** What etcd's own tool of this minor says about the file. */
    const tool = async (...args: readonly string[]): Promise<string> => {
      const build = `etcd-${minor}` as const;
      const program = (await ensureBinaries([build], () => undefined))(build, minor === '3.4' ? 'etcdctl' : 'etcdutl');
      const { stdout } = await promisify(execFile)(program, ['snapshot', ...args], { env: { ETCDCTL_API: '3' } });
      return stdout;
    };

    const save = async ({ object }: SnapshotManifest): Promise<string> => {
      const path = join(folder, 'snapshot.db');
      await writeFile(path, store.objects.get(object.name) ?? '');
      return path;
    };

    test('a snapshot has the revision and the hash of the member, and can be restored', async () => {
      for (const key of ['apple', 'pear', 'plum', 'fig']) await env.write(all[0], key);
      const { revision } = (await env.etcd.status(all[0])).header;
      await env.compact(all[0], revision - 1n);
      const manifest = await take(all[1]);
      expect(manifest).toMatchObject({ revision: String(revision), compactRevision: String(revision - 1n) });
      expect(manifest).toMatchObject({ etcdVersion: env.version, contains: [] });
      const { hash, compactRevision } = await env.etcd.hashKV(all[2], BigInt(manifest.hashKV?.revision ?? 0));
      expect(manifest.hashKV).toMatchObject({ hash, compactRevision: String(compactRevision) });
      const path = await save(manifest);
      expect(JSON.parse(await tool('status', path, '-w', 'json'))).toMatchObject({ revision: Number(revision) });
      await tool('restore', path, '--data-dir', join(folder, 'restored'));
    });

    test('under writes and compactions, a snapshot has all that was acknowledged before', async () => {
      const done = new AbortController();
      const writer = async (name: string) => {
        for (let n = 0; !done.signal.aborted; n += 1) {
          await env.write(all[0], `${name}-${n % 50}`);
          const { revision } = (await env.etcd.status(all[0])).header;
          if (n % 100 === 99) await succeeds(env.compact(all[0], revision - 20n));
        }
      };
      const writers = Array.from({ length: 8 }, (_, n) => writer(`w${n}`));
      for (const place of [...all, ...all]) {
        const acknowledged = (await env.etcd.status(all[0])).header.revision;
        const manifest = await take(place);
        expect(BigInt(manifest.revision)).toBeGreaterThanOrEqual(acknowledged);
        const found = JSON.parse(await tool('status', await save(manifest), '-w', 'json'));
        expect(found).toMatchObject({ revision: Number(manifest.revision), totalSize: manifest.database.size });
      }
      done.abort();
      await Promise.all(writers);
    });

    test('another member than the expected one gives no snapshot', async () => {
      const task = await taskFor(all[0]);
      const { member } = await taskFor(all[1]);
      const answer = takeSnapshot({ ...task, member: { ...task.member, id: member.id } }, tools());
      await expect(answer.catch(failureAnswer)).resolves.toMatchObject({ reason: 'MemberChanged' });
    });

    test('etcd waits while the store is slow, so the memory of the agent stays small', async () => {
      for (let n = 0; n < 24; n += 1) await put(all[0], `large-${n}`, 1024 * 1024);
      const before = process.memoryUsage().arrayBuffers;
      const stream = await snapshotOpener()(all[2]);
      for (let n = 0; n < 10; n += 1) await env.tick();
      expect(process.memoryUsage().arrayBuffers - before).toBeLessThan(8 * 1024 * 1024);
      stream.cancel();
    });

    test('nothing is stored when the member ends in the middle', async () => {
      store = new MemoryStore();
      const task = await taskFor(all[2]);
      const write = store.write.bind(store);
      store.write = (name, body) =>
        write(name, Symbol.asyncIterator in body ? stopping(body, () => env.stop(all[2])) : body);
      const answer = await takeSnapshot(task, tools()).catch(failureAnswer);
      expect(answer).toMatchObject({ ok: false, reason: 'SnapshotInterrupted' });
      expect(store.objects.size).toBe(0);
    });

    test('a member without quorum gives no snapshot: it possibly lacks acknowledged writes', async () => {
      await env.stop(all[1]);
      await expect(snapshotOpener()(all[0])).rejects.toMatchObject({ name: 'EtcdError' });
    });
  });
}

async function* stopping(body: AsyncIterable<Uint8Array>, stop: () => Promise<void>): AsyncGenerator<Uint8Array> {
  let isStopped = false;
  for await (const piece of body) {
    yield piece;
    if (!isStopped) await stop();
    isStopped = true;
  }
}

async function put({ host }: MemberSite, key: string, size: number): Promise<void> {
  const body = { key: Buffer.from(key).toString('base64'), value: Buffer.alloc(size).toString('base64') };
  const answer = await fetch(`http://${host}:2379/v3/kv/put`, { method: 'POST', body: JSON.stringify(body) });
  if (!answer.ok) throw new Error(await answer.text());
}

const succeeds = (call: Promise<unknown>): Promise<boolean> =>
  call.then(
    () => true,
    () => false,
  );
