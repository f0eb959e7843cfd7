// The EtcdClusters of a fleet, by their namespaces: creates them, and knows the status of each from one watch.
import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdClusterStatus } from '../../../src/crd/schema/etcdcluster.ts';
import type { Api } from '../../../test/support/e2e/api.ts';
import { etcdClusters } from '../../../test/support/e2e/kinds.ts';
import { patienceSeconds } from '../../../test/support/e2e/wait.ts';
import { follow, placeOf, type At } from './api.ts';
import { clusterName, schedulerName, size, storageClassName } from './layout.ts';

/** Extra timeout for each cluster: the last ones of a thousand are created on a machine that is half busy with the others. */
const secondsForEach = 3;

export class Clusters {
  readonly #api: Api;
  readonly #statuses = new Map<string, EtcdClusterStatus | undefined>();

  constructor(api: Api) {
    this.#api = api;
  }

  run(): Promise<never> {
    return follow(this.#api, etcdClusters, (cluster) => this.#statuses.set(placeOf(cluster).namespace, cluster.status));
  }

  async create(namespace: string): Promise<void> {
    const spec: object = { size, storage: { size: '1Gi', storageClassName }, pod: { schedulerName } };
    const cluster: object = { metadata: { name: clusterName, namespace }, spec };
    await this.#api.apply(etcdClusters, cluster);
  }

  isSettled(namespace: string): boolean {
    const status = this.#statuses.get(namespace);
    return status?.plan?.kind === 'Settled' && status.readyMembers === size;
  }

  /** Whether the cluster's status reports the member as healthy. */
  isHealthy({ namespace, name }: At): boolean {
    return this.#statuses.get(namespace)?.members?.find((member) => member.name === name)?.healthy === true;
  }

  member(namespace: string, who: 'leader' | 'follower'): At {
    const { members = [] } = this.#statuses.get(namespace) ?? {};
    const found = members.find(({ healthy, leader = false }) => healthy && leader === (who === 'leader'));
    if (found === undefined) throw new Error(`the cluster in ${namespace} has no healthy ${who}`);
    return { namespace, name: found.name };
  }

  /** How many of them have each plan. */
  plans(namespaces: readonly string[]): string {
    const byPlan = Map.groupBy(
      namespaces,
      (namespace) => this.#statuses.get(namespace)?.plan?.reason ?? 'without a status',
    );
    return [...byPlan].map(([reason, all]) => `${all.length} ${reason}`).join(', ');
  }

  /** Measures the seconds until `holds` is true of all namespaces. It is polled often, so it must make no request. */
  async secondsUntil(
    what: string,
    namespaces: readonly string[],
    holds: (namespace: string) => boolean,
  ): Promise<number> {
    const from = performance.now();
    const seconds = () => (performance.now() - from) / 1000;
    while (!namespaces.every(holds)) {
      if (seconds() > patienceSeconds + namespaces.length * secondsForEach)
        throw new Error(`waited ${seconds().toFixed(0)} s for ${what}; last seen: ${this.plans(namespaces)}`);
      await sleep(50);
    }
    return seconds();
  }

  settle(namespaces: readonly string[]): Promise<number> {
    return this.secondsUntil('settled clusters', namespaces, (namespace) => this.isSettled(namespace));
  }
}
