// What `spec.pod` adds to the container etcd. Volume names get a prefix, so they meet none of ours, also in a later release. Pure.
import type { V1Volume, V1VolumeMount } from '@kubernetes/client-node';
import type { EtcdClusterSpec } from '../../../crd/schema/etcdcluster.ts';
import type { Raw } from '../../../kube/objects.ts';

const prefix = 'user-';

const withPrefixedName = <T extends { readonly name: string }>(each: T): T => ({
  ...each,
  name: `${prefix}${each.name}`,
});

export const addedVolumes = ({ pod }: EtcdClusterSpec): readonly Raw<V1Volume>[] =>
  (pod?.volumes ?? []).map(withPrefixedName);

export const addedMounts = ({ pod }: EtcdClusterSpec): readonly V1VolumeMount[] =>
  (pod?.volumeMounts ?? []).map(withPrefixedName);

export const isAddedVolume = ({ name }: Raw<V1Volume>): boolean => name.startsWith(prefix);
