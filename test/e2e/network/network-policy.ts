// Without a profile, the local cluster enforces no NetworkPolicy. So this scenario records the real connections, and
// evaluates each against the stored policies.
import { labels } from '../../../src/crd/labels.ts';
import { recordConnections, type RecordedConnection } from '../../support/e2e/connections.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { waitForBackedUp } from '../../support/e2e/histories.ts';
import { networkPolicyKind, podKind } from '../../support/e2e/kinds.ts';
import { memberPods } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { waitForSnapshot, createBackupClaim, createSnapshot, volumeDestination } from '../../support/e2e/snapshots.ts';
import { plainHTTP } from '../../support/e2e/tls-modes.ts';
import { until } from '../../support/e2e/wait.ts';
import { requestSwitch, standbyName, waitUntilReadyToSwitch, waitForSwitch } from '../../support/move-in/steps.ts';
import { admits, isolatingPolicies } from '../../support/network-policies.ts';
import {
  applyUser,
  secretOfUser,
  requireTLS,
  authDelegatingTo,
  tenantNamespace,
  untilUser,
} from '../../support/tenants/scenario.ts';

const app = (name: string) => ({ podSelector: { matchLabels: { [labels.name]: name } } });

export const networkPolicy: Scenario = {
  name: 'network-policy',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['Replaced'] },
  async run(run) {
    const connections = await recordConnections(run);
    await backupsAndTenant(run);
    await migration(run);
    judge(run, await connections());
    await repairAndRemoval(run);
  },
};

async function backupsAndTenant(run: ScenarioRun): Promise<void> {
  const user = { namespace: await tenantNamespace(run, 'shop'), name: 'app' };
  await createBackupClaim(run);
  await applyCluster(run, 'etcd', {
    size: 1,
    tls: requireTLS,
    auth: authDelegatingTo(`${run.namespace}-*`),
    backup: { destination: volumeDestination, history: {} },
    networkPolicy: { enabled: true },
  });
  await waitForBackedUp(run, 'True HistoryOnTime');
  await createSnapshot(run, 'first', { deletionPolicy: 'Retain' });
  await waitForSnapshot(run, 'first');
  await applyUser(run, user);
  await untilUser(run, user);
  const { endpoints = '' } = await secretOfUser(run, user);
  const files = ['--cacert=/login/ca.crt', '--cert=/login/tls.crt', '--key=/login/tls.key'];
  const put = [`--endpoints=${endpoints}`, ...files, 'put', `/apps/${user.namespace}/a`, 'b'];
  await runClient(run, { namespace: user.namespace, name: 'tenant', secret: 'app-etcd' }, put);
}

/** The source admits the feeder of the copy as a client. The application knows only the old Service. */
async function migration(run: ScenarioRun): Promise<void> {
  const { namespace } = run;
  const clients = [app('application')];
  await applyCluster(run, 'old', {
    size: 1,
    tls: plainHTTP,
    networkPolicy: { enabled: true, clients: [...clients, app('etcd-feeder')] },
  });
  const endpoint = (await waitUntilSettled(run, 'old')).status?.endpoint ?? '';
  const standby = { endpoints: { urls: [endpoint] }, services: ['old-client'] };
  await applyCluster(run, standbyName, { size: 3, tls: plainHTTP, standby, networkPolicy: { enabled: true, clients } });
  await waitUntilReadyToSwitch(run);
  await waitForSwitch(run, await requestSwitch(run));
  for (const name of ['application', 'unlisted'])
    await runClient(run, { namespace, name }, [`--endpoints=${endpoint}`, 'put', name, 'b']);
}

interface Client {
  readonly namespace: string;
  readonly name: string;
  /** Mounted at /login. */
  readonly secret?: string;
}

/** Runs etcdctl in a Pod of its own, until it has succeeded. */
async function runClient(
  run: ScenarioRun,
  { namespace, name, secret }: Client,
  args: readonly string[],
): Promise<void> {
  const [member] = await memberPods(run, 'etcd');
  const securityContext = {
    runAsNonRoot: true,
    runAsUser: 65532,
    allowPrivilegeEscalation: false,
    capabilities: { drop: ['ALL'] },
    seccompProfile: { type: 'RuntimeDefault' },
  };
  const container = {
    name: 'client',
    image: member?.spec?.containers[0]?.image ?? '',
    command: ['etcdctl', '--dial-timeout=30s', '--command-timeout=30s', ...args],
    volumeMounts: [{ name: 'login', mountPath: '/login' }],
    securityContext,
  };
  const volumes = [
    { name: 'login', ...(secret === undefined ? { emptyDir: {} } : { secret: { secretName: secret } }) },
  ];
  await run.api.create(podKind, {
    metadata: { namespace, name, labels: { [labels.name]: name } },
    spec: { restartPolicy: 'OnFailure', enableServiceLinks: false, containers: [container], volumes },
  });
  await until(`the client ${name} to succeed`, async () => {
    const { status } = await run.api.get(podKind, { namespace, name });
    return status?.phase === 'Succeeded' ? { is: true } : { seen: JSON.stringify(status?.containerStatuses) };
  });
}

function roleOf(pod: RecordedConnection['from']): string {
  if (typeof pod === 'string') return pod;
  const { [labels.name]: name = '', [labels.cluster]: cluster } = pod.metadata?.labels ?? {};
  return cluster === undefined ? name : `${name}(${cluster})`;
}

const kindOf = ({ from, to, port, isFromNode }: RecordedConnection): string =>
  `${isFromNode ? 'node' : roleOf(from)} > ${roleOf(to)}:${String(port)}`;

/** Without these, the evaluation would prove nothing. */
const expected = [
  'node > etcd(etcd):2381',
  'etcd-operator > etcd(etcd):2379',
  'etcd-snapshot > etcd(etcd):2379',
  'etcd-history > etcd(etcd):2379',
  'tenant > etcd(etcd):2379',
  'etcd-feeder(store) > etcd(old):2379',
  'etcd-feeder(store) > etcd(store):2379',
  'etcd-feeder(store) > etcd(store):2380',
  'etcd-operator > etcd-feeder(store):2390',
  'etcd-restore(store) > etcd-feeder(store):2390',
  'etcd(store) > etcd-feeder(store):2391',
  'etcd(store) > etcd(store):2380',
  'application > etcd(store):2379',
];

function judge(run: ScenarioRun, all: readonly RecordedConnection[]): void {
  const kindsOf = (some: readonly RecordedConnection[]) => [...new Set(some.map(kindOf))].sort();
  const kinds = kindsOf(all);
  run.logProgress(`${String(all.length)} connections: ${kinds.join(', ')}`);
  const missing = expected.filter((kind) => !kinds.includes(kind));
  assertInvariant(missing.length === 0, `these connections were not seen: ${missing.join(', ')}`);
  const open = kindsOf(all.filter(({ policies, to }) => isolatingPolicies(policies, to).length === 0));
  assertInvariant(open.length === 0, `no policy selects the destination of: ${open.join(', ')}`);
  const denied = kindsOf(all.filter((each) => !each.isFromNode && !admits(each.policies, each)));
  assertInvariant(denied.join() === 'unlisted > etcd(store):2379', `the policies deny: ${denied.join(', ')}`);
}

async function repairAndRemoval(run: ScenarioRun): Promise<void> {
  const { api, namespace } = run;
  const at = { namespace, name: 'etcd-members' };
  const rules = async () => JSON.stringify((await api.get(networkPolicyKind, at)).spec);
  const before = await rules();
  const isRepaired = async () => ((await rules()) === before ? { is: true } : { seen: await rules() });
  await api.patch(networkPolicyKind, at, { spec: { ingress: [{}] } });
  await until('the edited policy to be repaired', isRepaired);
  await api.delete(networkPolicyKind, at);
  await until('the deleted policy to be back', isRepaired);
  await applyCluster(run, 'etcd', { size: 1, tls: requireTLS, auth: authDelegatingTo(`${namespace}-*`) });
  await until('the policy to be deleted', async () => {
    const names = (await api.list(networkPolicyKind, { namespace })).map(({ metadata }) => metadata.name);
    return names.includes(at.name) ? { seen: names.join() } : { is: true };
  });
}
