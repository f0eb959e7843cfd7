/**
 * With the flags of docs/sidecars.md, etcd rotates its log and deletes old files.
 *
 * @level full
 * @builds etcd-*
 */
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { minorNames } from '../../../src/etcd/versions.ts';
import { sidecarExample } from '../../support/documents/sidecar.ts';
import { until } from '../../support/e2e/wait.ts';
import { realEtcd } from '../../support/environments/etcd.ts';
import { startStandaloneEtcd } from '../../support/environments/restores.ts';

test.each(minorNames.filter((minor) => minor !== '3.4'))(
  'etcd %s keeps the current log and two old ones',
  async (minor) => {
    const env = await realEtcd(minor);
    await using started = new AsyncDisposableStack();
    started.defer(() => env.close());
    const logs = join(env.folder, 'logs');
    await mkdir(logs);
    const old = [1, 2, 3].map((day) => `etcd-2020-01-0${day}T00-00-00.000.log`);
    for (const name of old) await writeFile(join(logs, name), 'old');
    await writeFile(join(logs, 'etcd.log'), Buffer.alloc(10 * 2 ** 20));

    const { host } = env.place('a');
    const flags = Object.entries({
      ...sidecarExample().etcd?.extraArgs,
      'data-dir': join(env.folder, 'data'),
      'listen-client-urls': `http://${host}:2379`,
      'advertise-client-urls': `http://${host}:2379`,
      'listen-peer-urls': `http://${host}:2380`,
    });
    const args = flags.map(([flag, value]) => `--${flag}=${value.replace(',/logs', `,${logs}`)}`);
    started.use(await startStandaloneEtcd(minor, { args, variables: {} }, host));

    const look = async () => {
      const files = (await readdir(logs)).sort();
      return files.length === 3 ? { is: files } : { seen: files.join() };
    };
    expect(await until('three files', look, 60)).toEqual([old[2], expect.stringMatching(/^etcd-/), 'etcd.log']);
  },
  300_000,
);
