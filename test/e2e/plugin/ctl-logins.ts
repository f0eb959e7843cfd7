// `kubectl etcdc ctl` with authentication: each kind of login, and what a script expects of etcdctl.
import { etcdUsers } from '../../../src/crd/kinds.ts';
import { issueAuthority, issueLeaf } from '../../../src/pki/issue.ts';
import type { Shell } from '../../support/documents/shell.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { podKind } from '../../support/e2e/kinds.ts';
import { memberPods } from '../../support/e2e/members.ts';
import { createNamespace, removeNamespace } from '../../support/e2e/namespace.ts';
import { shellOf, type } from '../../support/e2e/production.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { until } from '../../support/e2e/wait.ts';

export const ctlLogins: Scenario = {
  name: 'ctl-logins',
  level: 'full',
  group: 'namespace',
  async run(run) {
    await using shell = await shellOf(run);
    const tenant = `${run.namespace}-tenant`;
    await createNamespace(run.api, tenant);
    run.atEnd(() => removeNamespace(run.api, tenant));
    await createSecret(run, 'login', { password: 'with $(a) line break\n' });
    const auth = {
      enabled: true,
      roles: [],
      users: [{ name: 'nobody', passwordSecret: { name: 'login' } }],
      delegations: [{ namespaces: [tenant], prefix: '/shop/' }],
    };
    await applyCluster(run, 'etcd', { size: 1, auth, networkPolicy: { enabled: true } });
    const tls = { client: { requireCertificate: false } };
    await applyCluster(run, 'passwords', { size: 1, auth: { enabled: true, roles: [], users: [] }, tls });
    await applyWithOwnCertificate(run, 'own');
    await waitUntilSettled(run, 'etcd');
    const before = await memberVersions(run);

    await asRoot(run, shell);
    await asEtcdUser(run, shell, run.namespace, 'Certificate');
    await asEtcdUser(run, shell, tenant, 'Password');
    const denied = 'kubectl etcdc ctl etcd --user=nobody -- get /shop/a || true';
    await type(run, shell, denied, 'permission denied', 'Secret login ends with a line break');
    await type(
      run,
      shell,
      "kubectl etcdc ctl etcd -- --user $'nobody:with $(a) line break\\n' user get nobody",
      'User: nobody',
    );
    await type(
      run,
      shell,
      'timeout --preserve-status 15 kubectl etcdc ctl etcd -- watch /a || echo "code $?"',
      'code 143',
    );
    assertInvariant((await memberVersions(run)) === before, 'the Pod of the member has changed');

    await waitUntilSettled(run, 'passwords');
    await type(run, shell, 'kubectl etcdc ctl passwords -- user list', '_operator');
    await waitUntilSettled(run, 'own');
    await type(run, shell, 'kubectl etcdc ctl own -- put /a b', 'OK');
    await type(run, shell, 'kubectl etcdc ctl own -- endpoint status --cluster || true', 'needs the names localhost');
    await until('each Pod of ctl to be gone', async () => {
      const pods = await Promise.all([run.namespace, tenant].map((namespace) => run.api.list(podKind, { namespace })));
      const left = pods.flat().filter(({ metadata }) => metadata.name.includes('-ctl-'));
      return left.length === 0 ? { is: true } : { seen: left.map(({ metadata }) => metadata.name).join() };
    });
  },
};

/** A cluster whose server certificate has only the names of the Service, and not `localhost`. */
async function applyWithOwnCertificate(run: ScenarioRun, name: string): Promise<void> {
  const lifetime = { startsAt: Date.now() - 3_600_000, endsAt: Date.now() + 365 * 86_400_000 };
  const authority = await issueAuthority('company', lifetime);
  const service = `${name}-client.${run.namespace}.svc`;
  const names = [service, `${service}.cluster.local`];
  const { certificate, key } = await issueLeaf(authority, { commonName: name, names, ...lifetime });
  await createSecret(run, 'company', { 'ca.crt': authority.certificate, 'tls.crt': certificate, 'tls.key': key });
  await applyCluster(run, name, { size: 1, tls: { client: { issuer: { type: 'Secret', secretName: 'company' } } } });
}

const memberVersions = async (run: ScenarioRun): Promise<string> =>
  JSON.stringify((await memberPods(run, 'etcd')).map(({ metadata, spec }) => [metadata.uid, spec]));

async function asRoot(run: ScenarioRun, shell: Shell): Promise<void> {
  await type(run, shell, "printf 'from\\nstdin' | kubectl etcdc ctl etcd -- put /shop/a", 'OK');
  await type(run, shell, "printf '\\nput /secret 1\\n\\n\\n' | kubectl etcdc ctl etcd --user=root -- txn", 'SUCCESS');
  const file = await type(
    run,
    shell,
    'kubectl etcdc ctl etcd -- get /shop/ --prefix -w json > shop.json; cat shop.json',
  );
  assertInvariant(atob(JSON.parse(file).kvs[0].value) === 'from\nstdin', `the export is ${file}`);
  await type(run, shell, 'kubectl etcdc ctl etcd -- get || echo "code $?"', 'code 128');
}

async function asEtcdUser(run: ScenarioRun, shell: Shell, namespace: string, login: string): Promise<void> {
  const permissions = [{ access: 'Read', prefix: '/shop/' }];
  const spec = { cluster: { namespace: run.namespace, name: 'etcd' }, login, permissions };
  const user: object = { metadata: { namespace, name: 'api' }, spec };
  await run.api.create(etcdUsers, user);
  await type(
    run,
    shell,
    `kubectl wait -n ${namespace} etcdusers.etcdoperator.dev/api --for=condition=Ready --timeout=3m`,
  );
  const ctl = `kubectl etcdc ctl etcd --user=${namespace === run.namespace ? '' : `${namespace}/`}api --`;
  await type(
    run,
    shell,
    `${ctl} get /shop/a; ${ctl} get /secret || echo "code $?"`,
    'stdin',
    'permission denied',
    'code 1',
  );
}
