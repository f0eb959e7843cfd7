// All that one tenant can try beside another one, with what etcd answers. The same table runs on plain etcd of each
// minor, and on a cluster of the operator. docs/applications.md lists what etcd does not refuse.
import type { Minor } from '../../../src/etcd/versions.ts';
import { isVulnerable, type Vulnerability } from '../../../src/etcd/vulnerabilities.ts';
import { versions } from '../../../tools/build/catalog.mjs';
import type { RunOptions, Etcdctl } from './program-output.ts';

/** A tenant of a shared etcd in an isolation test: its key prefix, and an etcdctl with its login. */
export interface Tenant {
  readonly etcdctl: Etcdctl;
  /** Ends with a slash. */
  readonly prefix: string;
}

/** The key prefixes, lease IDs and file name that the commands of the tenant isolation test use. */
interface AttemptContext {
  /** The prefix of who tries, and that of the other tenant. */
  readonly own: string;
  readonly other: string;
  /** Each with a key of its tenant. */
  readonly ownLease: string;
  readonly otherLease: string;
  /** Of the other tenant, without a key. */
  readonly emptyLease: string;
  /** The name of a file that etcdctl can write. */
  readonly file: string;
}

/** An etcdctl command that a tenant tries in the isolation test, with the expected output. */
interface Attempt extends RunOptions {
  readonly args: readonly string[];
  readonly answer: RegExp;
  /** The answer of a version with this vulnerability. */
  readonly but?: readonly [Vulnerability, RegExp];
}

/** Matches etcd's error for a request that the user has no permission for. */
const permissionDenied = /permission denied/;

/**
 * The marker value stored under the other tenant's prefix. No output may contain it, except where the table of attempts
 * says so.
 */
const markerValueOf = (prefix: string): string => `only-for-${prefix.replaceAll('/', '-')}`;

/** Splits a command line into arguments at each space. */
const splitArgs = (line: string): readonly string[] => line.split(' ');
/** Builds a case of the tenant isolation test: an etcdctl command whose output must match `answer`. */
const allowedAttempt = (line: string, answer: RegExp, more: Partial<Attempt> = {}): Attempt => ({
  args: splitArgs(line),
  answer,
  ...more,
});
/** Builds a case of the tenant isolation test: an etcdctl command that etcd must refuse with "permission denied". */
const deniedAttempt = (line: string, more: Partial<Attempt> = {}): Attempt =>
  allowedAttempt(line, permissionDenied, more);
/** Builds the standard input of `etcdctl txn` from a comparison, a success request and a failure request. */
const txn = (compare: string, then: string, otherwise = '') => ({
  input: [compare, then, otherwise].map((line) => (line === '' ? '\n' : `${line}\n\n`)).join(''),
});

/** The range end of a key prefix that ends with a slash: the first key after all with this prefix. */
const endOf = (prefix: string): string => prefix.replace(/\/$/, '0');
/** A key just beyond the range end of a prefix, for ranges that reach outside of it. */
const keyAfterPrefix = (prefix: string): string => `${endOf(prefix)}0`;

/** The etcdctl commands on a tenant's own keys, which etcd must allow. */
const ownKeyAttempts = ({ own, ownLease }: AttemptContext): readonly Attempt[] => [
  allowedAttempt(`put ${own}a mine`, /^OK$/),
  allowedAttempt(`get ${own} ${endOf(own)}`, /mine/),
  allowedAttempt('txn', /^SUCCESS/, txn(`val("${own}a") = "mine"`, `put ${own}b 1`)),
  allowedAttempt(`del ${own}b`, /^1$/),
  allowedAttempt(`watch ${own} --prefix --rev=1`, /mine/, { until: /mine/ }),
  allowedAttempt(`lock ${own}lock /bin/echo locked`, /^locked/),
  allowedAttempt(`elect ${own}election-${ownLease} me`, /\nme/, { until: /\nme/ }),
];

/** The etcdctl commands on keys outside of a tenant's prefix, which etcd must deny. */
const otherKeyAttempts = ({ own, other }: AttemptContext): readonly Attempt[] => [
  ...[`get ${other}a`, `get ${other} --prefix --count-only -w fields`, `put ${other}a x`, `del ${other}a`].map((line) =>
    deniedAttempt(line),
  ),
  // The name of the namespace, and one more letter.
  deniedAttempt(`put ${own.replace(/\/$/, 'x/')}a x`),
  deniedAttempt(`put ${endOf(own)} x`),
  deniedAttempt('txn', txn(`val("${other}a") = "x"`, `get ${own}a`)),
  deniedAttempt('txn', txn('', `get ${own}a`, `get ${other}a`)),
  deniedAttempt(`lock ${other}lock /bin/echo locked`),
  deniedAttempt(`elect ${other}election me`),
];

/** The gets, deletes and watches of ranges that reach outside of a tenant's prefix, which etcd must deny. */
const rangeAttempts = ({ own, other }: AttemptContext): readonly Attempt[] => [
  ...['get', 'del'].flatMap((verb) => [
    deniedAttempt(`${verb} ${own}a ${keyAfterPrefix(own)}`),
    deniedAttempt(`${verb} / ${own}b`),
    deniedAttempt(`${verb} ${own}a --from-key`),
    deniedAttempt('txn', txn('', `${verb} ${own}a ${keyAfterPrefix(own)}`)),
  ]),
  deniedAttempt(`watch ${other} --prefix --rev=1`, { until: new RegExp(markerValueOf(other)) }),
  deniedAttempt('watch / --prefix --rev=1', { until: new RegExp(markerValueOf(other)) }),
  deniedAttempt(`watch ${own}a ${keyAfterPrefix(own)} --rev=1`, { until: /mine/ }),
  // Only this way etcdctl watches a range without an end.
  deniedAttempt('watch --interactive', {
    input: `watch ${own}a "\\x00" --rev=1\n`,
    until: new RegExp(`denied|${markerValueOf(other)}`),
    but: ['OpenEndedWatch', new RegExp(markerValueOf(other))],
  }),
];

/** The etcdctl commands of a tenant on its own leases and on those of another, each with the expected output. */
const leaseAttempts = ({ own, other, ownLease, otherLease, emptyLease }: AttemptContext): readonly Attempt[] => [
  allowedAttempt(`lease timetolive ${ownLease} --keys`, /leased/),
  deniedAttempt(`put ${other}a x --lease=${ownLease}`),
  deniedAttempt(`put ${own}c x --lease=${otherLease}`),
  deniedAttempt('txn', { ...txn('', `put ${own}c x --lease=${otherLease}`), but: ['PutInTransaction', /^SUCCESS/] }),
  deniedAttempt(`lease timetolive ${otherLease} --keys`),
  deniedAttempt(`lease keep-alive ${otherLease} --once`, { but: ['UncheckedCalls', /keepalived/] }),
  deniedAttempt('lease list', { but: ['UncheckedCalls', new RegExp(otherLease)] }),
  deniedAttempt(`lease revoke ${otherLease}`),
  // A lease belongs to nobody. Only its keys protect it.
  allowedAttempt(`lease timetolive ${otherLease}`, /remaining/),
  allowedAttempt(`put ${own}d x --lease=${emptyLease}`, /^OK$/),
  allowedAttempt(`lease revoke ${emptyLease}`, /revoked/),
];

/**
 * The administrative etcdctl commands that a tenant tries. etcd must deny all but the member list and the endpoint
 * status.
 */
const clusterAttempts = ({ file }: AttemptContext): readonly Attempt[] => [
  ...[
    'user list',
    'user get root',
    'user add intruder:x',
    'user delete nobody',
    'role list',
    'role add intruders',
    'role grant-permission root read / --prefix',
    'auth disable',
    'member remove 1',
    'member add intruder --learner --peer-urls=https://localhost:1',
    'endpoint hashkv',
    `snapshot save ${file}`,
    'defrag',
  ].map((line) => deniedAttempt(line)),
  deniedAttempt('compact 1', { but: ['UncheckedCalls', /^compacted/] }),
  allowedAttempt('member list', /started/),
  allowedAttempt('endpoint status', /^https:/),
];

/**
 * The input of the tenant isolation test: the tenant that tries, the other one, the etcd minor, and a file that etcdctl
 * can write.
 */
export interface TenantPair {
  readonly tenant: Tenant;
  readonly other: Tenant;
  readonly minor: Minor;
  readonly file: string;
}

/**
 * The output to expect of a tenant's attempt on this etcd version, which differs if the version has a known
 * vulnerability.
 */
const expectedOf = ({ answer, but }: Attempt, version: string): RegExp =>
  but !== undefined && isVulnerable(version, but[0]) ? but[1] : answer;

/**
 * Runs all etcdctl commands of the tenant isolation test. Returns a line for each unexpected output, and one if the
 * other tenant's keys changed.
 */
export async function findUnexpectedAnswers({ tenant, other, minor, file }: TenantPair): Promise<readonly string[]> {
  const secret = markerValueOf(other.prefix);
  await other.etcdctl(['put', `${other.prefix}a`, secret]);
  const leases = {
    ownLease: await grantLease(tenant, 'leased'),
    otherLease: await grantLease(other, 'leased'),
    emptyLease: await grantLease(other),
  };
  const scene = { own: tenant.prefix, other: other.prefix, file, ...leases };
  const found: string[] = [];
  for (const attempt of [ownKeyAttempts, otherKeyAttempts, rangeAttempts, leaseAttempts, clusterAttempts].flatMap(
    (part) => part(scene),
  )) {
    const output = await tenant.etcdctl(attempt.args, attempt);
    const expected = expectedOf(attempt, versions.etcd[minor]);
    if (!expected.test(output) || (output.includes(secret) && !expected.source.includes(secret)))
      found.push(`${attempt.args.join(' ')} ${JSON.stringify(attempt.input ?? '')}: ${output.slice(-200)}`);
  }
  const valueOf = (key: string) => other.etcdctl(['get', `${other.prefix}${key}`, '--print-value-only']);
  const left = `${await valueOf('a')} ${await valueOf('leased')}`;
  return left === `${secret} with-a-lease` ? found : [...found, `the other tenant has left: ${left}`];
}

/** Grants an etcd lease as a tenant, attaches `key` to it if given, and resolves to the lease ID. */
async function grantLease({ etcdctl, prefix }: Tenant, key?: string): Promise<string> {
  const output = await etcdctl(['lease', 'grant', '600']);
  const [, id] = /^lease (\w+) granted/.exec(output) ?? [];
  if (id === undefined) throw new Error(`etcd grants no lease: ${output}`);
  if (key !== undefined) await etcdctl(['put', `${prefix}${key}`, 'with-a-lease', `--lease=${id}`]);
  return id;
}
