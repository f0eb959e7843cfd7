// The EtcdClusters of a fleet, by their namespaces: creates them, and knows the status of each from one watch.
import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdClusterStatus } from '../../../src/crd/schema/etcdcluster.ts';
import type { Api } from '../../../test/support/e2e/api.ts';
import { etcdClusters } from '../../../test/support/e2e/kinds.ts';
import { plainHTTP } from '../../../test/support/e2e/tls-modes.ts';
import { waitTimeoutSeconds } from '../../../test/support/e2e/wait.ts';
import { watchForever, namespacedNameOf, type NamespacedName } from './api.ts';
import { clusterName, schedulerName, clusterSize, storageClassName } from './layout.ts';

/**
 * Extra timeout for each cluster: the last ones of a thousand are created on a machine that is half busy with the
 * others.
 */
const timeoutSecondsPerCluster = 3;

/**
 * Creates the EtcdClusters of the fleet benchmark, one in each namespace, tracks their statuses with one watch, and
 * times waits on them.
 */
export class FleetClusters {
  readonly #api: Api;
  readonly #statuses = new Map<string, EtcdClusterStatus | undefined>();

  constructor(api: Api) {
    this.#api = api;
  }

  run(): Promise<never> {
    return watchForever(this.#api, etcdClusters, (cluster) =>
      this.#statuses.set(namespacedNameOf(cluster).namespace, cluster.status),
    );
  }

  async create(namespace: string): Promise<void> {
    const spec: object = {
      size: clusterSize,
      storage: { size: '1Gi', storageClassName },
      pod: { schedulerName },
      // The simulated members serve no TLS.
      tls: plainHTTP,
    };
    const cluster: object = { metadata: { name: clusterName, namespace }, spec };
    await this.#api.apply(etcdClusters, cluster);
  }

  isSettled(namespace: string): boolean {
    const status = this.#statuses.get(namespace);
    return status?.plan?.kind === 'Settled' && status.readyMembers === clusterSize;
  }

  /** Whether the cluster's status reports the member as healthy. */
  isHealthy({ namespace, name }: NamespacedName): boolean {
    return this.#statuses.get(namespace)?.members?.find((member) => member.name === name)?.healthy === true;
  }

  findHealthyMember(namespace: string, who: 'leader' | 'follower'): NamespacedName {
    const { members = [] } = this.#statuses.get(namespace) ?? {};
    const found = members.find(({ healthy, leader = false }) => healthy && leader === (who === 'leader'));
    if (found === undefined) throw new Error(`the cluster in ${namespace} has no healthy ${who}`);
    return { namespace, name: found.name };
  }

  /** How many of them have each plan. */
  formatPlanCounts(namespaces: readonly string[]): string {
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
      if (seconds() > waitTimeoutSeconds + namespaces.length * timeoutSecondsPerCluster)
        throw new Error(
          `waited ${seconds().toFixed(0)} s for ${what}; last seen: ${this.formatPlanCounts(namespaces)}`,
        );
      await sleep(50);
    }
    return seconds();
  }

  secondsUntilSettled(namespaces: readonly string[]): Promise<number> {
    return this.secondsUntil('settled clusters', namespaces, (namespace) => this.isSettled(namespace));
  }
}
