// Usage reports for tests, which the agent's code counts from a list of entries.
import type { Analysis } from '../../../src/agent/usage/analyze.ts';
import { KeyCounts } from '../../../src/agent/usage/count-keys.ts';
import { KeyNames } from '../../../src/agent/usage/key-names.ts';
import { HeavyHitters } from '../../../src/agent/usage/rankings.ts';
import { buildUsageReport, type WriteSample } from '../../../src/agent/usage/report.ts';
import { accountRoleName } from '../../../src/crd/helpers/accounts.ts';
import { storedBytesOf } from '../../../src/crd/helpers/usage.ts';
import type { UsageReport } from '../../../src/crd/schema/usage.ts';
import { rangeOfPrefix, type AuthEntry } from '../../../src/etcd/auth.ts';
import { defaulted } from './cluster-specs.ts';

/** A live key. All its earlier versions are still there, with the same size. */
export interface StoredKey {
  readonly key: string | Uint8Array;
  readonly bytes: number;
  readonly version?: number;
  readonly hasLease?: boolean;
}

const names = new KeyNames({});
const nameOf = ({ key }: Pick<StoredKey, 'key'>): string => names.nameOf(Buffer.from(key)) ?? '';

/** A sample of 10 s in which each key was written so often. */
export function sampleWith(writes: readonly (readonly [StoredKey['key'], number])[]): WriteSample {
  const sample = { seconds: 10, writes: 0, keys: new HeavyHitters(), prefixes: new HeavyHitters() };
  for (const [key, count] of writes) {
    sample.writes += count;
    sample.keys.add(nameOf({ key }), count);
    for (const prefix of names.prefixesOf(nameOf({ key }))) sample.prefixes.add(prefix, count);
  }
  return sample;
}

/** The analysis of a database with these keys. */
export function analysisOf(keys: readonly StoredKey[], auth: readonly AuthEntry[] = [], freeBytes = 0): Analysis {
  const counts = new KeyCounts(names, new HeavyHitters());
  let revision = 1;
  for (const { key, bytes, version = 1, hasLease = false } of keys) {
    for (let n = 1; n <= version; n += 1) counts.add({ name: nameOf({ key }), bytes, version, hasLease }, n < version);
    revision += version;
  }
  const overheadBytes = Math.ceil(storedBytesOf(counts.all) / 16);
  const fileBytes = storedBytesOf(counts.all) + overheadBytes + freeBytes;
  const file = { revision, fileBytes, freeBytes, overheadBytes, hasNoSpaceAlarm: false };
  return { totals: { ...file, ...counts.all, leases: counts.all.leasedKeys }, counts, auth };
}

/** A user with a role of its own, which can write a prefix. */
export const writerOf = (user: string, prefix: string, role = user): readonly AuthEntry[] => [
  { kind: 'Permission', role, access: 'ReadWrite', ...rangeOfPrefix(prefix) },
  { kind: 'UserRole', user, role },
];

/** So many keys of one size below a prefix. */
export const keysBelow = (prefix: string, count: number, bytes: number, more: Partial<StoredKey> = {}): StoredKey[] =>
  Array.from({ length: count }, (_, n) => ({ key: `${prefix}${n}`, bytes, ...more }));

const tenant = (namespace: string, user = `${namespace}_app_u`) =>
  writerOf(user, `/${namespace}/`, accountRoleName({ namespace, uid: 'u', login: 'Certificate', user }));

const tenantKeys = [
  ...keysBelow('/billing/invoices/2025/', 900, 400_000),
  ...keysBelow('/billing/invoices/2026/', 1_400, 400_000),
  ...keysBelow('/billing/exports/', 160, 900_000),
  ...keysBelow('/web/pages/', 800, 200_000),
  ...keysBelow('/web/sessions/', 3_000, 30_000, { hasLease: true }),
  { key: '/web/state/routes', bytes: 500_000, version: 380 },
];

/** A cluster that one of two tenants has nearly filled. */
export const tenantsReport: UsageReport = {
  ...buildUsageReport(
    analysisOf(tenantKeys, [...tenant('billing'), ...tenant('web')], 2 ** 28),
    100,
    sampleWith([['/web/state/routes', 13]]),
  ),
  quotaBytes: 2 ** 31,
};

/** That report with its cluster. */
export const tenantsResult = {
  title: 'prod/shop',
  report: tenantsReport,
  cluster: { metadata: { namespace: 'prod', name: 'shop' }, spec: defaulted({}) },
};
