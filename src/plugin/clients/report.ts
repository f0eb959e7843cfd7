// The answer of `clients`, as its `--output` prints it. Pure.
import { replacedCertificatesOf } from '../../crd/helpers/issued-certificates.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { joinKey } from '../../values/object-key.ts';
import { rfc3339 } from '../../values/time.ts';
import { externalAddressOf, isAuthOn } from '../connect/connection-info.ts';
import type { ClusterInContext } from '../read-clusters.ts';
import { statusSummaryOf } from '../status/summary.ts';
import { adviseConnection, adviseUser, type Advice, type AdviceContext } from './advice.ts';
import type { PodSummary } from './pods.ts';
import type { CountedRefusal } from './refusal-log.ts';
import {
  byUrgency,
  clientSecretsOf,
  fileValidityOf,
  requiresCertificate,
  type ClientSecret,
  type FileValidity,
} from './secrets.ts';

export interface ClientEvidence {
  readonly users: readonly EtcdUser[];
  readonly pods: readonly PodSummary[];
  /** Undefined if no log could be read. */
  readonly refusals: readonly CountedRefusal[] | undefined;
  /** How far back the logs were asked for, such as `1h`. */
  readonly since: string;
  /** What could not be read, as sentences. */
  readonly unread: readonly string[];
}

export type ClientsReport = ReturnType<typeof clientsReportOf>;

export function clientsReportOf(context: ClusterInContext, evidence: ClientEvidence) {
  const { cluster, now } = context;
  const { namespace, name, state, cause } = statusSummaryOf(context);
  const secrets = clientSecretsOf(cluster, evidence.users);
  const readers = secretReadersOf(evidence.pods, secrets);
  const mode = cluster.status?.tls?.clientMode ?? 'Disabled';
  return {
    namespace,
    name,
    state,
    cause,
    address: cluster.status?.endpoint,
    externalAddress: cluster.status && externalAddressOf(cluster.status),
    mode,
    requiresCertificate: mode !== 'Disabled' && requiresCertificate(cluster),
    authEnabled: isAuthOn(cluster),
    secrets: secrets.map(({ certificates, ...secret }) => ({
      ...secret,
      expiryTime: certificates.at(-1)?.expiryTime,
      replacedExpiryTimes: replacedCertificatesOf(certificates).map(({ expiryTime }) => expiryTime),
    })),
    pods: readers
      .map((reader) => ({ ...reader, validity: fileValidityOf(cluster, reader.secret, reader.uses, now) }))
      .toSorted((a, b) => byUrgency(a.validity, b.validity))
      .map(podEntryOf),
    since: evidence.since,
    refused: evidence.refusals && refusedClientsOf({ cluster, secrets }, evidence.refusals, evidence.pods, readers),
    unread: evidence.unread,
  };
}

interface SecretReader {
  readonly pod: PodSummary;
  readonly secret: ClientSecret;
  readonly uses: PodSummary['secretUses'];
}

function secretReadersOf(pods: readonly PodSummary[], secrets: readonly ClientSecret[]): readonly SecretReader[] {
  const byKey = Map.groupBy(secrets, ({ namespace, name }) => joinKey(namespace, name));
  return pods
    .filter(({ isOfOperator, endedAt }) => !isOfOperator && endedAt === undefined)
    .flatMap((pod) =>
      [...Map.groupBy(pod.secretUses, ({ secret }) => joinKey(pod.namespace, secret))].flatMap(([key, uses]) =>
        (byKey.get(key) ?? []).map((secret) => ({ pod, secret, uses })),
      ),
    );
}

function podEntryOf({ pod, secret, uses, validity }: SecretReader & { readonly validity: FileValidity }) {
  const starts = uses.flatMap(({ startedAt }) => startedAt ?? []);
  return {
    namespace: pod.namespace,
    name: pod.name,
    secret: secret.name,
    startTime: starts.length === 0 ? undefined : rfc3339(Math.min(...starts)),
    files: validity.state,
    ...(validity.state === 'Until' && { untilTime: rfc3339(validity.at), endedBy: validity.by }),
    restartCommand: pod.restartCommand,
  };
}

export interface RefusedClient extends Advice {
  /** For a connection: the Pod that had the address then. For a user: the Pods that read its Secret then. */
  readonly pods: readonly string[];
  readonly address?: string;
  /** The node that has the address. */
  readonly node?: string | undefined;
  readonly user?: string;
  readonly count: number;
  readonly lastTime: string;
}

/** The most recent refusal comes first. */
function refusedClientsOf(
  context: AdviceContext,
  refusals: readonly CountedRefusal[],
  pods: readonly PodSummary[],
  readers: readonly SecretReader[],
): readonly RefusedClient[] {
  const podAt = podFinder(pods);
  const nodes = new Map(pods.flatMap(({ node }) => node.addresses.map((address) => [address, node.name])));
  const readersByUser = Map.groupBy(readers, ({ secret }) => secret.user);
  const keyOf = ({ namespace, name }: PodSummary): string => joinKey(namespace, name);
  return refusals
    .toSorted((a, b) => b.lastAt - a.lastAt)
    .flatMap((refusal): readonly RefusedClient[] => {
      const times = { count: refusal.count, lastTime: rfc3339(refusal.lastAt) };
      if ('user' in refusal) {
        const ofUser = new Set(readersByUser.get(refusal.user)?.map(({ pod }) => pod));
        const own = [...ofUser].filter(({ createdAt }) => createdAt <= refusal.lastAt);
        return [{ pods: own.map(keyOf), user: refusal.user, ...times, ...adviseUser(context, refusal, own) }];
      }
      const { address, serverName } = refusal;
      const pod = podAt(address, refusal.lastAt);
      if (pod?.isOfOperator === true || isPeerHost(context.cluster, serverName)) return [];
      const client = { pods: pod ? [keyOf(pod)] : [], address, node: nodes.get(address) };
      return [{ ...client, ...times, ...adviseConnection(context, refusal, pod) }];
    });
}

/** Finds the Pod that had an address at a time. Kubernetes gives the address of a Pod that has ended to a later one. */
export function podFinder(pods: readonly PodSummary[]): (address: string, at: number) => PodSummary | undefined {
  const holders = Map.groupBy(
    pods.toSorted((a, b) => b.createdAt - a.createdAt).flatMap((pod) => pod.addresses.map((ip) => ({ ip, pod }))),
    ({ ip }) => ip,
  );
  // The times of a Pod are rounded down to seconds.
  return (address, at) =>
    holders.get(address)?.find(({ pod }) => pod.createdAt <= at && at < (pod.endedAt ?? Infinity) + 1_000)?.pod;
}

/** Whether only peers dial this name. It gives away a member whose Pod has gone, where etcd does not log the port. */
function isPeerHost({ metadata, status }: EtcdCluster, host: string): boolean {
  return (status?.members ?? []).some(({ name }) => host.startsWith(`${name}.${metadata?.namespace ?? ''}.svc`));
}
