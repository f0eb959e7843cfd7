// Prometheus scrapes the operator and a cluster with TLS: each query of the dashboards has an answer, no alert fires,
// and one does when a member is down.
import { dashboards } from '../../../tools/monitoring/files.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { etcdSnapshotSchedules } from '../../support/e2e/kinds.ts';
import { memberPods, freezeMember } from '../../support/e2e/members.ts';
import { startPrometheus, type Prometheus } from '../../support/e2e/prometheus.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createBackupClaim, volumeDestination } from '../../support/e2e/snapshots.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';

/** A cluster that has everything that a dashboard shows. */
const wanted = {
  size: 3,
  tls: { client: { mode: 'Require' }, peer: { mode: 'Require' } },
  etcd: { metrics: 'Extensive' },
  backup: { destination: volumeDestination, history: {} },
  maintenance: { windows: [{ schedule: '0 0 1 1 *', duration: '1h' }] },
} as const;

export const monitoring: Scenario = {
  name: 'monitoring',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  run: async (run) => {
    await createBackupClaim(run);
    await applyCluster(run, 'etcd', wanted);
    await waitUntilSettled(run, 'etcd');
    await startWriter(run, 'etcd');
    const prometheus = await startPrometheus(run);
    await scheduleSnapshots(run);
    for (const [panel, expr] of queries(run)) {
      await until(`an answer for "${panel}"`, async () => {
        const found = (await prometheus.query(expr)).filter(({ value: [, number] }) => number !== 'NaN');
        // Prometheus must accept the queries about a copy, and this cluster is none.
        return found.length === 0 && !panel.startsWith('Standby:') ? { seen: `nothing for ${expr}` } : { is: found };
      });
    }
    await until('no alert', async () => {
      const firing = await alertsOf(run, prometheus);
      return firing.length === 0 ? { is: true } : { seen: firing.join() };
    });
    const [member] = await memberPods(run, 'etcd');
    assertInvariant(member !== undefined, 'the cluster has no Pod');
    await freezeMember(run, member);
    await until('an alert about the member that is down', async () => {
      const firing = await alertsOf(run, prometheus);
      return firing.includes('EtcdMemberDown etcd') ? { is: true } : { seen: firing.join() };
    });
  },
};

async function scheduleSnapshots({ api, namespace }: ScenarioRun): Promise<void> {
  const spec = { clusterName: 'etcd', schedule: '0 0 1 1 *', immediate: true };
  const object: object = { metadata: { name: 'yearly', namespace }, spec };
  await api.create(etcdSnapshotSchedules, object);
}

interface Dashboard {
  readonly panels: readonly { readonly title: string; readonly targets: readonly { readonly expr: string }[] }[];
  readonly annotations: { readonly list: readonly { readonly name: string; readonly expr: string }[] };
}

/** Of all panels and annotations, as Grafana would send them for this cluster. */
function queries({ namespace }: ScenarioRun): readonly (readonly [string, string])[] {
  const variables = { $namespace: namespace, $name: 'etcd', $__rate_interval: '30s' };
  const filled = (expr: string): string =>
    Object.entries(variables).reduce((text, [variable, value]) => text.replaceAll(variable, value), expr);
  return dashboards.flatMap(({ json }) => {
    const { panels, annotations }: Dashboard = JSON.parse(json);
    return [
      ...panels.flatMap(({ title, targets }) => targets.map(({ expr }) => [title, filled(expr)] as const)),
      ...annotations.list.map(({ name, expr }) => [name, filled(expr)] as const),
    ];
  });
}

/** The name of each alert, and its cluster. */
async function alertsOf({ namespace }: ScenarioRun, prometheus: Prometheus): Promise<readonly string[]> {
  const found = await prometheus.query(`ALERTS{alertstate="firing", namespace="${namespace}"}`);
  return found.map(({ metric }) => `${metric['alertname'] ?? ''} ${metric['name'] ?? ''}`);
}
