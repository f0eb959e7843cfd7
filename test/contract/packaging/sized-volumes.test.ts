/**
 * The StorageClass `sized` of the local cluster: its volumes fill up, grow and fail as real ones do, and end with the run.
 *
 * @level full
 * @builds kubernetes, coredns, etcd-3.6, writer
 * @needs nodes, loop
 */
import { readFileSync } from 'node:fs';
import { readFile, stat, statfs, writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, test } from '@jest/globals';

import type { Claim, Pod, Volume } from '../../../src/kube/objects.ts';
import { imageReference } from '../../../tools/build/images.ts';
import { startCluster, type Cluster } from '../../../tools/cluster/cluster.ts';
import { exec } from '../../../tools/cluster/exec.ts';
import { readRunRecord } from '../../../tools/cluster/runs.ts';
import { fillFileSystem } from '../../../tools/cluster/sized/ballast.ts';
import { failExpansionAnnotation } from '../../../tools/cluster/sized/resizer.ts';
import { until } from '../../../tools/cluster/wait.ts';
import { cutPowerOfVolumes } from '../../support/e2e/disks.ts';

const runName = `sized-${process.pid}`;
const mebibyte = 2 ** 20;
const timeoutMs = 180_000;
const group = 2000;
let cluster: Cluster;

beforeAll(async () => {
  cluster = await startCluster({ name: runName, endWithCaller: true });
}, 600_000);

afterAll(() => cluster.stop(), 60_000);

test.concurrent(
  'a volume belongs to root and the fsGroup, and a small request is rounded up',
  async () => {
    const { folder } = await startPodWithVolume('owned', '1Mi');
    expect(await stat(folder)).toMatchObject({ uid: 0, gid: group });
    expect((await claimStatus('owned'))?.capacity).toEqual({ storage: '300Mi' });
  },
  timeoutMs,
);

test.concurrent(
  'a full volume grows under its Pod, once the expansion no longer fails',
  async () => {
    const { volume, folder } = await startPodWithVolume('full');
    const write = () => shell('full', 'busybox dd if=/dev/zero of=/data/more bs=64k count=1');
    await fillFileSystem(folder);
    await expect(write()).rejects.toThrow('No space left on device');

    await cluster.kubectl(['annotate', 'pvc', 'full', `${failExpansionAnnotation}=Infeasible`]);
    await cluster.kubectl(['patch', 'pvc', 'full', '--patch={"spec":{"resources":{"requests":{"storage":"1Gi"}}}}']);
    await waitFor('pvc/full', 'condition=ControllerResizeError');
    expect(await claimStatus('full')).toMatchObject({
      capacity: { storage: '400Mi' },
      allocatedResourceStatuses: { storage: 'ControllerResizeInfeasible' },
    });

    await cluster.kubectl(['annotate', 'pvc', 'full', `${failExpansionAnnotation}-`]);
    await waitFor('pvc/full', 'jsonpath={.status.capacity.storage}=1Gi');
    const status = await claimStatus('full');
    expect([status?.conditions, status?.allocatedResourceStatuses]).toEqual([undefined, undefined]);
    expect((await get<Volume>(`pv/${volume}`)).spec?.capacity).toEqual({ storage: '1Gi' });
    const { bavail, bsize } = await statfs(folder);
    expect(bavail * bsize).toBeGreaterThan(550 * mebibyte);
    await write();
  },
  timeoutMs,
);

test.concurrent(
  'I/O errors end with the Pod, and synced data stays',
  async () => {
    const { volume } = await startPodWithVolume('failing');
    await shell('failing', writeSynced);
    await cluster.disruptVolume({ volume, action: 'fail', fault: 'IOError', permanent: false });
    await expect(shell('failing', 'echo > /data/file')).rejects.toThrow('Input/output error');
    await recreatePod('failing');
    await untilRunning('failing');
    expect(await shell('failing', 'echo > /data/file && busybox cat /data/synced')).toBe('kept\n');
  },
  timeoutMs,
);

test.concurrent(
  'with permanent I/O errors, a new Pod cannot mount the volume until it is repaired',
  async () => {
    const { volume } = await startPodWithVolume('dead');
    await cluster.disruptVolume({ volume, action: 'fail', fault: 'IOError', permanent: true });
    await recreatePod('dead');
    await until('the mount to fail', 60, async () => {
      const events = await cluster.kubectl(['get', 'events', '--field-selector=involvedObject.name=dead']);
      return events.includes('FailedMount') || undefined;
    });
    await cluster.disruptVolume({ volume, action: 'repair' });
    await untilRunning('dead');
    await shell('dead', 'echo > /data/file');
  },
  timeoutMs,
);

test.concurrent.each([
  ['read-only', false, 'written\n'],
  ['read-only-permanent', true, expect.stringContaining('Read-only file system')],
])(
  '%s: a restarted container cannot write, and a new Pod only if the fault is not permanent',
  async (name, permanent, inNewPod) => {
    const { volume } = await startPodWithVolume(name);
    const write = () => shell(name, '(echo > /data/file && echo written) 2>&1 || true');
    await cluster.disruptVolume({ volume, action: 'fail', fault: 'ReadOnly', permanent });
    await untilRunning(name, 1);
    expect(await write()).toContain('Read-only file system');
    await recreatePod(name);
    await untilRunning(name);
    expect(await write()).toEqual(inNewPod);
  },
  timeoutMs,
);

test.concurrent(
  'a deleted PVC releases its loop device',
  async () => {
    const { volume } = await startPodWithVolume('deleted');
    expect(await loopDevices()).toContain(volume);
    await cluster.kubectl(['delete', 'pod/deleted', 'pvc/deleted']);
    await untilDetached([volume]);
  },
  timeoutMs,
);

test.concurrent(
  'a volume of another class gets no fault',
  async () => {
    const { volume } = await startPodWithVolume('folder', '1Gi', 'standard');
    await expect(cluster.disruptVolume({ volume, action: 'repair' })).rejects.toThrow(
      'not a volume of the class sized',
    );
  },
  timeoutMs,
);

test(
  'a power cut drops what was not synced, and the container restarts on the volume',
  async () => {
    const { volume, folder } = await startPodWithVolume('power');
    await shell('power', writeSynced);
    await writeFile(`${folder}/unsynced`, 'lost');
    await cutPowerOfVolumes(cluster, [volume]);
    await expect(readFile(`${folder}/unsynced`)).rejects.toThrow('ENOENT');
    await untilRunning('power', 1);
    expect(await shell('power', 'echo > /data/file && busybox cat /data/synced')).toBe('kept\n');
    await recreatePod('power');
    await untilRunning('power');
  },
  timeoutMs,
);

test(
  'when the run is killed, no mount or loop device is left, also of broken volumes',
  async () => {
    const broken = await startPodWithVolume('broken');
    await cluster.disruptVolume({ volume: broken.volume, action: 'fail', fault: 'IOError', permanent: true });
    const working = await startPodWithVolume('working');
    await writeFile(`${working.folder}/unsynced`, Buffer.alloc(mebibyte));
    const volumes = (await cluster.kubectl(['get', 'pv', '--output=jsonpath={.items[*].metadata.name}'])).split(' ');
    expect(await loopDevices()).toContain(broken.volume);
    const record = await readRunRecord(runName);
    if (record === undefined) throw new Error('the run has no record');
    process.kill(record.owner.pid, 'SIGKILL');
    await untilDetached(volumes);
    const mounts = readFileSync('/proc/self/mountinfo', 'utf8');
    expect(volumes.filter((volume) => mounts.includes(volume))).toEqual([]);
  },
  timeoutMs,
);

const writeSynced = 'echo kept > /data/synced && busybox sync /data/synced /data';

const shell = (pod: string, script: string) => cluster.kubectl(['exec', pod, '--', '/bin/busybox', 'sh', '-c', script]);
const create = (object: object) => cluster.kubectl(['create', '--filename=-'], { input: JSON.stringify(object) });
const get = async <T>(object: string): Promise<T> =>
  JSON.parse(await cluster.kubectl(['get', object, '--output=json']));
const claimStatus = async (name: string) => (await get<Claim>(`pvc/${name}`)).status;
const waitFor = (object: string, state: string) =>
  cluster.kubectl(['wait', object, `--for=${state}`, '--timeout=90s'], { seconds: 100 });
const loopDevices = () => exec('losetup', ['--list', '--output=BACK-FILE']);

const untilDetached = (volumes: readonly string[]) =>
  until('the loop devices to be detached', 60, async () => {
    const attached = await loopDevices();
    return volumes.some((volume) => attached.includes(volume)) ? undefined : true;
  });

async function untilRunning(pod: string, restarts = 0): Promise<void> {
  await waitFor(`pod/${pod}`, `jsonpath={.status.containerStatuses[0].restartCount}=${restarts}`);
  await waitFor(`pod/${pod}`, 'jsonpath={.status.containerStatuses[0].started}=true');
}

/** Pod and PVC have the same name. Resolves to the name of the PersistentVolume, and the path of its files. */
async function startPodWithVolume(name: string, storage = '400Mi', storageClassName = 'sized') {
  const spec = { storageClassName, accessModes: ['ReadWriteOnce'], resources: { requests: { storage } } };
  await create({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name }, spec });
  await createPod(name);
  await untilRunning(name);
  const volume = (await get<Claim>(`pvc/${name}`)).spec?.volumeName ?? '';
  const path = await cluster.kubectl([
    'get',
    'pv',
    volume,
    '--output=jsonpath={.spec.local.path}{.spec.hostPath.path}',
  ]);
  return { volume, folder: cluster.resolvePath(path) };
}

/** The container keeps a file open for writing if it can, as a database does. */
async function createPod(name: string): Promise<void> {
  const container = {
    name: 'main',
    image: await imageReference('busybox'),
    command: ['/bin/busybox', 'sh', '-c', 'busybox sleep 3600 > /data/open || busybox sleep 3600'],
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  const spec: Pod['spec'] = {
    containers: [container],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: name } }],
    securityContext: { runAsUser: 1000, runAsGroup: 1000, fsGroup: group },
    terminationGracePeriodSeconds: 1,
  };
  await create({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
}

async function recreatePod(name: string): Promise<void> {
  await cluster.kubectl(['delete', 'pod', name]);
  await createPod(name);
}
