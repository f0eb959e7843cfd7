// The storage size in effect. The operator never writes the spec, because a GitOps tool would undo that. Pure.
import { isQuantityBelow } from '../../values/quantity.ts';
import type { EtcdClusterSpec } from '../schema/etcdcluster.ts';

/** The cluster spec with `storage.size` raised to the size that the volumes have grown to, if that is larger. */
export const withGrownSize = (spec: EtcdClusterSpec, size: string | undefined): EtcdClusterSpec =>
  size !== undefined && spec.storage.medium !== 'Memory' && isQuantityBelow(spec.storage.size, size)
    ? { ...spec, storage: { ...spec.storage, size } }
    : spec;
