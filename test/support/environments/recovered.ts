// A recovery from the data directory of an old member, as the containers of the restore Pod do it.
import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { expect } from '@jest/globals';
import { cloneMemberData, saveCloneSnapshot } from '../../../src/agent/restore/clone-member.ts';
import { finishRestore } from '../../../src/agent/restore/finish-restore.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import type { MemberSite, RealTestEnv } from './etcd.ts';
import { runRestore, startForceNewCluster } from './restores.ts';

/**
 * Rebuilds a member from an old member's data directory, as the restore Pod does. Resolves to the new member, not
 * started, with the cluster token `new`.
 */
export async function recoverAsPod(env: RealTestEnv, minor: Minor, from: string, attempts = 1): Promise<MemberSite> {
  const place = env.place(`new-${basename(from)}`);
  const { name, peerURL, host } = place;
  const folder = join(env.folder, `restore-${name}`);
  const copy = join(env.folder, `copy-${name}`);
  const volume = { folder, dataDir: join(env.folder, name) };
  const tools = { stopping: new AbortController().signal, patienceMs: 60_000, silenceMs: 20_000, host };
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    const { lastEntry } = Object(await cloneMemberData({ kind: 'Copy', ...volume, copy, from }));
    expect(lastEntry).toEqual({ term: expect.any(Number), index: expect.any(Number) });
    await using _ = await startForceNewCluster(minor, { name, copy, host });
    await saveCloneSnapshot({ kind: 'Save', ...volume, copy }, { ...tools, progress: () => undefined });
  }
  await runRestore(minor, { version: env.version, name, peerURL, folder, token: 'new', revisionJump: 1_000 });
  const done = await finishRestore({ kind: 'Finish', ...volume, copy, auth: 'Keep', revisionFromClock: true });
  expect(done).toMatchObject({ ok: true, isRestored: true });
  expect(await readdir(env.folder)).not.toContain(basename(copy));
  return place;
}
