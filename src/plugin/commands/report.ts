// Everything that a bug report needs, in one file.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { EtcdCluster } from '../../crd/etcdcluster.ts';
import { etcdOperations, etcdSnapshots, etcdSnapshotSchedules, group } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import { operatorVersion } from '../../version.ts';
import { clusterKind, clusterOf, inNamespaceOf, keyOf, type Call, type Command } from '../command.ts';
import { Complaint, KubectlFailed, type Kubectl } from '../kubectl.ts';
import { askOperator, leader } from '../operator.ts';
import { redacted } from '../redact.ts';
import { screen } from '../screen.ts';
import { logsOf } from './logs.ts';

export const reportCommand: Command = {
  usage: 'NAME',
  does: 'Writes a file for a bug report, without secrets',
  words: [1, 1],
  async run(call) {
    const cluster = await clusterOf(call);
    const name = `etcdc-report-${cluster.metadata?.name ?? ''}`;
    const folder = await mkdtemp(join(tmpdir(), 'etcdc-'));
    try {
      await mkdir(join(folder, name));
      const missing = await write(partsOf(call, cluster), join(folder, name));
      await pack(folder, name, resolve(`${name}.tgz`));
      const without = missing.length === 0 ? '' : `Missing: ${missing.join(', ')}. `;
      call.say(`${without}Look at the report before you send it: ${name}.tgz\n`);
    } finally {
      await rm(folder, { recursive: true });
    }
  },
};

type Parts = Readonly<Record<string, () => Promise<string> | string>>;

function partsOf({ kubectl }: Call, cluster: EtcdCluster): Parts {
  const here = inNamespaceOf(cluster);
  const ofCluster = `--selector=${labels.cluster}=${cluster.metadata?.name ?? ''}`;
  const tasks = [etcdOperations, etcdSnapshots, etcdSnapshotSchedules].map(({ plural }) => `${plural}.${group}`);
  const ask = (page: '/explain' | '/observed') => () => askOperator(kubectl, page, keyOf(cluster));
  return {
    'plugin-version.txt': () => operatorVersion,
    'status.txt': () => screen(cluster, { now: Date.now() }),
    'cluster.yaml': () => kubectl.read(['get', here, clusterKind, cluster.metadata?.name ?? '', '--output=yaml']),
    'tasks.yaml': () => kubectl.read(['get', here, tasks.join(), '--output=yaml']),
    'objects.txt': () => kubectl.read(['get', here, 'pods,pvc,services,pdb', ofCluster, '--output=wide']),
    'events.txt': () => eventsOf(kubectl, cluster),
    'kubernetes-version.txt': () => kubectl.read(['version']),
    'dump.json': ask('/observed'),
    'explain.txt': ask('/explain'),
    'members.log': () => kubectl.read(logsOf(cluster, { tail: '2000' })),
    'operator.log': () => operatorLog(kubectl, cluster),
  };
}

/** Other Events of the namespace do not belong into the report. */
async function eventsOf(kubectl: Kubectl, cluster: EtcdCluster): Promise<string> {
  const all = await kubectl.read(['get', inNamespaceOf(cluster), 'events', '--sort-by=.lastTimestamp']);
  const name = `/${cluster.metadata?.name ?? ''}`;
  return all
    .split('\n')
    .filter((line) => line.includes(name))
    .join('\n');
}

async function operatorLog(kubectl: Kubectl, { metadata }: EtcdCluster): Promise<string> {
  const { namespace, pod } = await leader(kubectl, metadata?.namespace ?? '');
  return kubectl.read(['logs', `--namespace=${namespace}`, pod, '--tail=5000']);
}

/** Resolves to the names of the files that could not be read. kubectl has said why. */
async function write(parts: Parts, folder: string): Promise<readonly string[]> {
  const missing = await Promise.all(
    Object.entries(parts).map(async ([file, read]) => {
      try {
        await writeFile(join(folder, file), redacted(await read()));
        return [];
      } catch (error) {
        if (error instanceof KubectlFailed || error instanceof Complaint) return [file];
        throw error;
      }
    }),
  );
  return missing.flat();
}

async function pack(folder: string, name: string, archive: string): Promise<void> {
  const [code]: unknown[] = await once(
    spawn('tar', ['-czf', archive, '-C', folder, name], { stdio: 'inherit' }),
    'close',
  );
  if (code !== 0) throw new Complaint(`The program tar cannot write ${archive}.`);
}
