// `kubectl etcdc clients`: real Pods are refused, each for another cause. The command names each Pod and its cause, and
// nobody else. The commands that it prints are run as they are.
import { secretKind } from '../../../src/kube/objects.ts';
import { issueAuthority, issueLeaf } from '../../../src/pki/issue.ts';
import type { ClientsReport } from '../../../src/plugin/clients/report.ts';
import type { Shell } from '../../support/documents/shell.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { deployments } from '../../support/e2e/kinds.ts';
import { memberPods } from '../../support/e2e/members.ts';
import { createNamespace, removeNamespace } from '../../support/e2e/namespace.ts';
import { shellOf, type } from '../../support/e2e/production.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { until } from '../../support/e2e/wait.ts';

export const refusedClients: Scenario = {
  name: 'refused-clients',
  level: 'full',
  group: 'namespace',
  async run(run) {
    await using shell = await shellOf(run);
    const other = `${run.namespace}-other`;
    await createNamespace(run.api, other);
    run.atEnd(() => removeNamespace(run.api, other));
    await applyCluster(run, 'etcd', { size: 3 });
    await applyCluster(run, 'closed', { size: 1, auth: { enabled: true, roles: [], users: [] } });
    await waitUntilSettled(run, 'etcd');
    await refusedConnections(run, shell, other);
    await waitUntilSettled(run, 'closed');
    await unknownUser(run, shell);
  },
};

const ca = ['--cacert=/tls/ca.crt'];
const files = [...ca, '--cert=/tls/tls.crt', '--key=/tls/tls.key'];

async function refusedConnections(run: ScenarioRun, shell: Shell, other: string): Promise<void> {
  await createBrokenSecrets(run);
  const host = `etcd-client.${run.namespace}.svc`;
  const https = `--endpoints=https://${host}:2379`;
  const [member] = await memberPods(run, 'etcd');
  const hostAliases = [{ ip: member?.status?.podIP, hostnames: ['db.example'] }];
  const secret = 'etcd-client-tls';
  const copy = `${run.namespace}-${secret}`;
  const clients: Readonly<Record<string, Client & { readonly cause?: string }>> = {
    good: { secret, args: [https, ...files] },
    plain: { cause: 'PlainHTTP', args: [`--endpoints=http://${host}:2379`] },
    bare: { cause: 'NoCertificate', secret, args: [https, ...ca] },
    expired: { cause: 'CertificateExpired', secret: 'expired', args: [https, ...files] },
    foreign: { cause: 'AnotherCA', secret: 'foreign', args: [https, ...files] },
    misnamed: {
      cause: 'WrongServerName',
      secret,
      args: ['--endpoints=https://db.example:2379', ...files],
      hostAliases,
    },
    far: { cause: 'DistrustsMembers', namespace: other, secret: copy, args: [https, ...files] },
  };
  await createSecret({ ...run, namespace: other }, copy, await filesOfAnotherCA());
  for (const [name, client] of Object.entries(clients)) await deploy(run, name, client);
  const expected = Object.entries(clients).flatMap(([name, { cause }]) => (cause ? [`${name} ${cause}`] : []));
  const report = await untilRefused(shell, 'etcd', expected);
  const readers = report.pods.map(({ name }) => deploymentOf(name)).toSorted();
  assertInvariant(readers.join() === 'bare,good,misnamed', `the Pods with the Secret are ${readers.join()}`);
  const isGoodForAYear = report.pods.every(
    ({ untilTime = '' }) => Date.parse(untilTime) > Date.now() + 365 * 86_400_000,
  );
  assertInvariant(isGoodForAYear, `the files of new Pods do not work for a year: ${JSON.stringify(report.pods)}`);
  run.logProgress(await type(run, shell, 'kubectl etcdc clients etcd', 'plain http', 'has expired', 'another CA'));
  await type(run, shell, 'kubectl etcdc status etcd', `clients: https://${host}.cluster.local:2379, Secret ${secret}`);

  await followCure(run, shell, report, 'DistrustsMembers');
  await untilWritten(shell, 'etcd', 'far');
  await untilWritten(shell, 'etcd', 'good');
}

async function unknownUser(run: ScenarioRun, shell: Shell): Promise<void> {
  await deploy(run, 'nobody', {
    secret: 'closed-client-tls',
    args: ['--endpoints=https://closed-client:2379', ...files],
  });
  const report = await untilRefused(shell, 'closed', ['nobody UnknownUser']);
  run.logProgress(await type(run, shell, 'kubectl etcdc clients closed', 'which etcd does not have'));
  await followCure(run, shell, report, 'UnknownUser');
  await untilWritten(shell, 'closed', 'nobody');
}

const lifetime = { startsAt: Date.now() - 7_200_000, endsAt: Date.now() + 86_400_000 };
const leaf = { commonName: 'client', names: [], ...lifetime };

async function filesOfAnotherCA(): Promise<Record<string, string>> {
  const authority = await issueAuthority('another', lifetime);
  const { certificate, key } = await issueLeaf(authority, leaf);
  return { 'ca.crt': authority.certificate, 'tls.crt': certificate, 'tls.key': key };
}

async function createBrokenSecrets(run: ScenarioRun): Promise<void> {
  const { data = {} } = (await run.api.get(secretKind, { namespace: run.namespace, name: 'etcd-client-ca' })) ?? {};
  const authority = { certificate: atob(data['tls.crt'] ?? ''), key: atob(data['tls.key'] ?? '') };
  const { certificate, key } = await issueLeaf(authority, { ...leaf, endsAt: Date.now() - 60_000 });
  await createSecret(run, 'expired', { 'ca.crt': authority.certificate, 'tls.crt': certificate, 'tls.key': key });
  await createSecret(run, 'foreign', { ...(await filesOfAnotherCA()), 'ca.crt': authority.certificate });
}

interface Client {
  /** Options of etcdctl. */
  readonly args: readonly string[];
  /** It is mounted at /tls. */
  readonly secret?: string;
  readonly namespace?: string;
  readonly hostAliases?: readonly object[];
}

/** A Deployment that takes a lock with its own name, and holds it. That writes a key. */
async function deploy(run: ScenarioRun, name: string, client: Client): Promise<void> {
  const { args, secret, namespace = run.namespace, hostAliases } = client;
  const [member] = await memberPods(run, 'etcd');
  const container = {
    name,
    image: member?.spec?.containers[0]?.image,
    command: ['etcdctl', ...args, 'lock', `/${name}`],
    volumeMounts: secret && [{ name: 'tls', mountPath: '/tls' }],
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
  };
  const spec = {
    containers: [container],
    volumes: secret && [{ name: 'tls', secret: { secretName: secret } }],
    hostAliases,
    terminationGracePeriodSeconds: 1,
    securityContext: { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: 'RuntimeDefault' } },
  };
  const labels = { app: name };
  const deployment: object = {
    metadata: { namespace, name },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
  await run.api.create(deployments, deployment);
  // It would replace each Pod that the removal of the namespace deletes.
  run.atEnd(() => run.api.delete(deployments, { namespace, name }));
}

const deploymentOf = (pod: string): string => pod.replace(/^.*\//, '').replace(/-.*/, '');

/** Until exactly these are refused, each as `DEPLOYMENT CAUSE`. */
const untilRefused = (shell: Shell, cluster: string, expected: readonly string[]): Promise<ClientsReport> =>
  until(`clients to name ${expected.join(', ')}`, async () => {
    const report: ClientsReport = JSON.parse(
      await shell.run([{ text: `kubectl etcdc clients ${cluster} -o json`, output: '' }]),
    );
    const seen = (report.refused ?? []).map(
      ({ pods, address, user, cause }) => `${pods.map(deploymentOf).join() || (address ?? user ?? '')} ${cause}`,
    );
    return seen.toSorted().join() === expected.toSorted().join() ? { is: report } : { seen: seen.join(', ') };
  });

/** Runs each command in the cure for this cause. */
async function followCure(run: ScenarioRun, shell: Shell, { refused = [] }: ClientsReport, cause: string) {
  const { action = '' } = refused.find((each) => each.cause === cause) ?? {};
  for (const [, command = ''] of action.matchAll(/`([^`]+)`/g)) await type(run, shell, command);
}

const untilWritten = (shell: Shell, cluster: string, client: string): Promise<boolean> =>
  until(`${client} to hold its lock`, async () => {
    const text = `kubectl etcdc ctl ${cluster} -- get /${client}/ --prefix --keys-only`;
    const seen = await shell.run([{ text, output: '' }]);
    return seen.includes(`/${client}/`) ? { is: true } : { seen };
  });
