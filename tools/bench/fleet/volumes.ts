// The provisioner of a fleet: a PersistentVolume for each PVC, which Kubernetes binds. Its data is a fake disk.
import type { Claim } from '../../../src/kube/objects.ts';
import type { Api, Stored } from '../../../test/support/e2e/api.ts';
import { claims, storageClasses, volumes, type Volume } from '../../../test/support/e2e/kinds.ts';
import { FakeDisk } from '../../../test/support/fakes/raft.ts';
import { follow, passing, placeOf, type At } from './api.ts';
import { storageClassName } from './layout.ts';

export async function makeStorageClass(api: Api): Promise<void> {
  const volumesAreMadeForClaims = { provisioner: 'kubernetes.io/no-provisioner', volumeBindingMode: 'Immediate' };
  await api.create(storageClasses, { metadata: { name: storageClassName }, ...volumesAreMadeForClaims });
}

/** Creates a PersistentVolume for each PVC of the fleet. `onBound`: a Pod can mount the PVC. */
export function keepVolumes(api: Api, onBound: (claim: At, disk: FakeDisk) => void): Promise<never> {
  /** By the UID of the PVC. */
  const disks = new Map<string, FakeDisk>();
  return follow(api, claims, (claim) => {
    if (claim.spec?.storageClassName !== storageClassName) return;
    const { uid } = claim.metadata;
    if (!disks.has(uid)) void api.create(volumes, volumeFor(claim)).catch(passing);
    const disk = disks.get(uid) ?? new FakeDisk();
    disks.set(uid, disk);
    if (claim.status?.phase === 'Bound') onBound(placeOf(claim), disk);
  });
}

function volumeFor(claim: Stored<Claim>): Volume {
  const { metadata, spec } = claim;
  return {
    metadata: { name: `fleet-${metadata.uid}` },
    spec: {
      capacity: spec?.resources?.requests ?? {},
      accessModes: spec?.accessModes ?? [],
      claimRef: { apiVersion: claims.apiVersion, kind: claims.kind, ...placeOf(claim), uid: metadata.uid },
      storageClassName,
      hostPath: { path: '/nowhere' },
    },
  };
}
