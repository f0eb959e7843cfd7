// An etcd that no operator runs, as a StatefulSet with three members in the namespace of a scenario.
import type { Kind } from '../../../src/kube/objects.ts';
import type { Container, StatefulSet } from '../../../src/plugin/move-in/installation.ts';
import { ensureImage, imageReference } from '../../../tools/build/images.ts';
import {
  ecKeyPair,
  caExtension,
  buildCertificate,
  subjectAltNames,
  onlyForClients,
  type BuiltCertificate,
} from '../builders/any-certificate.ts';
import { disruptionBudgetKind, podKind, serviceKind } from '../e2e/kinds.ts';
import { createSecret } from '../e2e/s3.ts';
import type { ScenarioRun } from '../e2e/scenario.ts';
import { until } from '../e2e/wait.ts';
import type { Source } from './source.ts';

/** The API descriptor of the Kubernetes kind StatefulSet. */
const statefulSets: Kind<StatefulSet> = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  plural: 'statefulsets',
  namespaced: true,
};

/** The labels of the source etcd's StatefulSet, Pods and Services. */
const labels = {
  'app.kubernetes.io/name': 'etcd',
  'app.kubernetes.io/instance': 'etcd',
  'app.kubernetes.io/component': 'etcd',
};
/** The Pod names of the source etcd's StatefulSet, which are also its member names. */
export const members = ['etcd-0', 'etcd-1', 'etcd-2'];
/** The DNS name of a Pod of the source etcd's StatefulSet. */
export const hostOf = ({ namespace }: ScenarioRun, pod: string) =>
  `${pod}.etcd-headless.${namespace}.svc.cluster.local`;
/** The value of `--initial-cluster` for the source etcd's StatefulSet. */
export const peersOf = (run: ScenarioRun) => members.map((pod) => `${pod}=http://${hostOf(run, pod)}:2380`).join();
/** The restricted security context of the containers in the source etcd's Pods. */
const securityContext = { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } };
/** The environment variable POD, which the downward API sets to the Pod's name. */
const podNameVariable = { name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } };

/**
 * Installs the source etcd as a StatefulSet with its Services and PodDisruptionBudget, and waits until it is ready.
 * The official image has no shell, so the Pod brings one. Each Secret is mounted at its path.
 */
async function install(
  run: ScenarioRun,
  container: Partial<Container>,
  secrets: Readonly<Record<string, string>>,
): Promise<void> {
  const { api, namespace } = run;
  await run.local?.loadImage((await ensureImage('busybox', () => undefined)).archive);
  const ports = [
    { name: 'client', port: 2379, targetPort: 'client' },
    { name: 'peer', port: 2380, targetPort: 'peer' },
  ];
  const metadata = { name: 'etcd', namespace, labels };
  await api.create(serviceKind, { metadata, spec: { selector: labels, ports } });
  const headless = { selector: labels, ports, clusterIP: 'None', publishNotReadyAddresses: true };
  await api.create(serviceKind, { metadata: { ...metadata, name: 'etcd-headless' }, spec: headless });
  await api.create(disruptionBudgetKind, {
    metadata,
    spec: { minAvailable: '51%', selector: { matchLabels: labels } },
  });
  const tools = { name: 'tools', mountPath: '/tools' };
  const mounts = Object.entries(secrets).map(([name, mountPath]) => ({ name, mountPath }));
  const shell = {
    name: 'shell',
    image: await imageReference('busybox'),
    command: ['/bin/cp', '/bin/busybox', '/tools'],
  };
  const etcd = {
    name: 'etcd',
    ports: ports.map(({ name, port }) => ({ name, containerPort: port })),
    volumeMounts: [{ name: 'data', mountPath: '/bitnami/etcd' }, tools, ...mounts],
    securityContext,
    resources: { requests: { cpu: '100m', memory: '128Mi' } },
    ...container,
  };
  const pod = {
    securityContext: { runAsNonRoot: true, runAsUser: 1001, fsGroup: 1001, seccompProfile: { type: 'RuntimeDefault' } },
    enableServiceLinks: false,
    initContainers: [{ ...shell, securityContext, volumeMounts: [tools] }],
    containers: [etcd],
    volumes: [{ name: 'tools', emptyDir: {} }, ...mounts.map(({ name }) => ({ name, secret: { secretName: name } }))],
  };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const spec = {
    replicas: members.length,
    serviceName: 'etcd-headless',
    podManagementPolicy: 'Parallel',
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: pod },
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }],
  };
  await api.create(statefulSets, { metadata, spec });
  await waitUntilAllReady(run);
  run.atEnd(() => api.delete(statefulSets, { namespace, name: 'etcd' }, { propagationPolicy: 'Orphan' }));
}

/** Waits until all three Pods of the source etcd's StatefulSet are ready. */
const waitUntilAllReady = ({ api, namespace }: ScenarioRun): Promise<unknown> =>
  until('three old members to be ready', async () => {
    const found = await api.list(podKind, { namespace, labels: 'app.kubernetes.io/instance=etcd' });
    const ready = found.filter(({ status }) => status?.containerStatuses?.[0]?.ready === true);
    return ready.length === members.length ? { is: true } : { seen: `${ready.length} are ready` };
  });

/** The client URLs of the source etcd's Service and of each of its members. */
const addressesOf = (run: ScenarioRun, scheme: string): Omit<Source, 'client'> => ({
  endpoint: `${scheme}://etcd.${run.namespace}.svc:2379`,
  urls: members.map((pod) => `${scheme}://${hostOf(run, pod)}:2379`),
});

/**
 * Returns a function that kills the leader of an http source. The process is found in advance, so that it dies without
 * delay.
 */
export async function prepareSourceLeaderKill(run: ScenarioRun): Promise<() => void> {
  const { api, local, namespace } = run;
  await waitUntilAllReady(run);
  const name = await until('a leader of the old members', async () => {
    const pages = members.map((pod) =>
      api.raw('GET', `/api/v1/namespaces/${namespace}/pods/${pod}:2379/proxy/metrics`),
    );
    const leader = members[(await Promise.all(pages)).findIndex((page) => page.includes('\netcd_server_is_leader 1'))];
    return leader === undefined ? { seen: 'none' } : { is: leader };
  });
  const send = await local?.preparePodSignal({ namespace, name, container: 'etcd' });
  return () => send?.('SIGKILL');
}

/**
 * A Bitnami-style entrypoint for etcd: at each restart, a member whose cluster still works leaves it, deletes its data,
 * and rejoins as a voter.
 */
const startScript = `
ctl() { etcdctl --endpoints="$OTHERS" --user="root:$ETCD_ROOT_PASSWORD" --command-timeout=2s "$@"; }
own() { /tools/busybox grep "$ETCD_INITIAL_ADVERTISE_PEER_URLS"; }
if [ -e /bitnami/etcd/has-run ] && ctl endpoint health >/dev/null && members=$(ctl member list); then
  id=$(echo "$members" | own | /tools/busybox cut -d, -f1)
  [ -z "$id" ] || ctl member remove "$id"
  until members=$(ctl member list); do /tools/busybox sleep 1; done
  if ! echo "$members" | own; then
    /tools/busybox rm -rf "$ETCD_DATA_DIR"
    until ctl member add "$ETCD_NAME" --peer-urls="$ETCD_INITIAL_ADVERTISE_PEER_URLS" || ctl member list | own; do
      /tools/busybox sleep 1
    done
    export ETCD_INITIAL_CLUSTER_STATE=existing
  fi
fi
: >/bitnami/etcd/has-run
exec etcd`;

/** The password of root in the Bitnami-style source etcd. */
const rootPassword = 'password-of-root';
/** `user:password` of the application's user in the Bitnami-style source etcd. */
const shopCredentials = 'shop:password-of-shop';

/** Installs a source etcd for a migration, with the names, users, tokens and probes of Bitnami's chart. */
export async function installLikeBitnami(run: ScenarioRun): Promise<Source> {
  await createSecret(run, 'etcd', { 'etcd-root-password': rootPassword });
  const key = ecKeyPair('P-256').privateKey.export({ type: 'sec1', format: 'pem' });
  await createSecret(run, 'etcd-jwt-token', { 'jwt-token.pem': key });
  const service = `http://etcd.${run.namespace}.svc.cluster.local:2379`;
  const variables = {
    OTHERS: service,
    ETCD_NAME: '$(POD)',
    ETCD_DATA_DIR: '/bitnami/etcd/data',
    ETCD_AUTH_TOKEN: 'jwt,priv-key=/opt/bitnami/etcd/certs/token/jwt-token.pem,sign-method=ES256,ttl=10m',
    ETCD_BCRYPT_COST: '4',
    ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379',
    ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2380',
    ETCD_ADVERTISE_CLIENT_URLS: `http://${hostOf(run, '$(POD)')}:2379,${service}`,
    ETCD_INITIAL_ADVERTISE_PEER_URLS: `http://${hostOf(run, '$(POD)')}:2380`,
    ETCD_INITIAL_CLUSTER: peersOf(run),
    ETCD_INITIAL_CLUSTER_TOKEN: 'etcd-cluster-k8s',
  };
  const password = {
    name: 'ETCD_ROOT_PASSWORD',
    valueFrom: { secretKeyRef: { name: 'etcd', key: 'etcd-root-password' } },
  };
  const container = {
    image: await imageReference('etcd-3.5'),
    command: ['/tools/busybox', 'sh', '-c', startScript],
    env: [podNameVariable, password, ...Object.entries(variables).map(([name, value]) => ({ name, value }))],
    readinessProbe: {
      httpGet: { path: '/health', port: 'client' },
      periodSeconds: 2,
      timeoutSeconds: 5,
      failureThreshold: 5,
    },
  };
  await install(run, container, { 'etcd-jwt-token': '/opt/bitnami/etcd/certs/token' });
  const etcdctl = ['exec', `--namespace=${run.namespace}`, 'etcd-0', '--container=etcd', '--', 'etcdctl'];
  for (const command of [
    `user add root:${rootPassword}`,
    `user add ${shopCredentials}`,
    'role add shop',
    'role grant-permission shop readwrite /writer/ --prefix',
    'user grant-role shop shop',
    'auth enable',
  ])
    await run.kubectl([...etcdctl, ...command.split(' ')]);
  return { ...addressesOf(run, 'http'), client: { user: shopCredentials } };
}

/**
 * Installs a source etcd with client TLS, set by flags, from its own CA and under the key names of cfssl. `issue` puts
 * another certificate into a Secret.
 */
export async function installWithTLS(
  run: ScenarioRun,
): Promise<Source & { issue(secret: string, names: readonly string[]): Promise<void> }> {
  const authority = buildCertificate('old-ca', { extensions: [caExtension()], days: [-2, 3650] });
  const serverFor = (names: readonly string[]) =>
    buildCertificate('server', { issuer: authority, extensions: [subjectAltNames(...names)] });
  const store = (name: string, { pem, key }: BuiltCertificate) =>
    createSecret(run, name, { 'ca.crt': authority.pem, 'tls.crt': pem, 'tls.key': key });
  const { pem, key } = serverFor([hostOf(run, '*'), `etcd.${run.namespace}.svc`, 'localhost']);
  await createSecret(run, 'etcd-certs', { 'ca.pem': authority.pem, 'server.pem': pem, 'server-key.pem': key });
  await store('shop', buildCertificate('shop', { issuer: authority, extensions: [onlyForClients] }));
  const args = [
    '--name=$(POD)',
    '--data-dir=/bitnami/etcd/data',
    '--listen-client-urls=https://0.0.0.0:2379',
    '--listen-peer-urls=http://0.0.0.0:2380',
    '--listen-metrics-urls=http://0.0.0.0:2381',
    `--advertise-client-urls=https://${hostOf(run, '$(POD)')}:2379`,
    `--initial-advertise-peer-urls=http://${hostOf(run, '$(POD)')}:2380`,
    `--initial-cluster=${peersOf(run)}`,
    '--auto-compaction-retention=1',
    '--client-cert-auth',
    '--trusted-ca-file=/pki/ca.pem',
    '--cert-file=/pki/server.pem',
    '--key-file=/pki/server-key.pem',
  ];
  const readinessProbe = {
    httpGet: { path: '/health', port: 2381 },
    periodSeconds: 2,
    timeoutSeconds: 5,
    failureThreshold: 5,
  };
  await install(
    run,
    { image: await imageReference('etcd-3.6'), command: ['etcd'], args, env: [podNameVariable], readinessProbe },
    { 'etcd-certs': '/pki' },
  );
  return {
    ...addressesOf(run, 'https'),
    client: { secret: 'shop' },
    issue: (secret, names) => store(secret, serverFor(names)),
  };
}

/**
 * Installs a source etcd whose Pods remove their member in a preStop hook. The shell passes no SIGTERM on, so the hook
 * has time also on a slow node.
 */
export async function installWithPreStopHook(run: ScenarioRun): Promise<Source> {
  const flags = [
    '--name=$(POD)',
    '--data-dir=/bitnami/etcd/data',
    '--log-outputs=stderr,/bitnami/etcd/log',
    '--listen-client-urls=http://0.0.0.0:2379',
    '--listen-peer-urls=http://0.0.0.0:2380',
    `--advertise-client-urls=http://${hostOf(run, '$(POD)')}:2379`,
    `--initial-advertise-peer-urls=http://${hostOf(run, '$(POD)')}:2380`,
    `--initial-cluster=${peersOf(run)}`,
  ];
  const shell = ['/tools/busybox', 'sh', '-c'];
  const container = {
    image: await imageReference('etcd-3.6'),
    command: [...shell, `etcd ${flags.join(' ')}; exit 1`],
    env: [podNameVariable],
    lifecycle: { preStop: { exec: { command: [...shell, 'read id </tools/id && etcdctl member remove $id'] } } },
    readinessProbe: { httpGet: { path: '/health', port: 'client' }, periodSeconds: 2, timeoutSeconds: 5 },
  };
  await install(run, container, {});
  for (const pod of members)
    await runInPod(run, pod, `etcdctl member list | $B grep ', ${pod},' | $B cut -d, -f1 >/tools/id`);
  return { ...addressesOf(run, 'http'), client: {} };
}

/** Runs a script in the container of etcd. `$B` is busybox. */
export const runInPod = (run: ScenarioRun, pod: string, script: string): Promise<string> =>
  run.kubectl([
    ...`exec -n ${run.namespace} ${pod} -c etcd -- /tools/busybox sh -ec`.split(' '),
    `B=/tools/busybox; ${script}`,
  ]);
