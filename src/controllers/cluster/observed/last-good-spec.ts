// The last spec with which all members ran, from the status. Pure.
import type { EtcdCluster, EtcdClusterSpec } from '../../../crd/schema/etcdcluster.ts';
import { hash } from '../../../values/hash.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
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

/** Without `secretTemplate`, which reaches no Pod, and can be too large for a status. */
export function pickPodSpecFields({
  version,
  image,
  resources,
  etcd,
  integrity,
  pod,
  tls,
}: LastGoodSpec): LastGoodSpec {
  const settings = withoutUndefined<LastGoodSpec>({ version, image, resources, etcd, integrity, pod, tls });
  if (tls?.client.secretTemplate === undefined) return settings;
  const { secretTemplate: _, ...client } = tls.client;
  return { ...settings, tls: { ...tls, client } };
}

/** The hash of the fields that Pods are made from. */
export function podSettingsHashOf(spec: LastGoodSpec): string {
  const settings = pickPodSpecFields(spec);
  return hash(podSpecFields.map((field) => settings[field] ?? {}));
}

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
  return deferredSpecHash === podSettingsHashOf(cluster.spec) ? withLastSettings(cluster) : { ...cluster, status };
}
