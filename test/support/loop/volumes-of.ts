// What the volumes and the processes of a cluster in memory have: sizes, classes, and the quotas that etcd was started
// with.
import { claimKind, podKind, type Claim, type Pod } from '../../../src/kube/objects.ts';
import { wholeQuantity } from '../../../src/values/quantity.ts';
import { isImagePod } from '../fakes/images.ts';
import { listAll } from './lifecycle.ts';
import type { TestEnv } from './loop.ts';

/** A PVC's storage class, and its requested, actual and usable size. */
export interface VolumeSizes {
  readonly className: string | undefined;
  readonly requested: string | undefined;
  readonly capacity: string | undefined;
  /** Bytes that a process may rely on: its file system grows before a Pod that is made now starts. */
  readonly bytes: number;
}

/** Reads the storage class and the sizes of a PVC. */
const volumeOf = ({ spec = {}, status = {} }: Claim): VolumeSizes => {
  const requested = spec.resources?.requests?.['storage'];
  const capacity = status.capacity?.['storage'];
  const isGrowing = status.conditions?.some(({ type }) => type === 'FileSystemResizePending') === true;
  const bytes = wholeQuantity((isGrowing ? requested : capacity) ?? '') ?? Infinity;
  return { className: spec.storageClassName, requested, capacity, bytes };
};

/** The storage class and the sizes of each member's PVC in the test cluster. */
export async function volumesOf(env: TestEnv): Promise<readonly (VolumeSizes & { readonly member: string })[]> {
  const found = await listAll(env, claimKind);
  return found.map((claim) => ({ member: claim.metadata?.name ?? '', ...volumeOf(claim) }));
}

/** The backend quota in bytes that each member's Pod starts etcd with, by member name. */
export async function quotasOf(env: TestEnv): Promise<ReadonlyMap<string, number>> {
  const members = (await listAll(env, podKind)).filter((pod) => !isImagePod(pod));
  return new Map(members.map((pod) => [pod.metadata?.name ?? '', quotaOf(pod)]));
}

/** The value of `--quota-backend-bytes` in a Pod's arguments. */
function quotaOf({ spec }: Pod): number {
  const args = spec?.containers[0]?.args ?? [];
  return Number(/--quota-backend-bytes=(\d+)/.exec(args.join(' '))?.[1]);
}
