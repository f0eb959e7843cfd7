// Faults of volumes of the class `sized`: full, failing, read-only, not growing, and without power. A scenario that uses
// them has `needs: ['loop']` and `onlyLocal`. Each refuses a volume of another class.
import { statfs } from 'node:fs/promises';
import type { Cluster } from '../../../tools/cluster/cluster.ts';
import { nodes } from '../../../tools/cluster/layout.ts';
import { fillFileSystem, removeBallast } from '../../../tools/cluster/sized/ballast.ts';
import type { MountFault } from '../../../tools/cluster/sized/loop-volume.ts';
import { failExpansionAnnotation, type ExpansionFailure } from '../../../tools/cluster/sized/resizer.ts';
import { claimKind } from './kinds.ts';
import { namesOf, type MemberPod } from './members.ts';
import { localClusterOf } from './nodes.ts';
import type { ScenarioRun } from './scenario.ts';
import { volumeFolderOf, volumeNameOf } from './volumes.ts';

export const sizedClass = 'sized';

type EndFault = () => Promise<void>;

/** In bytes, as `df` and the kubelet report them. */
export async function volumeUsage(
  run: ScenarioRun,
  member: MemberPod,
): Promise<{ capacity: number; used: number; available: number }> {
  const { bsize, blocks, bfree, bavail } = await statfs(await volumeFolderOf(run, member));
  return { capacity: blocks * bsize, used: (blocks - bfree) * bsize, available: bavail * bsize };
}

/**
 * Takes the free space with a ballast file, and resolves to a function that deletes it. etcd notices only when it next
 * allocates: for a larger database, or after 64 MB of WAL.
 */
export async function fillVolume(run: ScenarioRun, member: MemberPod, leaveBytes = 0): Promise<EndFault> {
  const folder = await volumeFolderOf(run, member);
  await fillFileSystem(folder, leaveBytes);
  run.logProgress(`filled the volume of ${member.metadata.name}`);
  return () => removeBallast(folder);
}

/**
 * The fault outlasts restarts of the container, and ends with the Pod. A permanent one also hits new Pods. Resolves to
 * a function after which it is no longer permanent.
 */
const breakMount =
  (fault: MountFault) =>
  async (run: ScenarioRun, member: MemberPod, { permanent = false } = {}): Promise<EndFault> => {
    const volume = await volumeNameOf(run, member);
    await localClusterOf(run).disruptVolume({ volume, action: 'fail', fault, permanent });
    run.logProgress(`the volume of ${member.metadata.name} has the fault ${fault}${permanent ? ', permanently' : ''}`);
    return () => localClusterOf(run).disruptVolume({ volume, action: 'repair' });
  };

/** Every access fails with EIO, and what was not synced is lost. */
export const failVolume = breakMount('IOError');

/** Kills etcd. After its restart, every write fails with EROFS. */
export const makeReadOnly = breakMount('ReadOnly');

/** Lets each expansion of the PVC fail. Resolves to a function after which a pending one succeeds. */
export async function failExpansion(
  { api, namespace }: ScenarioRun,
  { metadata: { name } }: MemberPod,
  failure: ExpansionFailure = 'Infeasible',
): Promise<EndFault> {
  const annotate = async (value: string | null) => {
    await api.patch(
      claimKind,
      { namespace, name },
      { metadata: { annotations: { [failExpansionAnnotation]: value } } },
    );
  };
  await annotate(failure);
  return () => annotate(null);
}

/**
 * Drops what the members have not synced, and kills them. They restart on working volumes, in new Pods if etcd has
 * reported an I/O error first. All kubelets stand still for about a second.
 */
export async function cutPower(run: ScenarioRun, members: readonly MemberPod[]): Promise<void> {
  await cutPowerOfVolumes(localClusterOf(run), await Promise.all(members.map((member) => volumeNameOf(run, member))));
  run.logProgress(`cut the power of ${namesOf(members).join(', ')}`);
}

/** As `cutPower`, by the names of PersistentVolumes. */
export async function cutPowerOfVolumes(local: Cluster, volumes: readonly string[]): Promise<void> {
  const signalKubelets = (signal: NodeJS.Signals) =>
    Promise.all(nodes.map(({ name }) => local.signal(`kubelet-${name}`, signal)));
  try {
    await signalKubelets('SIGSTOP');
    const cuts = volumes.map((volume) => local.disruptVolume({ volume, action: 'cutPower' }));
    // The kubelets must wait for the others also if one fails.
    await Promise.allSettled(cuts);
    await Promise.all(cuts);
  } finally {
    await signalKubelets('SIGCONT');
  }
}
