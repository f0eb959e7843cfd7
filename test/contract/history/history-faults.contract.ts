// The recorder loses members, its process and its store. It goes on where it stopped, or says that it cannot.
import { cp, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { defaultRecorderIntervals } from '../../../src/agent/history/record/recorder.ts';
import { dataObjectName } from '../../../src/agent/protocol/names.ts';
import { StoreError } from '../../../src/errors.ts';
import { toHex } from '../../../src/etcd/endpoint.ts';
import { restorePaths } from '../../../src/etcd/restore.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import type { Store } from '../../../src/stores/store.ts';
import type { MemberSite } from '../../support/environments/etcd.ts';
import { base64, gateway } from '../../support/environments/gateway.ts';
import { Recording } from '../../support/environments/recording.ts';
import { runRestore } from '../../support/environments/restores.ts';
import { expectExact } from './history-exact.contract.ts';

/** Writes at each member in turn, until it is disposed of. */
function writing(recording: Recording): AsyncDisposable {
  const ending = new AbortController();
  const write = async (at: MemberSite) => {
    for (let n = 0; !ending.signal.aborted; n += 1) {
      await recording.put(`${at.name}/${n % 50}`, String(n), {}, at).catch(() => recording.env.tick());
    }
  };
  const all = Promise.all(recording.members.map(write));
  return {
    [Symbol.asyncDispose]: async () => {
      ending.abort();
      await all;
    },
  };
}

export const writingBy = (real: Store, write: Store['write']): Store => ({
  write,
  read: (name) => real.read(name),
  list: (prefix) => real.list(prefix),
  delete: (name) => real.delete(name),
  clean: (prefix) => real.clean(prefix),
});

export const causes = ({ state }: Recording) => state?.interruptions.map(({ cause }) => cause);

export const followed = async (recording: Recording) =>
  (await recording.recoveryWindows()).at(-1)?.runs.at(-1)?.end.member;

export async function placeOf(recording: Recording, id: string | undefined): Promise<MemberSite> {
  const members = await recording.env.etcd.members(recording.first);
  const name = members.find((member) => toHex(member.id) === id)?.name;
  return recording.members.find((place) => place.name === name) ?? recording.first;
}

async function restart(recording: Recording, place: MemberSite, meanwhile?: () => Promise<unknown>): Promise<void> {
  await recording.env.stop(place);
  await meanwhile?.();
  recording.startMember(place);
  await recording.until(() => recording.env.etcd.members(place));
}

export function faultsContract(minor: Minor): void {
  describe(`the recorder, ${minor}`, () => {
    test('has each revision once after two kills of a single member under load', async () => {
      await using recording = await Recording.startWithBase(minor);
      {
        await using _ = writing(recording);
        for (const _ of [1, 2]) await recording.waitUntilStored().then(() => restart(recording, recording.first));
        await recording.waitUntilStored();
      }
      await expectExact(recording);
      expect(causes(recording)).toEqual([]);
    });

    test('goes to the next member when its member is killed or hangs, and when the leader does', async () => {
      await using recording = await Recording.startWithBase(minor, 3);
      const { env } = recording;
      {
        await using _ = writing(recording);
        await restart(recording, await placeOf(recording, await followed(recording)), () =>
          recording.waitUntilStored(),
        );
        const leader = async () => toHex((await env.etcd.status(recording.first)).leader);
        for (const _ of [1, 2])
          await restart(recording, await placeOf(recording, await leader()), () => recording.waitUntilStored());
        for (const who of [() => followed(recording), leader]) {
          await recording.waitUntilStored();
          const hanging = await placeOf(recording, await who());
          await env.freeze(hanging);
          await recording.waitUntilStored().finally(() => env.thaw(hanging));
        }
      }
      await recording.until(() => recording.put('last'));
      await expectExact(recording);
      expect(causes(recording)).toEqual([]);
    });

    test('says that its member is cut off from the others, and claims no later moment', async () => {
      await using recording = await Recording.startWithBase(minor, 3);
      const [, ...others] = recording.members;
      for (const place of others) await recording.env.stop(place);
      const time = Date.now();
      await recording.until(() => recording.state?.trouble?.reason === 'SourceUnreachable');
      expect(Date.parse(recording.state?.completeTime ?? '')).toBeLessThanOrEqual(time);
      for (const place of others) recording.startMember(place);
      await recording.until(() => recording.put('back'));
      await expectExact(recording);
      expect(recording.state?.trouble).toBeUndefined();
    });

    test('begins a new part after a compaction behind its back', async () => {
      await using recording = await Recording.startWithBase(minor);
      await recording.stop();
      await recording.put('lost');
      await recording.env.compact(recording.first, await recording.put('lost'));
      recording.record();
      await recording.until(() => causes(recording)?.length === 1);
      expect(recording.state?.interruptions).toEqual([{ from: recording.state?.until, cause: 'Compacted' }]);
      await recording.takeBase();
      await recording.put('later');
      await expectExact(recording);
    });

    test.each([
      ['a put', ['put']],
      ['a delete', ['delete']],
      ['both', ['put', 'delete']],
    ])('goes on if etcd has compacted its last transaction: %s', async (_, kinds) => {
      await using recording = await Recording.startWithBase(minor);
      await recording.put('delete');
      const success = kinds.map((kind) => ({
        [kind === 'put' ? 'request_put' : 'request_delete_range']: { key: base64(kind) },
      }));
      const { header } = await gateway(recording.first, 'kv/txn', { success });
      await recording.stop();
      await recording.env.compact(recording.first, BigInt(header.revision));
      recording.record();
      await recording.waitUntilStored();
      await recording.put('later');
      await expectExact(recording);
      expect(causes(recording)).toEqual([]);
    });

    test.each([
      ['a lower revision', 0],
      ['the same revision and another value', 2],
      ['a higher revision', 4],
    ])('never continues a history on a volume that went back in time: %s', async (_, writes) => {
      await using recording = await Recording.startWithBase(minor);
      const data = join(recording.env.folder, 'a');
      const old = join(recording.env.folder, 'old');
      await restart(recording, recording.first, () => cp(data, old, { recursive: true }));
      for (const _ of [1, 2]) await recording.put('key', 'first');
      await recording.waitUntilStored();
      await recording.stop();
      await restart(recording, recording.first, () =>
        rm(data, { recursive: true }).then(() => cp(old, data, { recursive: true })),
      );
      for (let n = 0; n < writes; n += 1) await recording.put('key', 'other');
      recording.record();
      await recording.waitUntilStored();
      expect(causes(recording)).toEqual(['Diverged']);
    });

    test('begins a new part where a member leaves out a revision', async () => {
      await using recording = await Recording.startWithBase(minor);
      await recording.stop();
      await recording.put('before');
      const revision = Number(await recording.put('skipped'));
      await recording.put('after');
      await recording.env.quit(recording.first);
      // Key, create_revision and mod_revision in the database. The event then belongs to the transaction before.
      const stored = (mod: number) => `skipped\x10${String.fromCodePoint(revision, 0x18, mod)}`;
      const path = join(recording.env.folder, 'a/member/snap/db');
      await writeFile(
        path,
        (await readFile(path, 'latin1')).replaceAll(stored(revision), stored(revision - 1)),
        'latin1',
      );
      await recording.startMembers();
      recording.record();
      await recording.waitUntilStored();
      expect(causes(recording)).toEqual(['RevisionSkipped']);
      await expect(recording.entries({ target: 'Revision', revision: BigInt(revision) })).rejects.toThrow('Outside');
      await recording.takeBase();
      await recording.put('later');
      await expectExact(recording);
    });

    test('does not wait for its next revision at a cluster that was restored from a snapshot', async () => {
      await using recording = await Recording.startWithBase(minor);
      const { env, first } = recording;
      const last = await recording.put('after the snapshot');
      await recording.waitUntilStored();
      const { base } = await recording.entries();
      const folder = join(env.folder, 'restoring');
      await mkdir(folder);
      await writeFile(
        restorePaths(folder).snapshot,
        recording.store.read(dataObjectName(base.manifestName, base.manifest)),
      );
      await runRestore(minor, { ...first, version: env.version, token: 'restored', folder, revisionJump: 0 });
      const data = join(env.folder, first.name);
      await restart(recording, first, () =>
        rm(data, { recursive: true }).then(() => rename(restorePaths(folder).data, data)),
      );
      await recording.until(() => recording.state?.trouble?.reason === 'SourceRefused');
      while ((await recording.put('of the restored cluster')) <= last) continue;
      await recording.stop();
      expect((await recording.recoveryWindows()).map((range) => range.last)).toEqual([last]);
    });

    test('follows no other cluster', async () => {
      await using recording = await Recording.open(minor);
      await recording.startMembers();
      recording.record({ cluster: { ...recording.task.cluster, id: 'beef' } });
      await recording.until(() => recording.state?.trouble?.reason === 'SourceRefused');
      expect(await recording.store.list('')).toEqual([]);
    });

    test('stops reading while its store is away and its memory is full, and loses nothing', async () => {
      await using recording = await Recording.startWithBase(minor);
      await recording.stop();
      const real = recording.store;
      const sizes = [] as number[];
      let isAway = true;
      const store = writingBy(real, (name, body, size = 0) =>
        isAway ? Promise.reject(new StoreError('Unreachable', 'away')) : (sizes.push(size), real.write(name, body)),
      );
      const time = Date.now();
      recording.record({}, { store, waitingBytes: 1 });
      await recording.until(() => recording.state?.trouble?.reason === 'StoreUnreachable');
      await recording.until(async () => (await recording.put('waits')) > 0n && Date.now() > time + 7_000);
      expect(Date.parse(recording.state?.completeTime ?? '')).toBeLessThan(time + 1_000);
      isAway = false;
      await expectExact(recording);
      expect(sizes.length).toBeLessThan(20);
      expect(recording.state).toMatchObject({ interruptions: [], late: [expect.anything()] });
    });

    test('takes only a few answers of its watch ahead while its memory is full', async () => {
      await using recording = await Recording.startWithBase(minor);
      await recording.stop();
      const real = recording.store;
      const back = Promise.withResolvers<void>();
      const store = writingBy(real, (name, body) => back.promise.then(() => real.write(name, body)));
      recording.record({}, { store, waitingBytes: 1 });
      await recording.until(() => recording.state !== undefined);
      for (let n = 0; n < 30; n += 1) await recording.put('large', 'x'.repeat(1e6));
      const page = await (await fetch(`http://${recording.first.host}:2379/metrics`)).text();
      back.resolve();
      await expectExact(recording);
      expect(Number(/^etcd_network_client_grpc_sent_bytes_total (\S+)/m.exec(page)?.[1])).toBeLessThan(12e6);
    });

    test('gives a slow store larger segments, and not more of them', async () => {
      await using recording = await Recording.startWithBase(minor);
      await recording.stop();
      const real = recording.store;
      const slow = Promise.withResolvers<void>();
      const before = (await real.list('')).length;
      const store = writingBy(real, (name, body) => slow.promise.then(() => real.write(name, body)));
      recording.record({ intervalMs: 10 }, { store });
      for (let n = 0; n < 20; n += 1) await recording.put('slow').then(() => recording.env.tick());
      slow.resolve();
      await recording.waitUntilStored();
      expect((await real.list('')).length - before).toBeLessThan(10);
    });

    test('leaves a member with other data, and gives up what that member has sent', async () => {
      await using recording = await Recording.startWithBase(minor, 3);
      const equalRevision = String(await recording.put('equal'));
      await recording.waitUntilStored();
      await recording.put('doubtful');
      await recording.stop();
      const id = (await followed(recording)) ?? '';
      recording.record({ divergent: [{ id, name: 'a', equalRevision }] });
      await recording.takeBase(recording.members.at(-1));
      expect(causes(recording)).toEqual(['MemberDiverged']);
      expect(await followed(recording)).not.toBe(id);
      await expect(recording.entries({ target: 'Revision', revision: BigInt(equalRevision) })).resolves.toBeDefined();
    });

    test('stores hashes that the source confirms', async () => {
      const pace = { ...defaultRecorderIntervals, lookMs: 50, lineMs: 50, againMs: 50, firstHashMs: 0, hashMs: 200 };
      await using recording = await Recording.startWithBase(minor, 3, { pace });
      await recording.put('hashed');
      await recording.env.compact(recording.first, (await recording.put('hashed')) - 1n);
      const hash = await recording.env.etcd.hashKV(recording.first, 0n);
      await recording.until(async () =>
        expect((await recording.entries()).entries).toContainEqual(expect.objectContaining({ kind: 'Hash', hash })),
      );
    });
  });
}
