// The alerts about the operator itself: it is down, misconfigured or overloaded.
import type { Alert } from './alert.ts';

/** The `kubectl logs` command for the operator, as the alerts' runbooks quote it. */
export const operatorLogCommand =
  '`kubectl -n etcd-operator-system logs -l app.kubernetes.io/name=etcd-operator --prefix --tail=-1`';

export const operatorAlerts: readonly Alert[] = [
  {
    name: 'EtcdOperatorDown',
    severity: 'critical',
    expr: '(sum(etcd_operator_leading) or vector(0)) < 1',
    for: '5m',
    summary: 'No etcd-operator works, or Prometheus does not find it',
    meaning: 'No replica of the operator holds its Lease, or Prometheus has no metrics of the operator.',
    impact:
      'etcd clusters continue to serve, but nothing repairs them or renews their certificates. The alerts that use its metrics are silent.',
    diagnosis: '`kubectl -n etcd-operator-system get pods,leases`. The job `cluster-operator` must have targets.',
    mitigation: 'Fix what the Pods report: an image, a node or a permission. The operator continues where it stopped.',
  },
  {
    name: 'EtcdOperatorMisconfigured',
    severity: 'warning',
    expr: 'max(etcd_operator_inaccessible_clusters) > 0 or max(etcd_operator_outdated_crds) > 0',
    for: '10m',
    summary: 'The etcd-operator lacks a permission, or its CRDs are old',
    meaning:
      'The operator cannot read a cluster, write its status, or hold the Lease of its namespace. Or the CRDs are older than the operator.',
    impact:
      'The operator does not repair some clusters, and their status is old. With older CRDs, a new replica does no work at all.',
    diagnosis: `${operatorLogCommand} names the permission, the cluster or the CRD.`,
    mitigation:
      'Install roles and CRDs of the same version as the operator. Allow its Leases in quotas and policies. See [install](install.md).',
  },
  {
    name: 'EtcdOperatorClockSkew',
    severity: 'warning',
    expr: 'max(abs(etcd_operator_clock_skew_seconds)) > 60 or max(etcd_operator_api_server_clock_spread_seconds) > 0',
    for: '10m',
    summary: 'The clocks of the etcd-operator or the API servers differ by {{ $value | humanizeDuration }}',
    meaning: 'The clock is wrong on the node of an operator replica, or on that of an API server.',
    impact:
      'The operator goes by the API server. If that is wrong, so are the times of snapshots and maintenance windows. Old snapshots can stay longer.',
    diagnosis:
      '`etcd_operator_clock_skew_seconds` names the replica. It is positive if its clock is ahead. `etcd_operator_api_server_clock_spread_seconds` is above 0 if the API servers differ among themselves.',
    mitigation: 'Repair the time synchronization of the node. See [wrong clocks](troubleshooting.md#wrong-clocks).',
  },
  {
    name: 'EtcdOperatorBehind',
    severity: 'warning',
    expr: 'max(avg_over_time(etcd_operator_queue_lag_seconds{controller="cluster", priority=~"urgent|usual"}[5m])) > 5',
    for: '10m',
    summary: 'The etcd-operator does not keep up with its clusters',
    meaning:
      'Running clusters wait more than 5 s until the operator reconciles them. New clusters that wait do not count.',
    impact: 'The status of clusters is late, and so are repairs and the other alerts of this page.',
    diagnosis:
      'The last row of the dashboard "etcd clusters" shows which clusters cost most. `etcd_operator_workers_ratio` is below 1 if the API server is slow. Otherwise a replica lacks CPU: [these queries](many-clusters.md#does-the-operator-keep-up) say which.',
    mitigation:
      'Relieve the API server, or remove a CPU limit. A replica uses one core: above 0.7, [add replicas](many-clusters.md#what-to-split). That helps only with clusters in several namespaces.',
  },
];
