// Filters the watch events of EtcdClusters for the changes that matter to certificates. The status is written before
// each step, and each reconcile of certificates reads a dozen objects.
// Danger avoided: a CA rotation, or the repair of a deleted Secret, waits five minutes for the next periodic reconcile.
import { wantedTenantsNote } from '../../crd/helpers/tenants.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { WatchChangeType } from '../../kube/watcher.ts';
import { hash } from '../../values/hash.ts';
import { objectKeyOf } from '../runtime/loop.ts';
import type { ObservedCertificates } from './observed.ts';
import { tlsSides } from './wanted.ts';

interface LastEvent {
  readonly fingerprint: string;
  /** The members whose Pod has a node. */
  readonly scheduled: ReadonlySet<string>;
}

/** Decides which watch events of EtcdClusters need a reconcile of their certificates. Keys are `namespace/name`. */
export class ClusterChangeFilter {
  readonly #lastEvents = new Map<string, LastEvent>();
  /** The clusters whose certificates possibly wait for the members. Each change of their status counts. */
  readonly #changing = new Set<string>();

  /** `o`: undefined if the cluster needs no certificates, or another replica works on it now. */
  recordObservation(key: string, o: ObservedCertificates | undefined): void {
    if (o !== undefined && isChanging(o)) this.#changing.add(key);
    else this.#changing.delete(key);
  }

  /** Records the event, and returns whether it needs a reconcile. */
  recordEvent(cluster: EtcdCluster, change: WatchChangeType): boolean {
    const key = objectKeyOf(cluster);
    const before = this.#lastEvents.get(key);
    const now = { fingerprint: fingerprintOf(cluster), scheduled: scheduledMembers(cluster) };
    if (change === 'DELETED') this.#lastEvents.delete(key);
    else this.#lastEvents.set(key, now);
    const isSame = before?.fingerprint === now.fingerprint && now.scheduled.isSubsetOf(before.scheduled);
    return hasTLS(cluster) && (change !== 'MODIFIED' || !isSame || this.#changing.has(key));
  }
}

const hasTLS = ({ spec, status }: EtcdCluster): boolean => spec.tls !== undefined || status?.tls !== undefined;

/** Whether a CA rotates, members are probed for another certificate, or something is wrong. */
const isChanging = ({ authorities, members, peer, problems, wasRefused, restartNeed }: ObservedCertificates): boolean =>
  tlsSides.some((side) => authorities[side].next !== undefined || authorities[side].former.length > 0) ||
  [...members, ...peer.members, ...problems].length > 0 ||
  authorities.client.isLeftover === true ||
  restartNeed !== undefined ||
  wasRefused === true;

/** What a reconcile reads of the EtcdCluster, and whether its plan hints at a missing object. */
function fingerprintOf(cluster: EtcdCluster): string {
  const { uid, generation, labels, annotations, deletionTimestamp } = cluster.metadata ?? {};
  const { tls, endpoint, formerDomains, credentials } = cluster.status ?? {};
  return hash([
    uid,
    generation,
    labels,
    annotations,
    deletionTimestamp,
    tls,
    endpoint,
    formerDomains,
    credentials,
    wantedTenantsNote(cluster),
    stageOf(cluster),
  ]);
}

/**
 * The plan without its ordinary steps and waits. No watch reports a deleted or edited Secret or trust ConfigMap, and its
 * first sign is that the cluster is no longer settled, or cannot go on.
 */
function stageOf({ metadata, status }: EtcdCluster): string {
  if (status?.plan === undefined || status.observedGeneration !== metadata?.generation) return 'working';
  const { kind, reason } = status.plan;
  return kind === 'Settled' || kind === 'Stalled' || reason === 'WaitingForCertificates' ? reason : 'working';
}

/** A new Pod shows by its node. It needs the Secrets, trusts the current CAs, and its PVC becomes an owner of those. */
const scheduledMembers = ({ status }: EtcdCluster): ReadonlySet<string> =>
  new Set((status?.members ?? []).flatMap(({ name, node }) => (node === undefined ? [] : [name])));
