// What `spec.pod` adds to the container etcd. Volume names get a prefix, so they meet none of ours, also in a later
// release. Pure.
import type { V1Volume, V1VolumeMount } from '@kubernetes/client-node';
import type { EtcdClusterSpec } from '../../../crd/schema/etcdcluster.ts';
import type { Raw } from '../../../kube/objects.ts';

/** The prefix for the names of volumes from `spec.pod.volumes`, so that they never collide with the operator's own. */
const userVolumePrefix = 'user-';

/** A volume or mount from `spec.pod`, with the prefix `user-` before its name. */
const withPrefixedName = <T extends { readonly name: string }>(each: T): T => ({
  ...each,
  name: `${userVolumePrefix}${each.name}`,
});

/** The user's extra volumes for a member's Pod, from `spec.pod.volumes`, with prefixed names. */
export const addedVolumes = ({ pod }: EtcdClusterSpec): readonly Raw<V1Volume>[] =>
  (pod?.volumes ?? []).map(withPrefixedName);

/** The user's extra mounts for the etcd container, from `spec.pod.volumeMounts`, with prefixed names. */
export const addedMounts = ({ pod }: EtcdClusterSpec): readonly V1VolumeMount[] =>
  (pod?.volumeMounts ?? []).map(withPrefixedName);

/** Whether a Pod volume is one of the user's, from `spec.pod.volumes`. */
export const isAddedVolume = ({ name }: Raw<V1Volume>): boolean => name.startsWith(userVolumePrefix);
