// Live migration from another etcd: `move-in` prints the manifest of the standby, and `switch` starts the cutover.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { labels } from '../../crd/labels.ts';
import { isObjectName } from '../../crd/schema/patterns.ts';
import type { Secret, Service } from '../../kube/objects.ts';
import { hangingIndent } from '../../values/printable.ts';
import { clusterOf, commandFor, keyOf, type Command } from '../command.ts';
import { Complaint, nameArgument, type Kubectl } from '../kubectl.ts';
import { mountedBy, nameOf, namespaceOf, placeOfVariable, podNames, sourcesOf } from '../move-in/installation.ts';
import type { Container, Held, Holder, Installation, Policy, StatefulSet } from '../move-in/installation.ts';
import { commentOn, manifestOf, yamlOf } from '../move-in/manifest.ts';
import { clientListener, containerOf, listenerOf, settingsOf, type Settings } from '../move-in/settings.ts';
import { operate } from './tasks.ts';

export const moveIn: Command = {
  usage: 'STATEFULSET',
  does: 'Prints the manifest of a cluster that copies this etcd. Changes nothing',
  words: [1, 1],
  options: {
    name: { type: 'string', does: 'the name of the new cluster. Default: that of the StatefulSet, with -new' },
  },
  async run({ kubectl, words: [word = ''], options, say, warn }) {
    const set = await statefulSet(kubectl, word.replace(/^(sts|statefulsets?(\.apps)?)\//i, ''));
    const container = containerOf(set);
    if (container === undefined) throw new Complaint(`No container of the StatefulSet ${nameOf(set)} looks like etcd.`);
    const name = typeof options['name'] === 'string' ? options['name'] : usualName(set);
    const objects = await objectsOf(kubectl, set, container);
    checkName(name, objects);
    const settings = settingsOf(objects, container);
    const found = { ...objects, metrics: await metricsOf(kubectl, set, settings) };
    const manifest = manifestOf(found, settings, name);
    const comment = commentOn(manifest, found, name);
    say(`${comment}${yamlOf(manifest)}`);
    // In a file or a pipe, nobody sees it.
    if (!process.stdout.isTTY) warn(comment);
  },
};

async function statefulSet(kubectl: Kubectl, name: string): Promise<StatefulSet> {
  const found = await kubectl.read([
    'get',
    'statefulsets.apps',
    '--ignore-not-found',
    '--output=json',
    '--',
    nameArgument(name),
  ]);
  if (found !== '') return JSON.parse(found);
  throw new Complaint(
    `There is no StatefulSet ${name} in this namespace. To list all, run \`kubectl get statefulsets -A\`.`,
  );
}

const usualName = (set: StatefulSet): string =>
  `${nameOf(set)
    .replace(/^[^a-z]+/, '')
    .slice(0, 46)}-new`;

/**
 * Throws a CliError if the name is invalid, or collides with objects of the source. The operator takes no object that is not its own, and charts name theirs as
 * it does.
 */
function checkName(name: string, { set, services }: Installation): void {
  if (!/^[a-z]([-a-z0-9]{0,48}[a-z0-9])?$/.test(name))
    throw new Complaint('--name must have at most 50 lower case letters, digits and dashes, and start with a letter.');
  const foreign = services.filter(({ metadata }) => metadata?.labels?.[labels.cluster] !== name).map(nameOf);
  if (name === nameOf(set) || foreign.includes(`${name}-client`) || foreign.includes(`${name}-peers`))
    throw new Complaint(
      `Objects of the old members have names that a cluster ${name} needs. Choose another name with --name.`,
    );
}

/** Name suffixes of the Secrets in which charts keep a client certificate that no Pod mounts. */
const clientSecrets = ['root-client-certs', 'client-tls', 'client-certs', 'client'];

async function objectsOf(kubectl: Kubectl, set: StatefulSet, container: Container): Promise<Installation> {
  const named: readonly Holder[] = [
    ...mountedBy(set),
    ...sourcesOf(container),
    ...(container.env ?? []).flatMap((variable) => placeOfVariable(variable) ?? []),
    ...clientSecrets.map((end) => ({ kind: 'Secret', name: `${nameOf(set)}-${end}` }) as const),
  ];
  const holders = new Map(named.map((holder) => [`${holder.kind}/${holder.name}`, holder]));
  const [services, policies = '{}', ...held] = await Promise.all([
    kubectl.json<{ items: readonly Service[] }>(['get', 'services']),
    kubectl.ifAllowed(['get', 'networkpolicies.networking.k8s.io', '--output=json']),
    ...[...holders.values()].map((holder) => heldAt(kubectl, holder)),
  ]);
  const { items = [] }: { items?: readonly Policy[] } = JSON.parse(policies);
  return { set, services: services.items, policies: items, held: held.flat(), metrics: '' };
}

async function heldAt(kubectl: Kubectl, { kind, name }: Holder): Promise<readonly Held[]> {
  // Kubernetes accepts any text as the name of a mounted Secret.
  if (!isObjectName(name)) return [];
  const found = await kubectl.ifAllowed(['get', kind.toLowerCase(), '--output=json', '--', name]);
  if (found === undefined) return [];
  const { metadata, data = {} }: Secret = JSON.parse(found);
  const texts = Object.entries(data).map(([key, value]) => [
    key,
    kind === 'Secret' ? Buffer.from(value, 'base64').toString() : value,
  ]);
  return [{ kind, name, data: Object.fromEntries(texts), annotations: metadata?.annotations ?? {} }];
}

/** The metrics page of a source member, for its real version and quota. Kubernetes shows no certificate to a Pod, so this works only over http. */
async function metricsOf(kubectl: Kubectl, set: StatefulSet, settings: Settings): Promise<string> {
  const listeners = [listenerOf(settings, 'listen-metrics-urls'), clientListener(settings)];
  const port = listeners.find((each) => each?.scheme === 'http')?.port;
  if (port === undefined) return '';
  const pages = podNames(set).map((pod) => {
    const path = `/api/v1/namespaces/${namespaceOf(set)}/pods/${pod}:${String(port)}/proxy/metrics`;
    return kubectl.ifAllowed(['get', `--raw=${path}`, '--request-timeout=5s']);
  });
  return (await Promise.all(pages)).find((page) => page !== undefined) ?? '';
}

export const switchOver: Command = {
  usage: 'NAME',
  does: 'Lets a copy take over from its source. Writes stop for a moment',
  words: [1, 1],
  async run(call) {
    const cluster = await clusterOf(call);
    const why = whyNot(cluster);
    if (why !== undefined) throw new Complaint(hangingIndent(`${keyOf(cluster)} ${why}`));
    await operate(call, cluster, { type: 'Switch', ignoreWindow: false, clusterID: cluster.status?.clusterID ?? '' });
    call.say(`The next steps: ${commandFor(cluster, 'status')} -w\n`);
  },
};

function whyNot(cluster: EtcdCluster): string | undefined {
  const { standby, conditions = [] } = cluster.status ?? {};
  if (cluster.spec.standby === undefined)
    return 'is no copy of another etcd. `kubectl etcdc move-in` writes the manifest of one.';
  if (standby?.phase === 'TakenOver') return 'has already taken over.';
  const { status, message = 'No operator has looked at it yet.' } =
    conditions.find(({ type }) => type === 'ReadyToSwitch') ?? {};
  return status === 'True'
    ? undefined
    : `is not ready to switch. ${message}\nTo see more: ${commandFor(cluster, 'status')}`;
}
