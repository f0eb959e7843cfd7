// A spec as the operator reads it: with the defaults of the schema, with quantities as text, and in the spelling that
// members get. Pure. The API server sets the same defaults. Newer ones lack in a dump of an earlier release,
// and under its CRD, on which an operator starts that is not allowed to read CRDs.
import { stripVersionPrefix } from '../etcd/versions.ts';
import { toGoDuration } from '../values/duration.ts';
import { isRecord } from '../values/deep-equal.ts';
import { withoutUndefined } from '../values/without-undefined.ts';
import type { EtcdClusterSpec } from './schema/etcdcluster.ts';
import { specDefaults } from './gen/defaults.ts';

/** The part of a CRD schema that holds default values: of a field, its properties and its items. */
export interface SchemaDefaults {
  readonly default?: unknown;
  readonly properties?: Readonly<Record<string, SchemaDefaults>>;
  readonly items?: SchemaDefaults;
}

/** A stored EtcdCluster spec with the schema's defaults, quantities as text, and normalized spelling. */
export function withDefaults(stored: object): EtcdClusterSpec {
  // JSON drops the fields that have neither a value nor a default.
  return normalizeSpelling(withQuantitiesAsText(JSON.parse(JSON.stringify(applyDefaults(stored, specDefaults)))));
}

/** Fills the missing fields of a value with the defaults of its CRD schema, recursively. */
function applyDefaults(given: unknown, { default: byDefault, properties = {}, items = {} }: SchemaDefaults): unknown {
  const value = given ?? byDefault;
  if (Array.isArray(value)) return value.map((item) => applyDefaults(item, items));
  if (!isRecord(value)) return value;
  const inner = Object.entries(properties).map(([name, schema]) => [name, applyDefaults(value[name], schema)]);
  return { ...value, ...Object.fromEntries(inner) };
}

/**
 * Normalizes the version and durations, which reach images, flags, hashes or cert-manager. So v3.6.16 for 3.6.16, or 1d
 * for 24h, changes nothing.
 */
function normalizeSpelling(spec: EtcdClusterSpec): EtcdClusterSpec {
  const { version, etcd, integrity, tls } = spec;
  const { period } = etcd.autoCompaction;
  const { checkInterval } = integrity;
  const { duration, renewBefore } = tls ?? {};
  const { volumeAttributesClassName, ...storage } = spec.storage;
  return {
    ...spec,
    // As on a PVC, an empty name means no class.
    ...(volumeAttributesClassName === '' && { storage }),
    ...(version && { version: stripVersionPrefix(version) }),
    ...(period && { etcd: { ...etcd, autoCompaction: { ...etcd.autoCompaction, period: toGoDuration(period) } } }),
    ...(checkInterval && { integrity: { ...integrity, checkInterval: toGoDuration(checkInterval) } }),
    ...(tls && {
      tls: {
        ...tls,
        ...(duration && { duration: toGoDuration(duration) }),
        ...(renewBefore && { renewBefore: toGoDuration(renewBefore) }),
      },
    }),
  };
}

/** Converts quantities to text: users can write one as a number. */
function withQuantitiesAsText({ resources, storage, etcd, ...spec }: EtcdClusterSpec): EtcdClusterSpec {
  const { requests, limits } = resources;
  const { backendQuota, maxRequestSize } = etcd;
  return {
    ...spec,
    resources: withoutUndefined({
      requests: requests && stringifyAmounts(requests),
      limits: limits && stringifyAmounts(limits),
    }),
    storage: { ...storage, ...stringifyAmounts(withoutUndefined({ size: storage.size, maxSize: storage.maxSize })) },
    etcd: { ...etcd, ...stringifyAmounts(withoutUndefined({ backendQuota, maxRequestSize })) },
  };
}

const stringifyAmounts = (amounts: Readonly<Record<string, string | number>>): Record<string, string> =>
  Object.fromEntries(Object.entries(amounts).map(([name, amount]) => [name, String(amount)]));
