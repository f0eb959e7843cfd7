// Tenants in a scenario: namespaces beside that of the cluster, their EtcdUsers, and etcdctl with nothing but what a
// Secret has.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { EtcdUser } from '../../../src/crd/schema/etcduser.ts';
import { etcdUsers } from '../../../src/crd/kinds.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { checkout } from '../../../tools/build/catalog.mjs';
import type { ClusterSpecInput } from '../e2e/etcdcluster.ts';
import { assertInvariant } from '../e2e/failures.ts';
import { namespaces, secretKind } from '../e2e/kinds.ts';
import { createNamespace } from '../e2e/namespace.ts';
import type { ScenarioRun } from '../e2e/scenario.ts';
import { until } from '../e2e/wait.ts';
import { startWriter, type Writer } from '../e2e/writer.ts';
import { collectOutput, type RunOptions, type Etcdctl } from './program-output.ts';

/** The namespace and name of a Kubernetes object. */
export interface ObjectRef {
  readonly namespace: string;
  readonly name: string;
}

/** The etcd key prefix that the test cluster delegates to a tenant namespace. */
export const prefixOf = (namespace: string): string => `/apps/${namespace}/`;

/** A `spec.tls` that requires TLS of clients and peers. */
export const requireTLS = { client: { mode: 'Require' }, peer: { mode: 'Require' } } as const;

/**
 * Builds a `spec.auth` that delegates a key prefix to each of these namespaces, and has the user `client` for the test
 * writer.
 */
export const authDelegatingTo = (...tenants: readonly string[]): NonNullable<ClusterSpecInput['auth']> => ({
  enabled: true,
  roles: [{ name: 'writer', permissions: [{ access: 'ReadWrite', prefix: '/writer/' }] }],
  users: [{ name: 'client', roles: ['writer'] }],
  delegations: tenants.length === 0 ? [] : [{ namespaces: tenants, prefix: prefixOf('{namespace}') }],
});

/** Creates a namespace for a tenant, which is deleted when the scenario ends. Resolves to its name. */
export async function tenantNamespace(run: ScenarioRun, suffix: string): Promise<string> {
  const name = `${run.namespace}-${suffix}`;
  await createNamespace(run.api, name);
  run.atEnd(() => run.api.delete(namespaces, { name }));
  return name;
}

/** Applies an EtcdUser of the scenario's cluster `etcd`, unless the spec names another cluster. */
export async function applyUser(run: ScenarioRun, metadata: ObjectRef, spec: object = {}): Promise<void> {
  const object: object = { metadata, spec: { cluster: { name: 'etcd', namespace: run.namespace }, ...spec } };
  await run.api.apply(etcdUsers, object);
}

/** The condition Ready of an EtcdUser. */
export const readyOf = ({ status }: EtcdUser) => status?.conditions?.find(({ type }) => type === 'Ready');

/** Waits until an EtcdUser's condition Ready has this reason, for the current generation of its spec. */
export const untilUser = (run: ScenarioRun, at: ObjectRef, reason = 'LoginWorks'): Promise<EtcdUser> =>
  until(`EtcdUser ${at.namespace}/${at.name} to say ${reason}`, async () => {
    const user = await run.api.get(etcdUsers, at);
    const isSaid = readyOf(user)?.reason === reason && user.status?.observedGeneration === user.metadata.generation;
    return isSaid ? { is: user } : { seen: JSON.stringify(readyOf(user)) };
  });

/** The decoded fields of a Secret, by key. */
export type SecretValues = Readonly<Partial<Record<string, string>>>;

/** Reads a Secret, and decodes its fields from base64. */
export async function secretAt({ api }: ScenarioRun, at: ObjectRef): Promise<SecretValues> {
  const { data = {} } = await api.get(secretKind, at);
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]));
}

/** Reads and decodes the Secret that the operator writes for an EtcdUser. */
export const secretOfUser = (run: ScenarioRun, { namespace, name }: ObjectRef): Promise<SecretValues> =>
  secretAt(run, { namespace, name: `${name}-etcd` });

/**
 * Starts a writer with a new EtcdUser that has a password. Each of its clients connects and logs in once, as an
 * application does.
 */
export async function startPasswordWriter(run: ScenarioRun): Promise<Writer> {
  const at = { namespace: run.namespace, name: 'shop' };
  await applyUser(run, at, { login: 'Password', permissions: [{ access: 'ReadWrite', prefix: '/writer/' }] });
  await untilUser(run, at);
  const { username = '', password = '' } = await secretOfUser(run, at);
  return startWriter(run, 'etcd', { secret: 'shop-etcd', user: `${username}:${password}`, connect: 'once' });
}

/** Creates a temporary folder, which is removed when the scenario ends. */
async function createTempFolder(run: ScenarioRun): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'tenant-'));
  run.atEnd(() => rm(folder, { recursive: true }));
  return folder;
}

/**
 * Environment variables that raise etcdctl's timeouts: on a busy machine, the check of a password takes longer than the
 * default 2 s.
 */
const longTimeouts = { ETCDCTL_DIAL_TIMEOUT: '30s', ETCDCTL_COMMAND_TIMEOUT: '30s' };

/** Returns a function that runs commands where Services can be dialled, with etcdctl in the PATH. */
async function inClusterRunner({ local }: ScenarioRun, cwd: string, variables: Readonly<Record<string, string>>) {
  assertInvariant(local !== undefined, 'tenants run their programs inside of a local cluster');
  const etcdctl = (await ensureBinaries(['etcd-3.6'], () => undefined))('etcd-3.6', 'etcdctl');
  const PATH = [dirname(etcdctl), dirname(local.kubectlPath), process.env['PATH'] ?? ''].join(':');
  const options = { stdio: 'pipe', cwd, env: { ...longTimeouts, ...variables, PATH } } as const;
  return (command: readonly [string, ...string[]], asked?: RunOptions) =>
    collectOutput(local.run(command, options), asked);
}

/** Maps each TLS key of a Secret to the etcdctl environment variable that names its file. */
const fileVariables = { 'ca.crt': 'ETCDCTL_CACERT', 'tls.crt': 'ETCDCTL_CERT', 'tls.key': 'ETCDCTL_KEY' };

/** Returns an etcdctl that connects with these values of a Secret, also after the Secret has changed or gone. */
export async function etcdctlWith(scenarioRun: ScenarioRun, secret: SecretValues): Promise<Etcdctl> {
  const folder = await createTempFolder(scenarioRun);
  const files = Object.entries(fileVariables).filter(([key]) => secret[key] !== undefined);
  for (const [key] of files) await writeFile(join(folder, key), secret[key] ?? '');
  const { endpoints = '', username = '', password } = secret;
  const run = await inClusterRunner(scenarioRun, folder, {
    ETCDCTL_ENDPOINTS: endpoints,
    ...Object.fromEntries(files.map(([key, variable]) => [variable, join(folder, key)])),
    ...(password === undefined ? {} : { ETCDCTL_USER: username, ETCDCTL_PASSWORD: password }),
  });
  return (args, asked) => run(['etcdctl', ...args], asked);
}

/** Returns an etcdctl that acts as root in the scenario's cluster, with the certificate of the operator. */
export async function asRoot(run: ScenarioRun): Promise<Etcdctl> {
  const { namespace } = run;
  const files = await secretAt(run, { namespace, name: 'etcd-operator-tls' });
  return etcdctlWith(run, { ...files, endpoints: `https://etcd-client.${namespace}.svc:2379` });
}

/** A ready EtcdUser in a scenario: its name, its Secret's values, its key prefix, and an etcdctl that logs in as it. */
export interface TenantClient extends ObjectRef {
  readonly secret: SecretValues;
  readonly etcdctl: Etcdctl;
  readonly prefix: string;
}

/** Waits until the EtcdUser is ready, and returns its Secret and an etcdctl that uses it. */
export async function tenantClientOf(run: ScenarioRun, at: ObjectRef): Promise<TenantClient> {
  await untilUser(run, at);
  const secret = await secretOfUser(run, at);
  const { namespace, name } = at;
  return { namespace, name, secret, etcdctl: await etcdctlWith(run, secret), prefix: prefixOf(namespace) };
}

/** Puts a key under a tenant's prefix, and resolves to etcdctl's output, also after a refusal. */
export const tryWrite = ({ etcdctl, prefix }: Pick<TenantClient, 'etcdctl' | 'prefix'>): Promise<string> =>
  etcdctl(['put', `${prefix}proof`, '1']);

/** Expects that a tenant can put a key under its prefix. */
export async function expectCanWrite(login: TenantClient): Promise<void> {
  const output = await tryWrite(login);
  assertInvariant(output === 'OK', `${login.namespace}/${login.name} cannot write: ${output}`);
}

/** Waits until etcd refuses a tenant's writes, for its permissions or its login. */
export const untilRefused = (login: TenantClient): Promise<boolean> =>
  until(`etcd to refuse ${login.namespace}/${login.name}`, async () => {
    const seen = await tryWrite(login);
    return /permission denied|authentication failed/.test(seen) ? { is: true } : { seen };
  });

/** Runs a bash script inside the local cluster, with `etcdc` as the kubectl plugin, and resolves to its output. */
export async function runShell(scenarioRun: ScenarioRun, script: string): Promise<string> {
  const run = await inClusterRunner(scenarioRun, await createTempFolder(scenarioRun), {
    NODE: process.execPath,
    CHECKOUT: checkout,
  });
  const plugin = 'etcdc() { "$NODE" --disable-warning=ExperimentalWarning "$CHECKOUT/src/plugin/main.ts" "$@"; }';
  return run(['bash', '-c', `${plugin}\n${script}`]);
}

/** Throws unless the text matches the regular expression. */
export function expectMatch(text: string, pattern: RegExp): void {
  assertInvariant(pattern.test(text), `${String(pattern)} is missing in: ${text}`);
}
