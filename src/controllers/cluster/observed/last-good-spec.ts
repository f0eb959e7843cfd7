// The last spec with which all members ran, from the status. Pure.
import { withDefaults } from '../../../crd/defaults.ts';
import type { EtcdCluster, EtcdClusterSpec } from '../../../crd/schema/etcdcluster.ts';
import { hash } from '../../../values/hash.ts';
import type { Observed } from './observed.ts';

/** The fields of the spec that Pods are made from. */
export const podSpecFields = ['version', 'image', 'resources', 'etcd', 'integrity', 'pod', 'tls'] as const;
/** The Pod-related fields of the last spec with which all members ran. */
export type LastGoodSpec = Pick<EtcdClusterSpec, (typeof podSpecFields)[number]>;

/** Parses `status.lastSettings`. Empty until all members have run with a spec. */
export function parseLastGoodSpec({ cluster }: Pick<Observed, 'cluster'>): Partial<LastGoodSpec> {
  const last: unknown = JSON.parse(cluster.status?.lastSettings ?? '{}');
  return isLastGoodSpec(last) ? last : {};
}

/**
 * Whether the parsed `status.lastSettings` is an object. Its fields are not checked: only the operator writes the
 * status, with `serializeLastGoodSpec`.
 */
const isLastGoodSpec = (value: unknown): value is Partial<LastGoodSpec> => typeof value === 'object' && value !== null;

/** The hash of the fields that Pods are made from. */
export const podSettingsHashOf = (spec: Partial<LastGoodSpec>): string =>
  hash(podSpecFields.map((field) => spec[field] ?? {}));

/** The EtcdCluster with `status.lastSettings` in its spec. */
export function withLastSettings(cluster: EtcdCluster): EtcdCluster {
  const { version: _, pod: __, tls: ___, ...rest } = cluster.spec;
  return cluster.status?.lastSettings === undefined
    ? cluster
    : { ...cluster, spec: { ...rest, ...parseLastGoodSpec({ cluster }) } };
}

/**
 * The EtcdCluster without the edit that a restore in place defers, so that all rules see `status.lastSettings`. Another
 * edit of these fields ends the deferral.
 */
export function withoutDeferredEdit(cluster: EtcdCluster): EtcdCluster {
  if (cluster.status?.deferredSpecHash === undefined) return cluster;
  const { deferredSpecHash, ...status } = cluster.status;
  const deferred = withLastSettings(cluster);
  // A later observation can reuse this result as its read, so the last settings themselves are no other edit.
  const unchanged = [deferredSpecHash, podSettingsHashOf(withDefaults(deferred.spec))];
  return unchanged.includes(podSettingsHashOf(cluster.spec)) ? deferred : { ...cluster, status };
}
