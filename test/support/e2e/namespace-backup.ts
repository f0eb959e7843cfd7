// Backs up a namespace and restores it, as Velero does with its file system backup: the files come back while an init
// container of each restored Pod waits for them.
import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { labels } from '../../../src/crd/labels.ts';
import type { Kind, KubeObject, Pod } from '../../../src/kube/objects.ts';
import { imageReference } from '../../../tools/build/images.ts';
import { restoredByVelero, veleroOrder } from '../builders/backup-tools.ts';
import { containerSignaller } from './histories.ts';
import { podKind } from './kinds.ts';
import { memberPods } from './members.ts';
import { createNamespace } from './namespace.ts';
import type { ScenarioRun } from './scenario.ts';
import { volumeFolderOf } from './volumes.ts';
import { until } from './wait.ts';

export interface NamespaceBackup {
  readonly objects: readonly { readonly kind: Kind<KubeObject>; readonly saved: KubeObject }[];
  readonly members: readonly string[];
  /** Has a subfolder for each member. */
  readonly folder: string;
}

/** An object that has the fields of a Pod, if it is one. */
type AnyPod = KubeObject & Pick<Pod, 'spec' | 'status'>;

const copyFiles = (from: string, to: string) => promisify(execFile)('cp', ['-a', `${from}/.`, to]);

/** Saves the objects and the volumes of the cluster `etcd`. Each volume is from one instant, and each from another. */
export async function backUpNamespace(run: ScenarioRun): Promise<NamespaceBackup> {
  const folder = await mkdtemp(join(tmpdir(), 'namespace-'));
  run.atEnd(() => rm(folder, { recursive: true }));
  const pods = await memberPods(run, 'etcd');
  for (const pod of pods) {
    const volume = await volumeFolderOf(run, pod);
    const signal = await containerSignaller(run, pod.metadata.name, 'etcd');
    signal('SIGSTOP');
    await copyFiles(volume, join(folder, pod.metadata.name)).finally(() => signal('SIGCONT'));
  }
  const lists = veleroOrder.map(async (kind) =>
    (await run.api.list(kind, { namespace: run.namespace })).filter(isRestorable).map((saved) => ({ kind, saved })),
  );
  return { objects: (await Promise.all(lists)).flat(), members: pods.map(({ metadata }) => metadata.name), folder };
}

/** Velero skips completed Pods, and objects that exist. The writer is the scenario's own. */
const isRestorable = ({ metadata, status }: AnyPod): boolean =>
  !['Succeeded', 'Failed'].includes(status?.phase ?? '') && !/^kube-root-ca|writer/.test(metadata?.name ?? '');

/** Creates the saved objects in the namespace of this run. Member Pods wait for `restoreVolumes`. */
export async function restoreObjects(
  { api, namespace }: ScenarioRun,
  objects: NamespaceBackup['objects'],
): Promise<void> {
  for (const { kind, saved } of objects) {
    const copy = restoredByVelero(saved, namespace);
    const isMember = kind === podKind && copy.metadata?.labels?.[labels.member] !== undefined;
    await api.create(kind, isMember ? await withRestoreWait(copy) : copy);
  }
}

/** Creates a namespace, and waits for the ServiceAccount that Pods need. */
export async function createTargetNamespace({ api, namespace }: ScenarioRun): Promise<void> {
  await createNamespace(api, namespace);
  const path = `/api/v1/namespaces/${namespace}/serviceaccounts/default`;
  await until('the default ServiceAccount', async () => ({ is: await api.raw('GET', path) }));
}

async function withRestoreWait({ spec = { containers: [] }, ...pod }: AnyPod): Promise<AnyPod> {
  const helper = {
    name: 'restore-wait',
    image: await imageReference('busybox'),
    command: ['/bin/sh', '-c', 'until [ -e /data/.velero ]; do sleep 1; done'],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  return { ...pod, spec: { ...spec, initContainers: [helper] } };
}

/** Lets the restored Pods go on, with the saved files or with empty volumes. */
export async function restoreVolumes(
  run: ScenarioRun,
  backup: NamespaceBackup,
  contents: 'files' | 'none',
): Promise<void> {
  for (const name of backup.members) {
    const pod = await until(`${name} to wait for its files`, async () => {
      const found = await run.api.get(podKind, { namespace: run.namespace, name });
      const state = found.status?.initContainerStatuses?.[0]?.state;
      return state?.running === undefined ? { seen: JSON.stringify(state) } : { is: found };
    });
    const volume = await volumeFolderOf(run, pod);
    if (contents === 'files') await copyFiles(join(backup.folder, name), volume);
    await writeFile(join(volume, '.velero'), '');
  }
}
