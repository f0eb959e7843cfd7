// A spec as the operator reads it: with the defaults of the schema, and with quantities as text. Pure.
// The API server sets the same defaults. They lack in a dump of an older operator, and under an older CRD that the operator cannot read.
import { isRecord } from '../values/same.ts';
import { withoutUndefined } from '../values/without-undefined.ts';
import type { EtcdClusterSpec } from './etcdcluster.ts';
import { specDefaults } from './gen/defaults.ts';

/** What a schema says about defaults. */
export interface Defaults {
  readonly default?: unknown;
  readonly properties?: Readonly<Record<string, Defaults>>;
  readonly items?: Defaults;
}

export function withDefaults(stored: object): EtcdClusterSpec {
  // JSON drops the fields that have neither a value nor a default.
  return withQuantitiesAsText(JSON.parse(JSON.stringify(filled(stored, specDefaults))));
}

function filled(given: unknown, { default: byDefault, properties = {}, items = {} }: Defaults): unknown {
  const value = given ?? byDefault;
  if (Array.isArray(value)) return value.map((item) => filled(item, items));
  if (!isRecord(value)) return value;
  const inner = Object.entries(properties).map(([name, schema]) => [name, filled(value[name], schema)]);
  return { ...value, ...Object.fromEntries(inner) };
}

/** Users can write a quantity as a number. */
function withQuantitiesAsText({ resources, storage, etcd, ...spec }: EtcdClusterSpec): EtcdClusterSpec {
  const { requests, limits } = resources;
  const { backendQuota, maxRequestSize } = etcd;
  return {
    ...spec,
    resources: withoutUndefined({ requests: requests && texts(requests), limits: limits && texts(limits) }),
    storage: { ...storage, ...texts({ size: storage.size }) },
    etcd: { ...etcd, ...texts(withoutUndefined({ backendQuota, maxRequestSize })) },
  };
}

const texts = (amounts: Readonly<Record<string, string | number>>): Record<string, string> =>
  Object.fromEntries(Object.entries(amounts).map(([name, amount]) => [name, String(amount)]));
