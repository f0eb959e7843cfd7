// Clients log in with a password alone, as docs/users.md says. The operator and its agents do so too.
import type { Pod } from '../../src/kube/objects.ts';
import {
  applyCluster,
  waitUntilUnlisted,
  getCluster,
  waitUntilSettled,
  type ClusterSpecInput,
} from '../support/e2e/etcdcluster.ts';
import { etcdctl } from '../support/e2e/etcdctl.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { expectNoSecretLeaks } from '../support/e2e/secret-leaks.ts';
import { etcdOperations, podKind, secretKind } from '../support/e2e/kinds.ts';
import { remainingPods, memberPods } from '../support/e2e/members.ts';
import { createSecret } from '../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { waitForSnapshot, createBackupClaim, createSnapshot } from '../support/e2e/snapshots.ts';
import { expectServedThroughout } from '../support/e2e/under-writer.ts';
import { until } from '../support/e2e/wait.ts';
import { startWriter } from '../support/e2e/writer.ts';

const wish = (requireCertificate: boolean): ClusterSpecInput => ({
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
  lane: 'calm',
  run: async (trial) => {
    await createSecret(trial, 'login', { password: 'first-password' });
    await applyCluster(trial, 'etcd', wish(false));
    await waitUntilSettled(trial, 'etcd');
    await expectClient(trial, 'etcd', [shop, 'put', '/shop/a', 'kept'], 'OK');
    await expectClient(trial, 'etcd', ['get', '/shop/a'], 'user name is empty');
    await createBackupClaim(trial);
    await createSnapshot(trial, 'first');
    await waitForSnapshot(trial, 'first');
    await replaceMember(trial);
    await applyCluster(trial, 'again', {
      ...wish(false),
      size: 1,
      bootstrap: { restore: { source: 'Snapshot', snapshotName: 'first' } },
    });
    await waitUntilSettled(trial, 'again');
    await expectClient(trial, 'again', [shop, 'get', '/shop/a'], 'kept');
    await until('the Secret of the agent to be gone', async () => {
      const all = await trial.api.list(secretKind, { namespace: trial.namespace });
      const left = all.map(({ metadata }) => metadata.name).filter((name) => name.startsWith('first-'));
      return left.length === 0 ? { is: true } : { seen: left.join() };
    });
    await expectNoSecretLeaks(trial);
  },
};

/** A running cluster gives up client certificates, loses the user of the operator, and gets its certificates back. */
export const passwordOnlyChange: Scenario = {
  name: 'password-only-change',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    await createSecret(trial, 'login', { password: 'first-password' });
    await applyCluster(trial, 'etcd', wish(true));
    await waitUntilSettled(trial, 'etcd');
    await expectMember(trial, [shop, 'put', '/shop/a', 'kept'], 'OK');
    await applyCluster(trial, 'etcd', wish(false));
    await waitUntilSettled(trial, 'etcd');
    await expectClient(trial, 'etcd', [shop, 'get', '/shop/a'], 'kept');
    await deleteUser(trial);
    await expectClient(trial, 'etcd', [shop, 'get', '/shop/a'], 'kept');
    await applyCluster(trial, 'etcd', wish(true));
    await waitUntilSettled(trial, 'etcd');
    await expectServedThroughout(await startWriter(trial, 'etcd'), 3);
    const all = await trial.api.list(secretKind, { namespace: trial.namespace });
    assertInvariant(
      !all.some(({ metadata }) => metadata.name === 'etcd-operator-login'),
      'the operator keeps its password',
    );
  },
};

async function replaceMember(trial: ScenarioRun): Promise<void> {
  const { clusterID = '', members: [{ name: member } = { name: '' }] = [] } =
    (await getCluster(trial, 'etcd')).status ?? {};
  const spec = { clusterName: 'etcd', type: 'ReplaceMember', clusterID, member, ignoreWindow: false } as const;
  await trial.api.create(etcdOperations, { metadata: { name: 'replace', namespace: trial.namespace }, spec });
  await waitUntilUnlisted(trial, 'etcd', member);
  await waitUntilSettled(trial, 'etcd');
}

async function deleteUser(trial: ScenarioRun): Promise<void> {
  const before = await memberPods(trial, 'etcd');
  const { data = {} } = await trial.api.get(secretKind, { namespace: trial.namespace, name: 'etcd-operator-login' });
  const operator = `--user=_operator:${atob(data['password'] ?? '')}`;
  await expectMember(trial, [operator, 'user', 'delete', '_operator'], 'deleted');
  await until('a member to restart', async () =>
    (await remainingPods(trial, 'etcd', before)).length < 3 ? { is: true } : { seen: 'the same Pods' },
  );
  await waitUntilSettled(trial, 'etcd');
  await expectMember(trial, [operator, 'user', 'get', '_operator'], 'root');
  assertInvariant((await remainingPods(trial, 'etcd', before)).length === 2, 'more than one member has restarted');
}

async function expectMember(trial: ScenarioRun, args: readonly string[], expected: string): Promise<void> {
  const said = await etcdctl(trial, 'svc/etcd-client', ...args).catch(String);
  assertInvariant(said.includes(expected), `etcdctl says ${said}, not ${expected}`);
}

/** Runs etcdctl in a Pod that has the CA, and no certificate. */
async function expectClient(
  trial: ScenarioRun,
  cluster: string,
  args: readonly string[],
  expected: string,
): Promise<void> {
  const { api, namespace } = trial;
  const [member] = await memberPods(trial, cluster);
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
  const said = await trial.kubectl(['logs', '--namespace', namespace, name]);
  // Its command has the password.
  await trial.kubectl(['delete', 'pod', '--namespace', namespace, name]);
  assertInvariant(said.includes(expected), `etcdctl says ${said}, not ${expected}`);
}
