// A model of a load balancer with Pod targets that lags behind Kubernetes. It follows aws-load-balancer-controller:
// pkg/backend/endpoint_resolver.go makes a target of each endpoint whose containers are ready, whatever its readiness
// gates say, and by pkg/service/model_builder.go a change takes two health checks, 10 s apart.
import { findPodCondition, type Pod } from '../../src/kube/objects.ts';

const runs = (pod: Pod): boolean =>
  pod.metadata?.deletionTimestamp === undefined && findPodCondition(pod, 'ContainersReady')?.status === 'True';

/** A target is one process: the next container in a Pod has to pass the health checks again. */
const targetOf = ({ metadata, status }: Pod): string =>
  `${metadata?.name ?? ''} ${status?.containerStatuses?.[0]?.containerID ?? ''}`;

export class LaggingLoadBalancer {
  /** What clients have suffered. */
  readonly faults = new Set<string>();
  readonly #lagMs: number;
  /** The targets that get clients. */
  #active: Set<string> | undefined;
  /** Since when a target is to be added or dropped. */
  readonly #changingSince = new Map<string, number>();

  constructor(lagMs = 20_000) {
    this.#lagMs = lagMs;
  }

  /** The first call registers the endpoints at once. */
  observe(now: number, pods: readonly Pod[], isEndpoint: (pod: Pod) => boolean): void {
    const wanted = new Set(pods.filter((pod) => runs(pod) && isEndpoint(pod)).map(targetOf));
    const active = this.#active ?? new Set(wanted);
    this.#active = active;
    for (const target of new Set([...wanted, ...active, ...this.#changingSince.keys()])) {
      if (wanted.has(target) === active.has(target)) this.#changingSince.delete(target);
      else if (this.#isDue(now, target) && !active.delete(target)) active.add(target);
    }
    const running = pods.filter(runs).map(targetOf);
    if ([...active].some((target) => !running.includes(target))) this.faults.add('a stopped member gets clients');
    // Of three members, one is being changed.
    if (running.filter((target) => active.has(target)).length < 2)
      this.faults.add('fewer than two members get clients');
  }

  #isDue(now: number, target: string): boolean {
    const since = this.#changingSince.get(target) ?? now;
    this.#changingSince.set(target, since);
    return now - since >= this.#lagMs;
  }
}
