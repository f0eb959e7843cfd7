// Revalidates an observation that has reused earlier reads, so that it can lead to an act. A second observation would
// also ask the members again, and wait again for one that hangs.
// Danger avoided: an act on an object whose change the watch has not reported yet.
import type { Name } from '../../../kube/kube.ts';
import { claimKind } from '../../../kube/objects.ts';
import { deepEqual } from '../../../values/deep-equal.ts';
import { readVolumes } from './by-name.ts';
import { observeLabelled, reusableKinds, type ReusedReads } from './kube.ts';
import type { Sources } from './sources.ts';

/** Reads these kinds from Kubernetes now. True if all their objects are as in `reads`. */
export async function revalidateReads(
  { kube, operations }: Sources,
  at: Required<Name>,
  { reads, kinds }: ReusedReads,
): Promise<boolean> {
  const others = reusableKinds.filter((kind) => !kinds.includes(kind));
  const [found, volumes] = await Promise.all([
    observeLabelled(kube, at, true, operations, { reads, kinds: others }),
    kinds.includes(claimKind) ? readVolumes(kube, Object.keys(reads.volumes)) : reads.volumes,
  ]);
  if (found === undefined || 'denied' in found) return false;
  const { feederPods } = found;
  return deepEqual(reads, { ...reads, ...found, feederPods, volumes });
}
