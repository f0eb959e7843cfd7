// The copy of an old member: all entries of its log count as committed, and the old volume stays as it was.
import { cp, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { cloneMemberData, readLastLogEntry } from '../../../../src/agent/restore/clone-member.ts';
import { finishRestore } from '../../../../src/agent/restore/finish-restore.ts';
import { readWal } from '../../../../src/agent/formats/raft-log.ts';
import type { CloneMemberTask } from '../../../../src/agent/protocol/task.ts';
import { databaseFile } from '../../../support/builders/databases.ts';
import { entryRecord, hardStateRecord, walFile } from '../../../support/builders/wal.ts';

const lastEntry = { term: 2, index: 8 };
const log = 'member/wal/0000000000000000-0000000000000000.wal';

let volume: string;
let task: CloneMemberTask;

beforeEach(async () => {
  volume = await mkdtemp(join(tmpdir(), 'copy-'));
  const from = join(volume, 'old');
  task = {
    kind: 'Copy',
    from,
    folder: join(volume, 'restore'),
    copy: join(volume, 'copy'),
    dataDir: join(volume, 'data'),
  };
  await mkdir(join(from, 'member/wal'), { recursive: true });
  await mkdir(join(from, 'member/snap'));
  await writeFile(join(from, 'member/snap/db'), 'database');
  await writeFile(join(from, log), walFile([entryRecord(2, 7), hardStateRecord(2, 5, 7), entryRecord(2, 8)]).bytes);
});
afterEach(() => rm(volume, { recursive: true }));

test('has the database and the log, and nothing in it is left out', async () => {
  const before = await readFile(join(task.from, log));
  expect(await cloneMemberData(task)).toEqual({ ok: true, lastEntry });
  expect(await readFile(join(task.copy, 'member/snap/db'), 'utf8')).toBe('database');
  expect((await readWal(join(task.copy, 'member/wal'))).state).toEqual({ 1: 2n, 2: 5n, 3: 9n });
  expect(await readFile(join(task.from, log))).toEqual(before);
  expect(await readLastLogEntry({ kind: 'ReadLog', from: task.from })).toEqual({ ok: true, lastEntry });
});

test('begins again, whatever an earlier attempt has left', async () => {
  await cloneMemberData(task);
  await writeFile(join(task.copy, log), 'cut short');
  await writeFile(join(task.folder, 'snapshot.db'), 'cut short');
  expect(await cloneMemberData(task)).toEqual({ ok: true, lastEntry });
  expect(await readdir(task.folder)).toEqual(['manifest.json']);
});

test('is deleted when the member has its data, and is never made again', async () => {
  await cloneMemberData(task);
  await writeFile(join(task.folder, 'snapshot.db'), databaseFile('3.6'));
  // What etcd's own tool makes of the snapshot.
  await cp(task.from, join(task.folder, 'data'), { recursive: true });
  await writeFile(join(task.folder, 'data/member/snap/db'), databaseFile('3.6'));
  const { folder, dataDir, copy } = task;
  const done = { ok: true, isRestored: true, lastEntry };
  expect(await finishRestore({ kind: 'Finish', folder, dataDir, copy, auth: 'Keep' })).toEqual(done);
  expect((await readdir(volume)).toSorted()).toEqual(['data', 'old', 'restore']);
  expect(await cloneMemberData(task)).toEqual(done);
});
