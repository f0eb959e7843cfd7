// The last spec with which all members ran, from the status. Pure.
import type { EtcdClusterSpec } from '../../../crd/schema/etcdcluster.ts';
import type { Observed } from './observed.ts';

/** The fields of the spec that Pods are made from. */
export const podSpecFields = ['version', 'image', 'resources', 'etcd', 'integrity', 'pod', 'tls'] as const;
/** The Pod-related fields of the last spec with which all members ran. */
export type LastGoodSpec = Pick<EtcdClusterSpec, (typeof podSpecFields)[number]>;

/** Parses `status.lastSettings`. Empty until all members have run with a spec. */
export function parseLastGoodSpec({ cluster }: Observed): Partial<LastGoodSpec> {
  const last: unknown = JSON.parse(cluster.status?.lastSettings ?? '{}');
  return isLastGoodSpec(last) ? last : {};
}

/**
 * Whether the parsed `status.lastSettings` is an object. Its fields are not checked: only the operator writes the
 * status, with `serializeLastGoodSpec`.
 */
const isLastGoodSpec = (value: unknown): value is Partial<LastGoodSpec> => typeof value === 'object' && value !== null;
