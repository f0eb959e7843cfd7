/**
 * What each real etcd says about damaged files, and that a cluster continues with the database file of a damaged WAL.
 *
 * @level full
 * @builds etcd-*
 */
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { fetchSnapshot } from '../../../src/agent/fetch-snapshot.ts';
import { readLastLogEntry } from '../../../src/agent/restore/clone-member.ts';
import { finishRestore } from '../../../src/agent/restore/finish-restore.ts';
import { endCauseOf, panicExcerptOf } from '../../../src/controllers/cluster/observed/crash-log.ts';
import { toVoidedTicket } from '../../../src/etcd/ticket.ts';
import { minorNames } from '../../../src/etcd/versions.ts';
import { openStore } from '../../../src/stores/open.ts';
import { realEtcd, type MemberSite, type RealTestEnv } from '../../support/environments/etcd.ts';
import { runRestore } from '../../support/environments/restores.ts';
import {
  damageWALRecord,
  damageWALRecordType,
  emptyWAL,
  truncateDatabase,
  zeroDatabasePages,
} from '../../support/file-damage.ts';

const keys = 300;
const damageWAL = (dataDir: string) => damageWALRecord(dataDir, 'the value of key-250');

describe.each(minorNames)('etcd %s', (minor) => {
  let env: RealTestEnv;
  let member: MemberSite;
  const dataDir = () => join(env.folder, member.name);

  async function until(isSo: () => Promise<unknown>): Promise<void> {
    while ((await isSo().catch(() => false)) === false) await env.tick();
  }

  beforeAll(async () => {
    env = await realEtcd(minor);
    member = env.place('member');
    env.start(member, { state: 'new', members: [member], token: 't' }, { snapshotCount: 200 });
    for (let n = 0; n < keys; n += 1) await until(() => env.write(member, `key-${n}`));
    await env.quit(member);
    await cp(dataDir(), join(env.folder, 'intact'), { recursive: true });
  });
  afterAll(() => env.close());

  async function damageCopy(damage: (folder: string) => Promise<void>): Promise<void> {
    await rm(dataDir(), { recursive: true });
    await cp(join(env.folder, 'intact'), dataDir(), { recursive: true });
    await damage(dataDir());
  }

  test.each<[string, string, (folder: string) => Promise<void>]>([
    ['a wrong record', 'WALDamaged', damageWAL],
    ['a record of an unknown type', 'WALDamaged', (folder) => damageWALRecordType(folder, 'the value of key-250')],
    ['an empty WAL', 'WALDamaged', emptyWAL],
    ['pages of zeros', 'DatabaseDamaged', zeroDatabasePages],
    ['a lost start of the file', 'DatabaseDamaged', (folder) => zeroDatabasePages(folder, 0, 2)],
    ['a truncated file', 'DatabaseDamaged', (folder) => truncateDatabase(folder, 4)],
    ['an empty file', 'DatabaseDamaged', (folder) => truncateDatabase(folder, 0)],
  ])('ends on %s with %s, at each start', async (_, cause, damage) => {
    await damageCopy(damage);
    for (let start = 0; start < 2; start += 1) {
      env.start(member, toVoidedTicket(member, { token: 't' }));
      await until(async () => env.exitMessage(member) !== undefined);
      expect(endCauseOf(panicExcerptOf(env.logTail(member)))).toBe(cause);
    }
  });

  test('continues with the database file of a damaged WAL', async () => {
    await damageCopy(damageWAL);
    const read = { kind: 'ReadLog', from: dataDir() } as const;
    await expect(readLastLogEntry(read)).rejects.toMatchObject({ reason: 'DataDamaged' });
    const intact = await readLastLogEntry({ ...read, from: join(env.folder, 'intact') });
    const { term, index } = Object(intact).lastEntry;
    const lastEntry = { term: minor === '3.4' ? 0 : term, index };
    expect(await readLastLogEntry({ ...read, isDatabaseOnly: true })).toEqual({ ok: true, lastEntry });

    const next = env.place('next');
    const { version } = env;
    const volume = { folder: join(env.folder, 'restore'), dataDir: join(env.folder, next.name) };
    const source = { destination: { type: 'VolumeClaim' }, file: 'member/snap/db' } as const;
    const task = { kind: 'Fetch', ...source, ...volume, version, quota: Infinity, acceptsAuth: true } as const;
    const store = await openStore(source.destination, { volume: dataDir(), credentials: '', ca: '' });
    await fetchSnapshot(task, {
      store,
      identities: '',
      progress: () => undefined,
      stopping: new AbortController().signal,
    });
    await runRestore(minor, { ...next, version, folder: volume.folder, token: 'new', revisionJump: 1_000 });
    await finishRestore({ kind: 'Finish', ...volume, auth: 'Keep' });
    env.start(next, toVoidedTicket(next, { token: 'new' }));
    await until(() => env.write(next, 'later'));
    const body = JSON.stringify({ key: btoa('key-'), range_end: btoa('key.'), count_only: true });
    const answer = await fetch(`http://${next.host}:2379/v3/kv/range`, { method: 'POST', body });
    expect(await answer.json()).toMatchObject({ count: String(keys) });
  });

  test('has no last entry in a damaged database', async () => {
    await damageCopy(zeroDatabasePages);
    const read = readLastLogEntry({ kind: 'ReadLog', from: dataDir(), isDatabaseOnly: true });
    await expect(read).rejects.toMatchObject({ reason: 'DataDamaged' });
  });
});
