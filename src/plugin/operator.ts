// Asks the operator that works in the namespace of a cluster. Its debug pages are only reachable from inside its Pod,
// so kubectl forwards a port.
import { isObjectName } from '../crd/schema/patterns.ts';
import type { Detail } from '../explain/explain.ts';
import { leaseKind, type Lease } from '../kube/objects.ts';
import { namespaceLeaseName } from '../kube/sharding/namespace-leases.ts';
import { observationAgesOf } from '../kube/sharding/observation-ages.ts';
import { replicaOwning } from '../kube/sharding/shard-table.ts';
import { tryParseJSON } from '../values/json.ts';
import { namespaceOfKey, splitKey, joinKey } from '../values/object-key.ts';
import { quoteIfUnusual } from '../values/sentence.ts';
import { isOverdue, type NamespaceHeartbeat, type OperatorHeartbeat } from './freshness.ts';
import { CliError, KubectlError, nameArgument, type Kubectl } from './kubectl.ts';
import { tryListObjects, type ListScope } from './list.ts';
import { withPortForward } from './port-forward.ts';
import { formatAge } from './text.ts';

/** Fetches the operator's debug page for this cluster, `namespace/name`, through a port-forward. */
export async function fetchDebugPage(
  kubectl: Kubectl,
  page: '/explain' | '/explain.json' | '/observed',
  cluster: string,
  detail: Detail = 'all',
): Promise<string> {
  const { namespace, pod } = await findOwningReplica(kubectl, namespaceOfKey(cluster));
  return withPortForward(kubectl, { namespace, pod, port: debugPort }, async (port) => {
    // Whoever can write the Lease chooses the Pod. A redirect would let that Pod send requests from the user's machine.
    const query = `${detail === 'brief' ? 'brief&' : ''}cluster=${cluster}`;
    const answer = await fetch(`http://127.0.0.1:${String(port)}${page}?${query}`, { redirect: 'manual' });
    const text = await answer.text();
    if (answer.ok) return text;
    throw new CliError(text.trim());
  });
}

const debugPort = 8082;

/** Finds the Pod of the operator replica that reconciles this namespace, by its Leases. */
export async function findOwningReplica(kubectl: Kubectl, namespace: string) {
  const installation = await readLease(kubectl, joinKey(namespace, namespaceLeaseName));
  const holder = holderOf(installation);
  if (!isLeaseKey(holder)) throw invalidHolderError(installation, holder);
  const home = namespaceOfKey(holder);
  const lease = await readLease(kubectl, holder);
  const pod = (replicaOwning(lease, namespace) || holderOf(lease)).replace(/-[0-9a-f]{8}$/, '');
  if (!isObjectName(pod)) throw invalidHolderError(lease, pod);
  const at = renewedAt(lease);
  const skewMs = await clockSkewMs(kubectl, [{ at, patienceMs: replicaLeaseTimeoutMs }]);
  const silent = Date.now() - skewMs - at;
  if (silent <= replicaLeaseTimeoutMs) return { namespace: home, pod };
  throw new CliError(
    `No operator works: the Pod ${pod} has stopped ${formatAge(silent)} ago. Run \`kubectl get pods -n ${home}\` to see why.`,
  );
}

/**
 * Whether a Lease's holder identity is a valid `namespace/name`. Everybody with `edit` rights in a namespace can write
 * its Lease, so it can be any text.
 */
const isLeaseKey = (holder: string): boolean => /^[^/]+\/[^/]+$/.test(holder) && holder.split('/').every(isObjectName);

const invalidHolderError = ({ metadata }: Lease, holder: string): CliError =>
  new CliError(
    `The plugin finds no operator: the Lease ${metadata?.namespace ?? ''}/${metadata?.name ?? ''} has the invalid holder ${quoteIfUnusual(holder)}.`,
  );

/** Reads a Lease with kubectl. `key`: `namespace/name`. */
async function readLease(kubectl: Kubectl, key: string, quiet?: true): Promise<Lease> {
  const { namespace, name } = splitKey(key);
  const get = [
    'get',
    leaseKind.plural,
    `--namespace=${namespace}`,
    nameArgument(name),
    '--ignore-not-found',
    '--output=json',
  ];
  const found = await kubectl.read(get, quiet && { quiet });
  return found === '' ? { metadata: { namespace, name } } : JSON.parse(found);
}

/** The holder of an operator's Lease. Throws a CliError if it has none. */
function holderOf({ metadata, spec }: Lease): string {
  // An operator that stops leaves the Lease with an empty holder.
  if (spec?.holderIdentity) return spec.holderIdentity;
  throw new CliError(
    `No operator works here: the Lease ${metadata?.namespace ?? ''}/${metadata?.name ?? ''} has no holder.`,
  );
}

/** When a Lease was last renewed, in milliseconds since the epoch. */
const renewedAt = ({ spec }: Lease): number => Date.parse(spec?.renewTime ?? '');

/**
 * When the replicas' Lease counts as abandoned. Each replica renews it every few seconds. Another replica takes over
 * after 15 s, and clocks differ.
 */
const replicaLeaseTimeoutMs = 45_000;
/**
 * When the Lease in a namespace counts as abandoned. It is renewed with reconciles of clusters, and lasts longer where
 * a replica has many namespaces.
 */
const namespaceLeaseTimeoutMs = ({ spec }: Lease): number => 2_000 * Math.max(60, spec?.leaseDurationSeconds ?? 0);

/** When an operator was last at work in each namespace. Undefined if the user is not allowed to know that. */
export async function readOperatorHeartbeats(
  kubectl: Kubectl,
  scope: ListScope,
): Promise<ReadonlyMap<string, NamespaceHeartbeat> | undefined> {
  const fieldSelector = `metadata.name=${namespaceLeaseName}`;
  const leases = await tryListObjects(kubectl, leaseKind, { ...scope, fieldSelector });
  if (leases === undefined) return undefined;
  const installations = new Set(leases.flatMap(({ spec }) => spec?.holderIdentity ?? []).filter(isLeaseKey));
  const leaders = new Map(
    await Promise.all(
      [...installations].map(
        async (key) => [key, await undefinedIfKubectlFails(readLease(kubectl, key, true))] as const,
      ),
    ),
  );
  const heartbeatIn = (lease: Lease, skewMs: number) =>
    heartbeatOf(lease, leaders.get(lease.spec?.holderIdentity ?? ''), skewMs);
  const times = leases.map((lease) => heartbeatIn(lease, 0)).flatMap((each) => [each, ...each.observations.values()]);
  const skewMs = await clockSkewMs(kubectl, times);
  return new Map(leases.map((lease) => [lease.metadata?.namespace ?? '', heartbeatIn(lease, skewMs)]));
}

/** `ofReplicas`: the Lease that the holder of the namespace's Lease names, if the user can read it. */
function heartbeatOf(lease: Lease, ofReplicas: Lease | undefined, skewMs: number): Required<NamespaceHeartbeat> {
  const own = { at: renewedAt(lease) + skewMs, patienceMs: namespaceLeaseTimeoutMs(lease) };
  const observations = new Map([...observationAgesOf(lease)].map(([name, ms]) => [name, { ...own, at: own.at - ms }]));
  if (ofReplicas === undefined) return { ...own, observations };
  // Without a Lease of its replicas, the holder is no installation, and its duration means nothing.
  const at = ofReplicas.spec?.renewTime === undefined ? own.at : renewedAt(ofReplicas) + skewMs;
  return { at, patienceMs: replicaLeaseTimeoutMs, observations };
}

/**
 * How far the user's clock is ahead of the API server's. Zero if no heartbeat looks late, or the server does not say.
 * Every user can create a SelfSubjectReview, which has the time of the server and is not stored.
 */
async function clockSkewMs(kubectl: Kubectl, heartbeats: readonly OperatorHeartbeat[]): Promise<number> {
  if (!heartbeats.some((each) => isOverdue(each, Date.now()))) return 0;
  const review = tryParseJSON((await kubectl.tryRead(['auth', 'whoami', '--output=json'])) ?? '');
  const serverNow = Date.parse(Object(review).metadata?.creationTimestamp);
  return Number.isNaN(serverNow) ? 0 : Date.now() - serverNow;
}

/** Undefined if kubectl fails: most users are not allowed to read everything. */
async function undefinedIfKubectlFails<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof KubectlError) return undefined;
    throw error;
  }
}
