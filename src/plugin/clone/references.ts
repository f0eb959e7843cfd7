// The objects that the spec of a cluster names, and that must exist in its namespace. Pure.
import { tlsNames } from '../../crd/tls-names.ts';
import { isRecord } from '../../values/deep-equal.ts';
import type { Manifest } from '../output.ts';

export interface Reference {
  readonly kind: 'Secret' | 'ConfigMap' | 'ServiceAccount' | 'Issuer';
  readonly name: string;
  /** The first field of the spec that names it. */
  readonly field: string;
}

/** Each object once, without those that Kubernetes or the operator creates. */
export function referencesOf({ metadata: { name: cluster = '' }, spec }: Manifest): readonly Reference[] {
  const own = tlsNames(cluster);
  const isCreated = ({ kind, name }: Reference): boolean =>
    kind === 'ServiceAccount' ? name === 'default' : Object.values(own).includes(name) || name.startsWith(own.user(''));
  const byObject = Map.groupBy(referencesIn(spec, ''), ({ kind, name }) => `${kind}/${name}`);
  return [...byObject.values()].flatMap(([first]) => first ?? []).filter((each) => !isCreated(each));
}

/** Goes by the names of fields, so that it also finds those in sidecars, variables and volumes. */
function referencesIn(value: unknown, field: string): readonly Reference[] {
  if (Array.isArray(value)) return value.flatMap((item) => referencesIn(item, field));
  if (mapsOfUsers.test(field)) return [];
  const kind = kindNamedBy(field, value);
  const name = isRecord(value) ? (value['name'] ?? value['secretName']) : value;
  if (kind !== undefined && typeof name === 'string') return [{ kind, name, field }];
  if (!isRecord(value)) return [];
  return Object.entries(value).flatMap(([key, each]) => referencesIn(each, field === '' ? key : `${field}.${key}`));
}

/** Matches the fields whose keys users choose. */
const mapsOfUsers = /(?:labels|annotations|selector|extraArgs)$/i;

function kindNamedBy(field: string, value: unknown): Reference['kind'] | undefined {
  if (/(?:secrets?|secretName|secret(?:Key)?Ref|trustedCAs)$/i.test(field)) return 'Secret';
  if (/configMap(?:(?:Key)?Ref)?$/.test(field)) return 'ConfigMap';
  if (field.endsWith('serviceAccountName')) return 'ServiceAccount';
  return field.endsWith('issuerRef') && isRecord(value) && (value['kind'] ?? 'Issuer') === 'Issuer'
    ? 'Issuer'
    : undefined;
}
