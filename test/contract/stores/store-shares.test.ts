/**
 * Volumes that are no disk of the agent alone: shares that lack system calls, and shares of other users. The kernel
 * gives the errors.
 *
 * @level extended
 * @needs root, go
 */
import { execFile } from 'node:child_process';
import { chmod, chown, mkdir, mkdtemp, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { constants, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { VolumeStep, UnixUser, VolumeScript } from '../../support/environments/volume-user.ts';

const run = promisify(execFile);
const supportFile = (name: string): string => fileURLToPath(new URL(`../../support/${name}`, import.meta.url));

const calls =
  process.arch === 'x64'
    ? { link: [86, 265], rename: [82, 264, 316], fsync: [74], chmod: [90, 91, 268, 452], chown: [92, 93, 260] }
    : { link: [37], rename: [38, 276], fsync: [82], chmod: [52, 53, 452], chown: [54, 55] };

type Refused = Partial<Record<keyof typeof calls, keyof typeof constants.errno>>;

let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'store-shares-'));
  await chmod(folder, 0o755);
  const env = { ...process.env, CGO_ENABLED: '0', GOFLAGS: '', GOWORK: 'off' };
  await run('go', ['build', '-o', folder, supportFile('refuse-calls.go')], { env });
});

afterAll(() => rm(folder, { recursive: true, force: true }));

async function newVolume(mode = 0o755, group?: number): Promise<string> {
  const volume = await mkdtemp(join(folder, 'volume-'));
  if (group !== undefined) await chown(volume, 0, group);
  await chmod(volume, mode);
  return volume;
}

async function results(visit: VolumeScript, refused: Refused = {}): Promise<readonly unknown[]> {
  const refusals = Object.entries(calls).flatMap(([call, numbers]) => {
    const errno = Object.entries(refused).find(([name]) => name === call)?.[1];
    return errno === undefined ? [] : numbers.map((number) => `${number}=${constants.errno[errno]}`);
  });
  const command = [process.execPath, supportFile('environments/volume-user.ts'), JSON.stringify(visit)];
  const { stdout } = await run(join(folder, 'refuse-calls'), [...refusals, '--', ...command]);
  return stdout.split('\n').flatMap((line) => (line === '' ? [] : [JSON.parse(line)]));
}

const failed = (code: string) => expect.objectContaining({ code });
const withoutOwners = { chmod: 'EPERM', chown: 'EPERM' } as const;

describe.each<[string, Refused]>([
  ['SMB', { link: 'ENOTSUP', ...withoutOwners }],
  ['vfat', { link: 'EPERM', ...withoutOwners }],
  ['FUSE without links', { link: 'ENOSYS', chmod: 'ENOSYS', chown: 'ENOSYS' }],
  ['one name for each file', { link: 'EMLINK' }],
  ['links that end in a fault', { link: 'EIO' }],
  ['no fsync', { fsync: 'EINVAL' }],
  ['neither links nor renames', { link: 'EPERM', rename: 'ENOSYS', ...withoutOwners }],
])('a share: %s', (_, refused) => {
  test('keeps whole objects, and replaces none', async () => {
    const volume = await newVolume();
    const steps: VolumeStep[] = [
      ['write', 'prod/etcd/kept', 'first'],
      ['write', 'prod/etcd/kept', 'second'],
      ['writeAndFail', 'prod/etcd/failed'],
      ['write', 'prod/etcd/deleted', 'text'],
      ['delete', 'prod/etcd/deleted'],
      ['read', 'prod/etcd/kept'],
    ];
    const expected = ['done', failed('Exists'), { message: 'made to fail' }, 'done', 'done', 'first'];
    expect(await results({ volume, steps }, refused)).toEqual(expected);
    expect(await readdir(join(volume, 'prod/etcd'))).toEqual(['kept']);
  });
});

test('the half file of a killed agent is not listed on a share without links and renames, and cleaned', async () => {
  const volume = await newVolume();
  const refused = { link: 'EPERM', rename: 'ENOSYS' } as const;
  await results({ volume, steps: [['writeAndDie', 'etcd/half']] }, refused);
  expect(await readdir(join(volume, 'etcd'))).toHaveLength(1);
  const steps: VolumeStep[] = [
    ['list', 'etcd/'],
    ['clean', 'etcd/'],
  ];
  expect(await results({ volume, steps }, refused)).toEqual([[], 'done']);
  // The folder goes with its last file.
  expect(await readdir(volume)).toEqual([]);
});

test.each<[Refused, string]>([
  [{ fsync: 'EIO' }, 'Unreachable'],
  [{ fsync: 'ENOSPC' }, 'Refused'],
  [{ fsync: 'EFBIG' }, 'Refused'],
  [{ fsync: 'EACCES' }, 'Refused'],
  [{ fsync: 'EPERM' }, 'Refused'],
  [{ link: 'EIO', rename: 'EIO' }, 'Unreachable'],
])('a write with the fault %j leaves nothing, and is %s', async (refused, code) => {
  const volume = await newVolume();
  expect(await results({ volume, steps: [['write', 'db', 'text']] }, refused)).toEqual([failed(code)]);
  expect(await readdir(volume)).toEqual([]);
});

test.each([
  ['EDQUOT', 'Refused'],
  ['ESTALE', 'Unreachable'],
] as const)('%s, for which Node has no name, is named, and is %s', async (fsync, code) => {
  const found = await results({ volume: await newVolume(), steps: [['write', 'db', 'text']] }, { fsync });
  expect(found).toEqual([{ code, message: expect.stringContaining(fsync) }]);
});

// Only root can become another user.
describe('a share of other users', () => {
  const agent: UnixUser = { uid: 65532, gid: 65532 };
  const write: VolumeStep = ['write', 'prod/etcd/db', 'text'];

  test.each<[string, number, number[]]>([
    ['a group, as fsGroup makes it', 0o2770, [5000]],
    ['a group, without the bit setgid', 0o770, [5000]],
  ])('if it is for %s, a later agent with another user reads, writes and deletes', async (_, mode, groups) => {
    const volume = await newVolume(mode, 5000);
    await results({ volume, user: { uid: 1000, gid: 1000, groups }, steps: [write] });
    const steps: VolumeStep[] = [
      ['read', 'prod/etcd/db'],
      ['write', 'prod/etcd/next', 'text'],
      ['delete', 'prod/etcd/db'],
      ['list', 'prod/'],
    ];
    const expected = ['text', 'done', 'done', ['prod/etcd/next']];
    expect(await results({ volume, user: { ...agent, groups }, steps })).toEqual(expected);
  });

  test('users outside of the group can read no snapshot, also on a volume that is open to all', async () => {
    const volume = await newVolume(0o777, agent.gid);
    await results({ volume, user: agent, steps: [write] });
    const modes = await Promise.all(
      ['prod', 'prod/etcd/db'].map(async (name) => (await stat(join(volume, name))).mode),
    );
    expect(modes.map((mode) => mode & 0o007)).toEqual([0, 0]);
  });

  test('one folder of a share is enough, whatever else the agent is not allowed to read', async () => {
    const volume = await newVolume(0o711);
    await mkdir(join(volume, 'prod/lost+found'), { recursive: true, mode: 0o700 });
    await mkdir(join(volume, 'prod/.snapshot'));
    await writeFile(join(volume, 'prod/.snapshot/db'), 'an old copy');
    await chown(join(volume, 'prod'), agent.uid, agent.gid);
    const steps: VolumeStep[] = [write, ['list', 'prod/'], ['clean', 'prod/']];
    expect(await results({ volume, user: agent, steps })).toEqual(['done', ['prod/etcd/db'], 'done']);
  });

  test('a refusal names the user of the agent, the owner and the field', async () => {
    const volume = await newVolume(0o755, 5000);
    await mkdir(join(volume, 'closed'), 0o700);
    await writeFile(join(volume, 'db'), 'text', { mode: 0o600 });
    const steps: VolumeStep[] = [write, ['list', 'closed/etcd/'], ['read', 'db'], ['delete', 'db']];
    const naming = (owner: string, mode: string, advice = 'pod\\.securityContext') => ({
      code: 'Refused',
      message: expect.stringMatching(new RegExp(`65532.*65532.* ${owner} .* ${mode}\\b.*${advice}`)),
    });
    expect(await results({ volume, user: agent, steps })).toEqual([
      naming('0:5000', '755'),
      naming('0:0', '700'),
      naming('0:0', '600', 'Change its owner or mode'),
      naming('0:5000', '755'),
    ]);
  });
});

test.each(['ENOSPC', 'EDQUOT'] as const)('%s names the PVC, and the remedy', async (fsync) => {
  const found = await results({ volume: await newVolume(), steps: [['write', 'db', 'text']] }, { fsync });
  expect(found).toEqual([{ code: 'Refused', message: expect.stringContaining('Expand the PVC backups, or lower') }]);
});
