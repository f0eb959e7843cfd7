// Volumes of members: lost for good, in the two ways in which that happens, and looked for on the nodes.
import { rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { assertInvariant } from './failures.ts';
import { claimKind, podKind, volumes } from './kinds.ts';
import type { MemberPod } from './members.ts';
import type { ScenarioRun } from './scenario.ts';

/** Destroys a member's data by deleting its PVC and its Pod. The volume goes with the PVC. */
export async function loseClaim(run: ScenarioRun, { metadata: { name } }: MemberPod): Promise<void> {
  const { api, namespace } = run;
  await api.delete(claimKind, { namespace, name });
  await api.delete(podKind, { namespace, name }, { gracePeriodSeconds: 1 });
  run.logProgress(`deleted the claim and the Pod of ${name}`);
}

/**
 * Destroys the volume and deletes the Pod, but keeps the PVC. On a cluster that is not local this would orphan a disk,
 * so the PVC is deleted instead.
 */
export async function loseVolume(run: ScenarioRun, pod: MemberPod): Promise<void> {
  const { api, namespace, local } = run;
  if (local === undefined) return loseClaim(run, pod);
  const { name } = pod.metadata;
  const claim = await api.get(claimKind, { namespace, name });
  const volume = { name: claim.spec?.volumeName ?? '' };
  const folder = await volumeFolderOf(run, pod);
  await api.delete(volumes, volume);
  // Kubernetes keeps a volume that is claimed; a disk that has burnt asks nobody.
  await api.patch(volumes, volume, { metadata: { finalizers: null } });
  await api.delete(podKind, { namespace, name }, { gracePeriodSeconds: 1 });
  await rm(folder, { recursive: true, force: true });
  run.logProgress(`deleted the volume and the Pod of ${name}`);
}

/** The path at which a scenario finds the files on a member's PVC. */
export async function volumeFolderOf(run: ScenarioRun, pod: MemberPod): Promise<string> {
  const { local } = run;
  assertInvariant(local !== undefined, 'the nodes are not ours');
  const { spec } = await run.api.get(volumes, { name: await volumeNameOf(run, pod) });
  if (spec?.local !== undefined) return local.resolvePath(spec.local.path);
  assertInvariant(spec?.hostPath !== undefined, `the volume of ${pod.metadata.name} is no folder of a node`);
  return join(local.folder, pod.spec?.nodeName ?? '', 'volumes', basename(spec.hostPath.path));
}

/** The name of the PersistentVolume of a member. Throws if its PVC is not bound. */
export async function volumeNameOf(
  { api, namespace }: ScenarioRun,
  { metadata: { name } }: MemberPod,
): Promise<string> {
  const { spec } = await api.get(claimKind, { namespace, name });
  if (spec?.volumeName === undefined) throw new Error(`the PVC ${name} is not bound`);
  return spec.volumeName;
}
