// Problems with volumes, images and nodes.
import { claimKind, podKind, storageClassKind, volumeKind } from '../../../src/kube/objects.ts';
import type { ExpansionBehavior } from '../fakes/driver.ts';
import type { StartBlocker } from '../fakes/kubelet.ts';
import { noNodeMessage } from './down.ts';
import type { Scene } from './scene.ts';
import type { Situation } from './situation.ts';

/** The panic log line of etcd when its volume has no space left. */
const diskFullLog = JSON.stringify({
  level: 'panic',
  ts: '2026-01-01T00:00:00Z',
  msg: 'failed to save Raft hard state and entries',
  error: 'write /var/run/etcd/member/wal/0.tmp: no space left on device',
});

/** The etcd image that the simulated pull errors name. */
const image = 'gcr.io/etcd-development/etcd:v3.6.16';
/** The part of the container runtime's error that says that the etcd image could not be pulled. */
const pullFailureMessage = `failed to pull and unpack image "${image}": failed to resolve reference "${image}"`;
/** The container runtime's whole error for an etcd image that the registry does not have. */
const imageNotFoundMessage = `rpc error: code = NotFound desc = ${pullFailureMessage}: ${image}: not found`;
/** The ErrImagePull waiting state of a simulated container. */
const notPulled: StartBlocker = { reason: 'ErrImagePull', message: imageNotFoundMessage };
/** The ImagePullBackOff waiting state of a simulated container. */
const backOff: StartBlocker = {
  reason: 'ImagePullBackOff',
  message: `Back-off pulling image "${image}": ErrImagePull: ${imageNotFoundMessage}`,
};

/** The scheduler's message for a Pod whose PVC is not bound. */
const unboundClaimMessage = '0/3 nodes are available: pod has unbound immediate PersistentVolumeClaims.';
/** The ContainerCreating waiting state of a simulated container, as while its volume is not attached. */
const containerCreating: StartBlocker = { reason: 'ContainerCreating', message: '' };

/** Deletes a follower's Pod in the simulated cluster, and keeps the new one from starting for this reason. */
async function recreatePodWith(s: Scene, why: StartBlocker): Promise<void> {
  const name = await s.follower();
  s.env.kubelet.break(name, why);
  await s.remove(podKind, name);
}

/** Scales the simulated cluster to five members, and keeps the new Pods from starting for this reason. */
async function scaleUpWithBlockedPods(s: Scene, why: StartBlocker): Promise<void> {
  s.env.kubelet.breakNew(why);
  await s.edit({ size: 5 });
}

/** Deletes a simulated member's PersistentVolume, and marks its PVC as Lost. */
async function losePersistentVolume(s: Scene, member: string): Promise<void> {
  const claim = await s.env.others.get(claimKind, { namespace: 'prod', name: member });
  await s.remove(volumeKind, claim.spec?.volumeName ?? '');
  const lost = { metadata: {}, status: { phase: 'Lost' } };
  await s.env.others.patch(claimKind, { namespace: 'prod', name: member }, lost, 'status');
}

/**
 * Raises the simulated cluster's volume size to 16Gi. Creates the StorageClass only if `allowVolumeExpansion` is given.
 */
async function requestLargerVolumes(
  s: Scene,
  { allowVolumeExpansion, driver }: { allowVolumeExpansion?: boolean; driver?: ExpansionBehavior },
): Promise<void> {
  if (allowVolumeExpansion !== undefined) await createFastClass(s, allowVolumeExpansion);
  s.env.driver.manner = driver ?? 'Online';
  await s.edit({ storage: { size: '16Gi' } });
}

const createFastClass = (s: Scene, allowVolumeExpansion: boolean) =>
  s.env.others.create(storageClassKind, { metadata: { name: 'fast' }, provisioner: 'test', allowVolumeExpansion });

/** An EtcdCluster spec that uses the StorageClass `fast`. */
const fastStorageSpec = { storage: { storageClassName: 'fast' } };

/** Status test cases for lost, full or growing volumes, image pull failures, and unschedulable Pods. */
export const volumeAndImageSituations: readonly Situation[] = [
  {
    title: 'a volume is lost, and the replacement is created',
    happens: async (s) => s.loseVolume(await s.follower()),
    until: 'WaitingForReplacement',
    passes: true,
  },
  {
    title: 'a volume is lost, and that of the replacement is not bound',
    async happens(s) {
      s.env.kubelet.breakNew({ unschedulable: unboundClaimMessage });
      await s.loseVolume(await s.follower());
    },
    until: 'WaitingForReplacement',
  },
  {
    title: 'two volumes of three are lost',
    async happens(s) {
      for (const name of (await s.members()).slice(0, 2)) await s.loseVolume(name);
    },
    until: 'QuorumLost',
  },
  {
    title: 'all volumes are lost',
    async happens(s) {
      for (const name of await s.members()) await s.loseVolume(name);
    },
    until: 'QuorumLost',
  },
  {
    title: 'a PersistentVolume is deleted while its member runs',
    happens: async (s) => losePersistentVolume(s, await s.follower()),
    until: 'WaitingForReplacement',
    passes: true,
  },
  {
    title: 'a PVC is deleted while its member runs',
    happens: async (s) => s.remove(claimKind, await s.follower()),
    until: 'WaitingForReplacement',
    passes: true,
  },
  {
    title: 'a disk is wiped',
    async happens(s) {
      const name = await s.follower();
      s.env.kubelet.breakNew({ unschedulable: noNodeMessage });
      await s.env.kubelet.wipe(name);
      s.env.kubelet.kill(name);
    },
    until: 'WaitingForReplacement',
  },
  {
    title: 'a volume is full',
    spec: fastStorageSpec,
    async happens(s) {
      await createFastClass(s, true);
      s.env.kubelet.crash(await s.follower(), { message: diskFullLog, exitCode: 2 });
    },
    until: 'MemberDown',
  },
  {
    title: 'all volumes are full',
    spec: fastStorageSpec,
    async happens(s) {
      await createFastClass(s, true);
      for (const name of await s.members()) s.env.kubelet.crash(name, { message: diskFullLog, exitCode: 2 });
    },
    until: 'QuorumLost',
  },
  {
    title: 'a volume grows',
    spec: fastStorageSpec,
    happens: (s) => requestLargerVolumes(s, { allowVolumeExpansion: true, driver: 'Never' }),
    until: 'WaitingForVolume',
  },
  {
    title: 'a volume grows and its driver fails',
    spec: fastStorageSpec,
    happens: (s) =>
      requestLargerVolumes(s, {
        allowVolumeExpansion: true,
        driver: { error: 'rpc error: code = Internal desc = timed out' },
      }),
    until: 'WaitingForVolume',
  },
  {
    title: 'a volume grows and its driver gives up',
    spec: fastStorageSpec,
    happens: (s) =>
      requestLargerVolumes(s, {
        allowVolumeExpansion: true,
        driver: { error: 'rpc error: code = OutOfRange desc = at most 10Gi', infeasible: true },
      }),
    until: 'VolumesCannotChange',
  },
  {
    title: 'volumes cannot grow',
    spec: fastStorageSpec,
    happens: (s) => requestLargerVolumes(s, { allowVolumeExpansion: false }),
    until: 'VolumesCannotChange',
  },
  {
    title: 'volumes cannot grow, and the operator is not allowed to check that',
    spec: fastStorageSpec,
    async happens(s) {
      s.env.kube.forbid('get', 'StorageClass');
      await requestLargerVolumes(s, { allowVolumeExpansion: false });
    },
    until: 'GrowingVolume',
  },
  {
    title: 'members move to another class',
    spec: fastStorageSpec,
    happens: (s) => s.edit({ storage: { storageClassName: 'faster', updatePolicy: 'Replace' } }),
    until: 'WaitingForReplacement',
    passes: true,
  },
  {
    title: 'the image of a new cluster cannot be pulled',
    spec: 'never',
    async happens(s) {
      s.env.kubelet.breakNew(notPulled);
      await s.env.create(3);
    },
    until: 'WaitingForMembers',
    meanwhile: alternatePullErrors,
  },
  {
    title: 'the image of a new cluster cannot be pulled for minutes',
    spec: 'never',
    async happens(s) {
      s.env.kubelet.breakNew(notPulled);
      await s.env.create(3);
      await s.advanceMinutes(5);
    },
    until: 'NewMemberStuck',
    meanwhile: alternatePullErrors,
  },
  {
    title: 'the image of a restarted member cannot be pulled',
    happens: (s) => recreatePodWith(s, notPulled),
    until: 'MemberDown',
    meanwhile: alternatePullErrors,
  },
  {
    title: 'a new cluster finds no node',
    spec: 'never',
    async happens(s) {
      s.env.kubelet.breakNew({ unschedulable: noNodeMessage });
      await s.env.create(3);
    },
    until: 'WaitingForMembers',
  },
  {
    title: 'Kubernetes refuses the Pods of a new cluster',
    spec: 'never',
    async happens(s) {
      s.env.kube.forbid('create', 'Pod');
      await s.env.create(3);
    },
  },
  {
    title: 'new members find no node',
    happens: (s) => scaleUpWithBlockedPods(s, { unschedulable: noNodeMessage }),
    until: 'WaitingForMembers',
  },
  {
    title: 'volumes of new members are not bound',
    happens: (s) => scaleUpWithBlockedPods(s, { unschedulable: unboundClaimMessage }),
    until: 'WaitingForMembers',
  },
  {
    title: 'volumes of new members are not attached',
    happens: (s) => scaleUpWithBlockedPods(s, containerCreating),
    until: 'WaitingForMembers',
  },
  {
    title: 'a restarted member finds no node',
    happens: (s) => recreatePodWith(s, { unschedulable: noNodeMessage }),
    until: 'MemberDown',
  },
  {
    title: 'a changed memory limit kills a member',
    async happens(s) {
      const name = await s.follower();
      await s.edit({ resources: { requests: { memory: '16Mi' }, limits: { memory: '16Mi' } } });
      s.env.kubelet.crash(name, { message: '', exitCode: 137, reason: 'OOMKilled' });
      await s.remove(podKind, name);
    },
    until: 'RolloutStalled',
  },
];

/** Makes the fake kubelet alternate between ErrImagePull and ImagePullBackOff for the unhealthy members. */
async function alternatePullErrors(s: Scene, i: number): Promise<void> {
  for (const name of await s.members((m) => !m.healthy)) {
    s.env.kubelet.break(name, i % 2 === 0 ? backOff : notPulled);
  }
  await s.env.kubelet.sync();
}
