// Clients log in with a password alone, as docs/users.md says. The operator and its agents do so too.
import type { Pod } from '../../../src/kube/objects.ts';
import {
  applyCluster,
  waitUntilUnlisted,
  getCluster,
  waitUntilSettled,
  type ClusterSpecInput,
} from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { expectNoSecretLeaks } from '../../support/e2e/secret-leaks.ts';
import { etcdOperations, podKind, secretKind } from '../../support/e2e/kinds.ts';
import { remainingPods, memberPods } from '../../support/e2e/members.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { waitForSnapshot, createBackupClaim, createSnapshot } from '../../support/e2e/snapshots.ts';
import { expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';

const wanted = (requireCertificate: boolean): ClusterSpecInput => ({
  size: 3,
  tls: { client: { mode: 'Require', requireCertificate }, peer: { mode: 'Require' } },
  auth: {
    enabled: true,
    roles: [{ name: 'all', permissions: [{ access: 'ReadWrite', prefix: '/' }] }],
    users: [
      { name: 'client', roles: ['all'] },
      { name: 'shop', roles: ['all'], passwordSecret: { name: 'login' } },
    ],
  },
});

const shop = '--user=shop:first-password';

export const passwordOnly: Scenario = {
  name: 'password-only',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    await createSecret(run, 'login', { password: 'first-password' });
    await applyCluster(run, 'etcd', wanted(false));
    await waitUntilSettled(run, 'etcd');
    await expectClient(run, 'etcd', [shop, 'put', '/shop/a', 'kept'], 'OK');
    await expectClient(run, 'etcd', ['get', '/shop/a'], 'user name is empty');
    await createBackupClaim(run);
    await createSnapshot(run, 'first');
    await waitForSnapshot(run, 'first');
    await replaceMember(run);
    await applyCluster(run, 'again', {
      ...wanted(false),
      size: 1,
      bootstrap: { restore: { source: 'Snapshot', snapshotName: 'first' } },
    });
    await waitUntilSettled(run, 'again');
    await expectClient(run, 'again', [shop, 'get', '/shop/a'], 'kept');
    await until('the Secret of the agent to be gone', async () => {
      const all = await run.api.list(secretKind, { namespace: run.namespace });
      const left = all.map(({ metadata }) => metadata.name).filter((name) => name.startsWith('first-'));
      return left.length === 0 ? { is: true } : { seen: left.join() };
    });
    await expectNoSecretLeaks(run);
  },
};

/** A running cluster gives up client certificates, loses the user of the operator, and gets its certificates back. */
export const passwordOnlyChange: Scenario = {
  name: 'password-only-change',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['AuthenticationOn'] },
  run: async (run) => {
    await createSecret(run, 'login', { password: 'first-password' });
    await applyCluster(run, 'etcd', wanted(true));
    await waitUntilSettled(run, 'etcd');
    await expectMember(run, [shop, 'put', '/shop/a', 'kept'], 'OK');
    await applyCluster(run, 'etcd', wanted(false));
    await waitUntilSettled(run, 'etcd');
    await expectClient(run, 'etcd', [shop, 'get', '/shop/a'], 'kept');
    await deleteUser(run);
    await expectClient(run, 'etcd', [shop, 'get', '/shop/a'], 'kept');
    await applyCluster(run, 'etcd', wanted(true));
    await waitUntilSettled(run, 'etcd');
    await expectServedThroughout(await startWriter(run, 'etcd'), 3);
    const all = await run.api.list(secretKind, { namespace: run.namespace });
    assertInvariant(
      !all.some(({ metadata }) => metadata.name === 'etcd-operator-login'),
      'the operator keeps its password',
    );
  },
};

async function replaceMember(run: ScenarioRun): Promise<void> {
  const { clusterID = '', members: [{ name: member } = { name: '' }] = [] } =
    (await getCluster(run, 'etcd')).status ?? {};
  const spec = { clusterName: 'etcd', type: 'ReplaceMember', clusterID, member, ignoreWindow: false } as const;
  await run.api.create(etcdOperations, { metadata: { name: 'replace', namespace: run.namespace }, spec });
  await waitUntilUnlisted(run, 'etcd', member);
  await waitUntilSettled(run, 'etcd');
}

async function deleteUser(run: ScenarioRun): Promise<void> {
  const before = await memberPods(run, 'etcd');
  const { data = {} } = await run.api.get(secretKind, { namespace: run.namespace, name: 'etcd-operator-login' });
  const operator = `--user=_operator:${atob(data['password'] ?? '')}`;
  await expectMember(run, [operator, 'user', 'delete', '_operator'], 'deleted');
  await until('a member to restart', async () =>
    (await remainingPods(run, 'etcd', before)).length < 3 ? { is: true } : { seen: 'the same Pods' },
  );
  await waitUntilSettled(run, 'etcd');
  await expectMember(run, [operator, 'user', 'get', '_operator'], 'root');
  assertInvariant((await remainingPods(run, 'etcd', before)).length === 2, 'more than one member has restarted');
}

async function expectMember(run: ScenarioRun, args: readonly string[], expected: string): Promise<void> {
  const said = await etcdctl(run, 'svc/etcd-client', ...args).catch(String);
  assertInvariant(said.includes(expected), `etcdctl says ${said}, not ${expected}`);
}

/** Runs etcdctl in a Pod that has the CA, and no certificate. */
async function expectClient(
  run: ScenarioRun,
  cluster: string,
  args: readonly string[],
  expected: string,
): Promise<void> {
  const { api, namespace } = run;
  const [member] = await memberPods(run, cluster);
  const { image = '', securityContext = {} } = member?.spec?.containers[0] ?? {};
  const endpoint = `https://${cluster}-client.${namespace}.svc:2379`;
  const items = [{ key: 'ca.crt', path: 'ca.crt' }];
  const pod: Pod = {
    metadata: { generateName: 'client-', namespace },
    spec: {
      restartPolicy: 'Never',
      securityContext: member?.spec?.securityContext ?? {},
      volumes: [{ name: 'ca', secret: { secretName: `${cluster}-client-tls`, items } }],
      containers: [
        {
          name: 'etcdctl',
          image,
          securityContext,
          command: [
            '/usr/local/bin/etcdctl',
            `--endpoints=${endpoint}`,
            '--cacert=/ca/ca.crt',
            '--dial-timeout=20s',
            ...args,
          ],
          volumeMounts: [{ name: 'ca', mountPath: '/ca' }],
        },
      ],
    },
  };
  const { name } = (await api.create(podKind, pod)).metadata;
  await until(`${name} to end`, async () => {
    const phase = (await api.get(podKind, { namespace, name })).status?.phase ?? '';
    return ['Succeeded', 'Failed'].includes(phase) ? { is: true } : { seen: phase };
  });
  const said = await run.kubectl(['logs', '--namespace', namespace, name]);
  // Its command has the password.
  await run.kubectl(['delete', 'pod', '--namespace', namespace, name]);
  assertInvariant(said.includes(expected), `etcdctl says ${said}, not ${expected}`);
}
