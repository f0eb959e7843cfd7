// Limits how many clusters are created concurrently. Otherwise the PVC and the Pod of a repair would wait behind a thousand others: for the provisioner, for
// the scheduler, and for the kubelet. A creation that makes no progress continues without a slot, so it blocks no other.
// Losing this state only lets more clusters begin at once. The numbers: docs/decisions/0041-overload.md
import type { EtcdClusterStatus } from '../../../crd/schema/etcdcluster.ts';
import { milliseconds } from '../../../values/time.ts';

const turns = 16;
const turnsBesideRepair = 4;

/** A creation loses its slot when its plan is this old. A repair counts until the cluster is healthy, and at most for this time after an act. */
const patienceMs = 15_000;

/** The longest that a creation holds a slot. Covers one whose plans loop, or that the operator cannot observe. */
const longestTurnMs = 60_000;

/** Debounces watch events of a creation. While others wait, one reconcile for all that Kubernetes has done in this time, instead of one for each change. */
const gatherMs = 1_000;

/** Plan reasons after which a creation only waits for Kubernetes and the members. */
const upToOthers = new Set([
  'Bootstrapping',
  'WaitingForMembers',
  'StartingMembers',
  'NotifyingKubelets',
  'WaitingForStart',
  'ApplyingBudget',
]);

interface Turn {
  readonly since: number;
  isUpToOthers: boolean;
}

/** Hands out a limited number of slots to new clusters. Keys are `namespace/name`. */
export class Turns {
  readonly #now: () => number;
  readonly #onTurn: (key: string) => void;
  /** Waiting clusters by namespace. Namespaces are served round-robin: one with 300 new clusters does not hold up another. */
  readonly #waiting = new Map<string, Set<string>>();
  #waitingCount = 0;
  readonly #running = new Map<string, Turn>();
  /** Creations that made no progress, and continue without a slot. */
  readonly #stuck = new Set<string>();
  /** Clusters under repair, and until when each one counts as such. */
  readonly #repairs = new Map<string, number>();

  /** `now`: milliseconds since the epoch. `onTurn`: a cluster that has waited needs a reconcile. */
  constructor(now: () => number, onTurn: (key: string) => void) {
    this.#now = now;
    this.#onTurn = onTurn;
  }

  /** Asks for a slot for a cluster that has no objects yet. False: it is queued. */
  take(key: string): boolean {
    if (this.#running.has(key) || this.#stuck.has(key)) return true;
    if (this.#waiting.size === 0 && this.#isFree()) {
      this.#begin(key);
      return true;
    }
    const namespace = namespaceOf(key);
    const keys = this.#waiting.get(namespace) ?? new Set<string>();
    if (!keys.has(key)) this.#waitingCount += 1;
    this.#waiting.set(namespace, keys.add(key));
    return false;
  }

  /** Updates slots and repairs after each observation of any cluster. Without a status, the cluster is deleted, or another replica works on it. */
  note(key: string, status: EtcdClusterStatus | undefined): void {
    if (status !== undefined && (isCreation(status) || (this.#running.has(key) && isUnsettled(status)))) {
      this.#noteCreation(key, status);
    } else {
      this.#forget(key);
      if (status === undefined || status.phase === 'Healthy') this.#repairs.delete(key);
      else if (this.#isRepair(status)) this.#repairs.set(key, this.#now() + patienceMs);
    }
    this.#giveTurns();
  }

  isStuck(key: string): boolean {
    return this.#stuck.has(key);
  }

  /** Whether any cluster is under repair. */
  isRepairing(): boolean {
    for (const [key, until] of this.#repairs) if (until <= this.#now()) this.#repairs.delete(key);
    return this.#repairs.size > 0;
  }

  /** Number of clusters that wait for a slot. */
  waiting(): number {
    return this.#waitingCount;
  }

  /** The cluster has a slot, and others wait for one. */
  holdsUpOthers(key: string): boolean {
    return this.#waiting.size > 0 && this.#running.has(key);
  }

  /** How long the reconcile after a change waits for more changes. */
  gatherMs(key: string): number {
    return this.#waiting.size > 0 && this.#running.get(key)?.isUpToOthers === true ? gatherMs : 0;
  }

  /** The minimum delay of a reconcile that no change triggers. */
  pauseMs(key: string): number {
    return this.#waiting.get(namespaceOf(key))?.has(key) === true ? longestTurnMs : this.gatherMs(key);
  }

  /** Updates the slot of a creation, and releases it if the creation is stuck. */
  #noteCreation(key: string, { plan }: EtcdClusterStatus): void {
    if (plan === undefined || plan.reason === 'WaitingForTurn') return;
    const turn = this.#running.get(key);
    if (turn !== undefined) turn.isUpToOthers = upToOthers.has(plan.reason);
    if (plan.action === undefined && this.#ageOf(plan) < patienceMs) return;
    this.#forget(key);
    this.#stuck.add(key);
  }

  /** Takes back expired slots, and gives free ones to waiting clusters. */
  #giveTurns(): void {
    if (this.#waiting.size === 0) return;
    for (const [key, { since }] of this.#running) {
      if (this.#now() - since >= longestTurnMs && this.#running.delete(key)) this.#stuck.add(key);
    }
    for (const [namespace, keys] of this.#waiting) {
      if (!this.#isFree()) return;
      const [key = ''] = keys;
      this.#forget(key);
      this.#waiting.delete(namespace);
      if (keys.size > 0) this.#waiting.set(namespace, keys);
      this.#begin(key);
      this.#onTurn(key);
    }
  }

  #begin(key: string): void {
    this.#running.set(key, { since: this.#now(), isUpToOthers: false });
  }

  #forget(key: string): void {
    this.#running.delete(key);
    this.#stuck.delete(key);
    const namespace = namespaceOf(key);
    const keys = this.#waiting.get(namespace);
    if (keys?.delete(key) !== true) return;
    this.#waitingCount -= 1;
    if (keys.size === 0) this.#waiting.delete(namespace);
  }

  #isFree(): boolean {
    return this.#running.size < (this.isRepairing() ? turnsBesideRepair : turns);
  }

  #isRepair({ phase, plan }: EtcdClusterStatus): boolean {
    return phase === 'Degraded' && plan?.kind === 'Act' && this.#ageOf(plan) < patienceMs;
  }

  #ageOf({ sinceTime }: { readonly sinceTime: string }): number {
    return this.#now() - milliseconds(sinceTime);
  }
}

/** Whether a cluster with a slot is still finishing its creation, which has another phase by then. A first member that is late needs no repair. */
const isUnsettled = ({ phase, plan }: EtcdClusterStatus): boolean => plan?.kind === 'Act' || phase === 'Degraded';

/** Whether the status is that of a cluster being created. One whose spec stops it at the start asks for a slot again. */
function isCreation({ phase, plan, clusterID, bootstrap }: EtcdClusterStatus): boolean {
  if (phase === 'Creating') return true;
  return phase === 'ActionNeeded' && clusterID === undefined && (bootstrap !== undefined || plan?.kind === 'Act');
}

const namespaceOf = (key: string): string => key.slice(0, key.indexOf('/'));
