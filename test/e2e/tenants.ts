// Two tenants share a cluster. Each has only its Secret and etcdctl, and tries all that test/support/tenants/attempts.ts lists.
import { etcdUsers } from '../../src/crd/kinds.ts';
import { annotations } from '../../src/crd/labels.ts';
import { applyCluster, waitUntilSettled, untilCluster, type ClusterSpecInput } from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { namespaces, secretKind } from '../support/e2e/kinds.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { expectServedThroughout } from '../support/e2e/under-writer.ts';
import { until } from '../support/e2e/wait.ts';
import { startWriter } from '../support/e2e/writer.ts';
import { findUnexpectedAnswers } from '../support/tenants/attempts.ts';
import {
  applyUser,
  etcdctlWith,
  expectMatch,
  tenantClientOf,
  secretOfUser,
  requireTLS,
  authDelegatingTo,
  runShell,
  tenantNamespace,
  untilRefused,
  tryWrite,
  expectCanWrite,
  type TenantClient,
} from '../support/tenants/scenario.ts';

export const tenants: Scenario = {
  name: 'tenants',
  level: 'full',
  lane: 'calm',
  onlyLocal: true,
  run: async (trial) => {
    // The name of one namespace begins with that of the other.
    const shop = await tenantNamespace(trial, 'shop');
    const shopping = await tenantNamespace(trial, 'shopping');
    const wish = { size: 3, tls: requireTLS, auth: authDelegatingTo(shop, shopping) };
    await applyCluster(trial, 'etcd', wish);
    const [certificate, password, otherCertificate, otherPassword] = await Promise.all([
      join(trial, shop, 'Certificate'),
      join(trial, shop, 'Password'),
      join(trial, shopping, 'Certificate'),
      join(trial, shopping, 'Password'),
    ]);
    await waitUntilSettled(trial, 'etcd');
    const writer = await startWriter(trial, 'etcd');
    for (const tenant of [certificate, password]) await isConfined(trial, tenant, otherCertificate);
    for (const tenant of [otherCertificate, otherPassword]) await isConfined(trial, tenant, password);
    await certificateAloneOpensNothing(trial, password);
    for (const tenant of [certificate, password]) await connects(trial, tenant);

    const replaced = [await replacePassword(trial, password), await replaceCertificate(trial, certificate)];
    await leavesWhilePaused(trial, wish, otherCertificate);
    await expectCanWrite(otherPassword);
    await trial.api.delete(namespaces, { name: shop });
    for (const tenant of [certificate, password, ...replaced]) await untilRefused(tenant);
    trial.logProgress('no login of the deleted namespace works');
    await expectCanWrite(otherPassword);
    await expectServedThroughout(writer, 3);
  },
};

/** Over https, where members ask for no certificate. */
export const tenantsWithPasswords: Scenario = {
  name: 'tenants-with-passwords',
  level: 'full',
  lane: 'calm',
  onlyLocal: true,
  run: async (trial) => {
    const shop = await tenantNamespace(trial, 'shop');
    const blog = await tenantNamespace(trial, 'blog');
    const tls = { ...requireTLS, client: { mode: 'Require', requireCertificate: false } } as const;
    await applyCluster(trial, 'etcd', { size: 1, tls, auth: authDelegatingTo(shop, blog) });
    const [tenant, other] = await Promise.all([join(trial, shop), join(trial, blog)]);
    await isConfined(trial, tenant, other);
    await connects(trial, tenant);
    const next = await replacePassword(trial, tenant);
    await trial.api.delete(etcdUsers, tenant);
    for (const each of [tenant, next]) await untilRefused(each);
    await expectCanWrite(other);
  },
};

async function join(trial: ScenarioRun, namespace: string, login?: string): Promise<TenantClient> {
  const at = { namespace, name: login?.toLowerCase() ?? 'app' };
  await applyUser(trial, at, login === undefined ? {} : { login });
  return tenantClientOf(trial, at);
}

async function isConfined(trial: ScenarioRun, tenant: TenantClient, other: TenantClient): Promise<void> {
  const surprises = await findUnexpectedAnswers({ tenant, other, minor: '3.6', file: 'saved.db' });
  assertInvariant(
    surprises.length === 0,
    `${tenant.namespace}/${tenant.name} gets other answers:\n${surprises.join('\n')}`,
  );
  trial.logProgress(`${tenant.namespace}/${tenant.name} has its own keys, and no others`);
}

/** The Secret of a password also has a certificate, because members ask each client for one. */
async function certificateAloneOpensNothing(trial: ScenarioRun, { secret, prefix }: TenantClient): Promise<void> {
  const etcdctl = await etcdctlWith(trial, { ...secret, password: undefined });
  expectMatch(await tryWrite({ etcdctl, prefix }), /user name is empty|permission denied/);
}

async function connects(trial: ScenarioRun, { namespace, name, prefix }: TenantClient): Promise<void> {
  const script = `eval "$(etcdc connect ${name} -n ${namespace} --only=etcdctl)"; ctl put ${prefix}printed 1`;
  expectMatch(await runShell(trial, script), /^OK$/);
}

/** Both logins work afterwards. */
async function replacement(trial: ScenarioRun, former: TenantClient, key: string): Promise<TenantClient> {
  await until(`another ${key} in the Secret`, async () =>
    (await secretOfUser(trial, former))[key] === former.secret[key] ? { seen: 'the same' } : { is: true },
  );
  const next = await tenantClientOf(trial, former);
  for (const each of [former, next]) await expectCanWrite(each);
  trial.logProgress(`${former.namespace}/${former.name} has another ${key}, and the former one still works`);
  return next;
}

async function replacePassword(trial: ScenarioRun, former: TenantClient): Promise<TenantClient> {
  await trial.api.patch(etcdUsers, former, { metadata: { annotations: { [annotations.replaceLogin]: 'now' } } });
  const next = await replacement(trial, former, 'password');
  const { status } = await trial.api.get(etcdUsers, former);
  const names = [former.secret['username'], next.secret['username'], status?.username];
  assertInvariant(
    names[0] !== names[1] && names[1] === names[2],
    `before, in the Secret, and in the status: ${names.join()}`,
  );
  return next;
}

async function replaceCertificate(trial: ScenarioRun, former: TenantClient): Promise<TenantClient> {
  await trial.api.delete(secretKind, { namespace: former.namespace, name: `${former.name}-etcd` });
  return replacement(trial, former, 'tls.key');
}

async function leavesWhilePaused(trial: ScenarioRun, wish: ClusterSpecInput, tenant: TenantClient): Promise<void> {
  const name = `${tenant.namespace}/${tenant.name}`;
  await applyCluster(trial, 'etcd', { ...wish, paused: true });
  await untilCluster(trial, 'etcd', 'to be paused', ({ status }) =>
    status?.phase === 'Paused' ? { is: true } : { seen: status?.phase ?? '' },
  );
  await trial.api.delete(etcdUsers, tenant);
  await untilCluster(trial, 'etcd', `to say that ${name} still has access`, ({ status }) => {
    const seen = JSON.stringify(status?.plan);
    return seen.includes(`still have access: ${name}`) ? { is: true } : { seen };
  });
  await expectCanWrite(tenant);
  expectMatch(await runShell(trial, `etcdc users -n ${trial.namespace}`), new RegExp(`${name} .*STILL HAS ACCESS`));
  await applyCluster(trial, 'etcd', wish);
  await untilRefused(tenant);
  trial.logProgress(`${name} has lost its access after the pause`);
}
