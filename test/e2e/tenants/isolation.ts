// Two tenants share a cluster. Each has only its Secret and etcdctl, and tries all that
// test/support/tenants/attempts.ts lists.
import { grantsConfigMapName, grantsKey, loginOverlapMs, readGrants } from '../../../src/crd/helpers/grants.ts';
import { etcdUsers } from '../../../src/crd/kinds.ts';
import { annotations } from '../../../src/crd/labels.ts';
import { configMapKind } from '../../../src/kube/objects.ts';
import {
  applyCluster,
  getCluster,
  waitUntilSettled,
  untilCluster,
  type ClusterSpecInput,
} from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { namespaces, secretKind } from '../../support/e2e/kinds.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';
import { findUnexpectedAnswers } from '../../support/tenants/attempts.ts';
import {
  applyUser,
  etcdctlWith,
  expectMatch,
  tenantClientOf,
  secretOfUser,
  prefixOf,
  requireTLS,
  authDelegatingTo,
  runShell,
  tenantNamespace,
  untilRefused,
  tryWrite,
  expectCanWrite,
  type ObjectRef,
  type TenantClient,
} from '../../support/tenants/scenario.ts';

export const tenants: Scenario = {
  name: 'tenants',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  run: async (run) => {
    // The name of one namespace begins with that of the other.
    const shop = await tenantNamespace(run, 'shop');
    const shopping = await tenantNamespace(run, 'shopping');
    const spec = { size: 3, tls: requireTLS, auth: authDelegatingTo(shop, shopping) };
    await applyCluster(run, 'etcd', spec);
    const [certificate, password, otherCertificate, otherPassword] = await Promise.all([
      join(run, shop, 'Certificate'),
      join(run, shop, 'Password'),
      join(run, shopping, 'Certificate'),
      join(run, shopping, 'Password'),
    ]);
    await waitUntilSettled(run, 'etcd');
    const writer = await startWriter(run, 'etcd');
    for (const tenant of [certificate, password]) await isConfined(run, tenant, otherCertificate);
    for (const tenant of [otherCertificate, otherPassword]) await isConfined(run, tenant, password);
    await certificateAloneOpensNothing(run, password);
    for (const tenant of [certificate, password]) await connects(run, tenant);

    const replaced = [await replacePassword(run, password), await replaceCertificate(run, certificate)];
    await deletedLoginStaysEnded(run);
    await leavesWhilePaused(run, spec, otherCertificate);
    await expectCanWrite(otherPassword);
    await run.api.delete(namespaces, { name: shop });
    for (const tenant of [certificate, password, ...replaced]) await untilRefused(tenant);
    run.logProgress('no login of the deleted namespace works');
    await expectCanWrite(otherPassword);
    await expectServedThroughout(writer, 3);
  },
};

/** Over https, where members ask for no certificate. */
export const tenantsWithPasswords: Scenario = {
  name: 'tenants-with-passwords',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  run: async (run) => {
    const shop = await tenantNamespace(run, 'shop');
    const blog = await tenantNamespace(run, 'blog');
    const tls = { ...requireTLS, client: { mode: 'Require', requireCertificate: false } } as const;
    await applyCluster(run, 'etcd', { size: 1, tls, auth: authDelegatingTo(shop, blog) });
    const [tenant, other] = await Promise.all([join(run, shop), join(run, blog)]);
    await isConfined(run, tenant, other);
    await connects(run, tenant);
    const next = await replacePassword(run, tenant);
    await run.api.delete(etcdUsers, tenant);
    for (const each of [tenant, next]) await untilRefused(each);
    await expectCanWrite(other);
  },
};

async function join(run: ScenarioRun, namespace: string, login?: string): Promise<TenantClient> {
  const at = { namespace, name: login?.toLowerCase() ?? 'app' };
  await applyUser(run, at, login === undefined ? {} : { login });
  return tenantClientOf(run, at);
}

async function isConfined(run: ScenarioRun, tenant: TenantClient, other: TenantClient): Promise<void> {
  const surprises = await findUnexpectedAnswers({ tenant, other, minor: '3.6', file: 'saved.db' });
  assertInvariant(
    surprises.length === 0,
    `${tenant.namespace}/${tenant.name} gets other answers:\n${surprises.join('\n')}`,
  );
  run.logProgress(`${tenant.namespace}/${tenant.name} has its own keys, and no others`);
}

/** The Secret of a password also has a certificate, because members ask each client for one. */
async function certificateAloneOpensNothing(run: ScenarioRun, { secret, prefix }: TenantClient): Promise<void> {
  const etcdctl = await etcdctlWith(run, { ...secret, password: undefined });
  expectMatch(await tryWrite({ etcdctl, prefix }), /user name is empty|permission denied/);
}

async function connects(run: ScenarioRun, { namespace, name, prefix }: TenantClient): Promise<void> {
  const script = `eval "$(etcdc connect ${name} -n ${namespace} --only=etcdctl)"; ctl put ${prefix}printed 1`;
  expectMatch(await runShell(run, script), /^OK$/);
}

/** Both logins work afterwards. */
async function replacement(run: ScenarioRun, former: TenantClient, key: string): Promise<TenantClient> {
  await until(`another ${key} in the Secret`, async () =>
    (await secretOfUser(run, former))[key] === former.secret[key] ? { seen: 'the same' } : { is: true },
  );
  const next = await tenantClientOf(run, former);
  for (const each of [former, next]) await expectCanWrite(each);
  run.logProgress(`${former.namespace}/${former.name} has another ${key}, and the former one still works`);
  return next;
}

async function replacePassword(run: ScenarioRun, former: TenantClient): Promise<TenantClient> {
  await run.api.patch(etcdUsers, former, { metadata: { annotations: { [annotations.replaceLogin]: 'now' } } });
  const next = await replacement(run, former, 'password');
  const { status } = await run.api.get(etcdUsers, former);
  const names = [former.secret['username'], next.secret['username'], status?.username];
  assertInvariant(
    names[0] !== names[1] && names[1] === names[2],
    `before, in the Secret, and in the status: ${names.join()}`,
  );
  return next;
}

async function replaceCertificate(run: ScenarioRun, former: TenantClient): Promise<TenantClient> {
  await run.api.delete(secretKind, { namespace: former.namespace, name: `${former.name}-etcd` });
  return replacement(run, former, 'tls.key');
}

/** In the namespace of the cluster, where an EtcdUser that is applied again has the same object name and keys. */
async function deletedLoginStaysEnded(run: ScenarioRun): Promise<void> {
  const at = { namespace: run.namespace, name: 'app' };
  const spec = { permissions: [{ access: 'ReadWrite', prefix: prefixOf(run.namespace) }] };
  await applyUser(run, at, spec);
  const first = await tenantClientOf(run, at);
  expectMatch(await runShell(run, `etcdc replace-login app -n ${run.namespace} --yes --wait`), /one more hour/);
  const second = await replacement(run, first, 'tls.key');
  await endOverlap(run, at);
  await untilRefused(first);
  await expectCanWrite(second);
  const { status } = await getCluster(run, 'etcd');
  assertInvariant(status?.revocation === undefined, 'the end of a replaced certificate restarts members');

  await run.api.delete(etcdUsers, at);
  await applyUser(run, at, spec);
  await expectCanWrite(await tenantClientOf(run, at));
  for (const each of [first, second]) expectMatch(await tryWrite(each), /permission denied/);
  run.logProgress('no certificate of the deleted EtcdUser works for the one that is applied again');
}

/** Moves the start of the hour in which a former login works into the past. */
const endOverlap = (run: ScenarioRun, at: ObjectRef): Promise<unknown> =>
  until('the hour of the former login to begin', async () => {
    const name = { namespace: run.namespace, name: grantsConfigMapName('etcd') };
    const stored = readGrants(await run.api.get(configMapKind, name));
    const own = stored.grants.find((grant) => grant.namespace === at.namespace && grant.name === at.name);
    if (own?.given?.shownAt === undefined) return { seen: JSON.stringify(own) };
    const ended = { ...own, given: { ...own.given, shownAt: own.given.shownAt - loginOverlapMs } };
    const grants = stored.grants.map((grant) => (grant === own ? ended : grant));
    return {
      is: await run.api.patch(configMapKind, name, { data: { [grantsKey]: JSON.stringify({ ...stored, grants }) } }),
    };
  });

async function leavesWhilePaused(run: ScenarioRun, spec: ClusterSpecInput, tenant: TenantClient): Promise<void> {
  const name = `${tenant.namespace}/${tenant.name}`;
  await applyCluster(run, 'etcd', { ...spec, paused: true });
  await untilCluster(run, 'etcd', 'to be paused', ({ status }) =>
    status?.phase === 'Paused' ? { is: true } : { seen: status?.phase ?? '' },
  );
  await run.api.delete(etcdUsers, tenant);
  await untilCluster(run, 'etcd', `to say that ${name} still has access`, ({ status }) => {
    const seen = JSON.stringify(status?.plan);
    return seen.includes(`still have access: ${name}`) ? { is: true } : { seen };
  });
  await expectCanWrite(tenant);
  expectMatch(await runShell(run, `etcdc users -n ${run.namespace}`), new RegExp(`${name} .*STILL HAS ACCESS`));
  await applyCluster(run, 'etcd', spec);
  await untilRefused(tenant);
  run.logProgress(`${name} has lost its access after the pause`);
}
