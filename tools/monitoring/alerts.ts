// The alerts, each with its runbook: with the other two files of alerts, the source of the rules for Prometheus and of
// docs/alerts.md.
import type { Alert } from './alert.ts';
import { operatorAlerts, operatorLogCommand } from './operator-alerts.ts';
import { storeAlerts } from './store-alerts.ts';
import { userAlerts } from './user-alerts.ts';

/**
 * PromQL for a metric by etcd cluster. Pod labels are left out, so that an alert continues when its namespace moves to
 * another operator replica.
 */
const clusterMetric = (metric: string): string => `max by (namespace, name) (etcd_operator_cluster_${metric})`;

/** PromQL that selects the etcd clusters that are scaled to zero members. */
const hibernated = `${clusterMetric('wanted_members')} == 0`;
/** PromQL that selects the etcd clusters that are paused or being deleted. */
const pausedOrDeleted = clusterMetric('status{phase=~"Paused|Deleting"}');
/** PromQL that selects the etcd clusters that are being deleted. */
const deleted = clusterMetric('status{phase="Deleting"}');
/**
 * PromQL that selects standby clusters that copy or follow their source. Not during a switch: then the source accepts
 * no writes either.
 */
const followingStandby = clusterMetric('standby{phase=~"Copying|Following"}');
/** PromQL that selects the etcd clusters whose condition Available is True. */
const acceptsWrites = clusterMetric('condition{type="Available", status="True"}');

/** The Prometheus template for an etcd cluster's namespace/name in an alert's summary. */
const clusterLabel = '{{ $labels.namespace }}/{{ $labels.name }}';
/** The `kubectl describe` command for an EtcdCluster, as the alerts' runbooks quote it. */
const describeCommand = '`kubectl -n NAMESPACE describe etcdclusters.etcdoperator.dev NAME`';
/** The runbook sentence that tells the reader to follow `status.plan.action`. */
const followPlanAdvice = `Follow \`status.plan.action\`: ${describeCommand} shows it.`;
/** The runbook sentence that names the analysis of a database. */
const usageAdvice = '`kubectl etcdc usage NAME -n NAMESPACE` shows [what fills the database](usage.md).';

/** The alerts for an etcd cluster that accepts no writes, is unreachable, or has diverging data. */
const availabilityAlerts: readonly Alert[] = [
  {
    name: 'EtcdClusterNoWrites',
    severity: 'critical',
    expr: `${clusterMetric('condition{type="Available", status="False"}')}
  and ${clusterMetric('info')}
  unless ${hibernated}
  unless ${deleted}
  unless ${followingStandby}`,
    for: '1m',
    summary: `etcd cluster ${clusterLabel} accepts no writes`,
    meaning: 'The quorum is lost, an alarm of etcd stops writes, or the Pod of no member is Ready.',
    impact: 'Applications cannot write. Without a quorum, most reads fail too.',
    diagnosis: `${describeCommand} names the members that are down, and why. With the reason \`NoSpace\`, ${usageAdvice}`,
    mitigation: `${followPlanAdvice} If data is lost, see [lost quorum](lost-quorum.md). Do not delete PVCs.`,
  },
  {
    name: 'EtcdClusterUnreachable',
    severity: 'critical',
    expr: `${clusterMetric('condition{type="Available", status="Unknown"}')}
  unless ${hibernated}`,
    for: '5m',
    summary: `The operator reaches no member of etcd cluster ${clusterLabel}`,
    meaning: 'All Pods run, but no member answers the operator.',
    impact: 'Clients are possibly not affected. The operator cannot repair the cluster.',
    diagnosis:
      '`kubectl -n NAMESPACE exec MEMBER -- etcdctl endpoint health`, for each member. If members are healthy there, only the operator has no connection.',
    mitigation:
      'Look for a NetworkPolicy that blocks ports 2379 and 2381 for the operator. [A sample](../manifests/samples/networkpolicy.yaml) allows both.',
  },
  {
    name: 'EtcdDataDiffers',
    severity: 'critical',
    expr: `max by (namespace, name) (etcd_operator_cluster_status{reason=~"Corrupt|ReplacingCorrupt"})`,
    for: '1m',
    summary: `Members of etcd cluster ${clusterLabel} have different data`,
    meaning: 'The operator has compared the data of the members, and it differs.',
    impact: 'Clients read different values, depending on the member. A faulty disk can damage the next member too.',
    diagnosis: `${describeCommand} shows in \`status.integrity\` which members have the same data.`,
    mitigation:
      'If most voters have the same data, the operator replaces the others and keeps their PVCs. Otherwise see [Corrupt](reasons.md#corrupt).',
  },
];

/**
 * PromQL for the number of unhealthy voters in each etcd cluster that accepts writes and is neither paused nor being
 * deleted.
 */
const membersDown = `sum by (namespace, name) (etcd_operator_cluster_members{role="voter", healthy="false"}) > 0
  and ${acceptsWrites}
  unless ${pausedOrDeleted}`;

/** PromQL for the open watches of each cluster. Its members have the job etcd/NAMESPACE/NAME. */
const watches = (modifier = ''): string =>
  `sum by (namespace, job) (etcd_debugging_mvcc_watcher_total{job=~"etcd/.+/.+"}${modifier})`;

/** The alerts about members: down, degraded, or at risk. */
const memberAlerts: readonly Alert[] = [
  {
    name: 'EtcdClusterCannotLoseMember',
    severity: 'critical',
    expr: `${clusterMetric('failures_tolerated')} == 0
  and ${clusterMetric('wanted_members')} > 2
  and ${membersDown}`,
    for: '30m',
    summary: `etcd cluster ${clusterLabel} stops if one more member fails`,
    meaning: 'A member has been down for half an hour, and no new member has replaced it.',
    impact: 'The cluster still works. The next failure stops all writes.',
    diagnosis: `${describeCommand} says what the replacement waits for: mostly a node, a volume or an image.`,
    mitigation: `${followPlanAdvice} Drain no node until then.`,
  },
  {
    name: 'EtcdMemberDown',
    severity: 'warning',
    expr: membersDown,
    for: '15m',
    summary: `Members of etcd cluster ${clusterLabel} that are down: {{ $value }}`,
    meaning: 'A member does not answer, or has no connection to the others.',
    impact: 'The cluster works, but can lose fewer members.',
    diagnosis: `${describeCommand} says in \`status.members\` what is wrong with the member.`,
    mitigation:
      '`status.plan.next` says when the operator replaces the member, or why it does not. In that case, fix or replace the member yourself.',
  },
  {
    name: 'EtcdQuorumDependsOnNodeOrZone',
    severity: 'warning',
    // The range bridges the restart of a member. `for` leaves the time for a drain and an automatic rebalancing.
    expr: 'max by (namespace, name, domain) (max_over_time(etcd_operator_cluster_quorum_depends_on[5m]))',
    for: '1h',
    summary: `etcd cluster ${clusterLabel} stops if one {{ $labels.domain }} fails`,
    meaning: 'For an hour, so many voters have shared a node or a zone that its loss would end the quorum.',
    impact:
      'The cluster works. If that node or zone fails, all writes stop. With local volumes, writes can be lost with it.',
    diagnosis:
      '`kubectl etcdc status NAME -n NAMESPACE` names the node or zone. With `placement.rebalance: Automatic`, `status.rebalance.lastFailure` says why no member has moved.',
    mitigation:
      'Add a node, uncordon one, or make room on one. Then run the `replace-member` command from the status, or let the operator [rebalance](high-availability.md#rebalancing). For a test cluster on a single node, silence this alert.',
  },
  {
    name: 'EtcdMemberDegraded',
    severity: 'warning',
    // The range bridges a short recovery, which would reset `for`. So would a change of the label `cause`.
    expr: 'max by (namespace, name, member, node) (max_over_time(etcd_operator_cluster_degraded_member[2m]))',
    for: '5m',
    summary: `Member {{ $labels.member }} of etcd cluster ${clusterLabel} is slow, stuck or partitioned on node {{ $labels.node }}`,
    meaning: 'A member runs, but serves much worse than its peers.',
    impact: 'Clients that are connected to it are slow or fail. If another member fails, all clients depend on it.',
    diagnosis: `${describeCommand} names the node, the cause and the figures in \`status.plan.also\`.`,
    mitigation:
      'Repair the disk, CPU or network of that node. Or cordon the node, so that the new member runs elsewhere, and run `kubectl etcdc replace-member NAME MEMBER -n NAMESPACE`. The operator [routes around it](high-availability.md#degraded-members), but never replaces a member that is only slow.',
  },
  {
    name: 'EtcdWatchesKeepGrowing',
    severity: 'warning',
    // The start of an application is a step, which ends the condition after 15 minutes.
    expr: `label_replace(
  ${watches()} > 1000
  and ${watches()} > ${watches(' offset 15m')},
  "name", "$1", "job", "etcd/.+/(.+)"
)`,
    for: '1h',
    summary: `etcd cluster ${clusterLabel} has {{ $value }} watches, and their number keeps growing`,
    meaning: 'The number of open watches has risen for an hour. A client probably never cancels its watches.',
    impact: 'Each watch needs memory. When a member runs out of it, the client moves on to the next one.',
    diagnosis:
      'The panel "Watches" of the dashboard "etcd cluster" shows when the rise began, and on which member. Compare that with the releases of your applications.',
    mitigation:
      'Restart that client, which ends its watches, and fix it. More memory only [delays the crash](resources.md#clients).',
  },
];

/**
 * The alerts for an etcd cluster that makes no progress: it needs a person, a change takes long, a standby lags, or it
 * stays paused.
 */
const changeAlerts: readonly Alert[] = [
  {
    name: 'EtcdClusterActionNeeded',
    severity: 'warning',
    expr: 'max by (namespace, name, reason) (etcd_operator_cluster_status{phase="ActionNeeded"})',
    for: '5m',
    summary: `etcd cluster ${clusterLabel} needs a person: {{ $labels.reason }}`,
    meaning: 'The operator cannot continue without you. [Reasons](reasons.md) explains the label `reason`.',
    impact: 'A repair or a change waits. EtcdClusterNoWrites says whether applications are affected.',
    diagnosis: `${describeCommand} shows the cause in \`status.plan\`.`,
    mitigation: followPlanAdvice,
  },
  {
    name: 'EtcdClusterChangeTakesLong',
    severity: 'warning',
    // Other alerts report members that are down.
    expr: `${clusterMetric('condition{type="Reconciling", status="True"}')}
  unless ${clusterMetric('status{phase="Degraded"}')}`,
    for: '2h',
    summary: `The operator has worked on etcd cluster ${clusterLabel} for two hours`,
    meaning: 'A change or a repair has not ended. A wait for a maintenance window does not count.',
    impact: 'Some members do not have the current spec, or a member is missing.',
    diagnosis: `${describeCommand} shows in \`status.plan\` what the operator waits for.`,
    mitigation: 'Wait if a large database is copied. Otherwise fix what the message names.',
  },
  {
    name: 'EtcdStandbyBehind',
    severity: 'warning',
    expr: `time() - ${clusterMetric('standby_current_timestamp_seconds')} > 60
  and ${followingStandby}
  unless ${hibernated}`,
    for: '5m',
    summary: `The standby ${clusterLabel} is {{ $value | humanizeDuration }} behind its source`,
    meaning: 'A cluster with `spec.standby` lacks the writes of more than a minute.',
    impact:
      'The source works as before, but a Switch cannot begin. When the source compacts, the standby begins again.',
    diagnosis: `${describeCommand} shows the cause in \`status.plan\`.`,
    mitigation: `${followPlanAdvice} The standby then catches up, or starts over if it is too far behind.`,
  },
  {
    name: 'EtcdClusterPaused',
    severity: 'warning',
    expr: clusterMetric('status{phase="Paused"}'),
    for: '24h',
    summary: `etcd cluster ${clusterLabel} has been paused for a day`,
    meaning: '`spec.paused` or the annotation `etcdoperator.dev/paused` is true. Possibly somebody forgot that.',
    impact: 'The operator repairs nothing. Alerts about single members are silent.',
    diagnosis: 'Ask who paused the cluster.',
    mitigation:
      '`kubectl -n NAMESPACE annotate etcdclusters.etcdoperator.dev NAME etcdoperator.dev/paused-`, or set `spec.paused` to false.',
  },
];

/** The alerts about database size, backups, restore tests and certificate expiry. */
const dataAlerts: readonly Alert[] = [
  {
    name: 'EtcdDatabaseAlmostFull',
    severity: 'critical',
    expr: `${clusterMetric('database_size_bytes')} / ${clusterMetric('database_quota_bytes')} > 0.9`,
    for: '15m',
    summary: `The database of etcd cluster ${clusterLabel} has reached {{ $value | humanizePercentage }} of its quota`,
    meaning: 'The database file is nearly as large as etcd allows, and the operator could not free enough space.',
    impact: 'At 100 %, etcd accepts no more writes.',
    diagnosis: `${describeCommand} shows \`dbSize\` and \`dbSizeInUse\` of each member. The difference is free space. ${usageAdvice}`,
    mitigation: `${followPlanAdvice} Without an action, create an EtcdOperation of type Defragment. See [storage](storage.md).`,
  },
  {
    name: 'EtcdVolumeAlmostFull',
    severity: 'critical',
    // A PVC has the name of its member: that of the cluster, and five characters without vowels.
    expr: `label_replace(
  min by (namespace, persistentvolumeclaim) (kubelet_volume_stats_available_bytes / kubelet_volume_stats_capacity_bytes),
  "name", "$1", "persistentvolumeclaim", "(.+)-[bcdfghjklmnpqrstvwxz2-9]{5}"
) < 0.15
  and on (namespace, name) ${clusterMetric('info')}`,
    for: '2m',
    summary: `Volume {{ $labels.persistentvolumeclaim }} of etcd cluster ${clusterLabel} has {{ $value | humanizePercentage }} free`,
    meaning:
      'The kubelet reports little free space on the PVC of a member. Prometheus must scrape the kubelets for this.',
    impact: 'etcd crashes on a full volume. All members get the same writes, so their volumes can fill together.',
    diagnosis: `${describeCommand} shows \`dbSize\` of each member. The rest is mostly [the WAL](resources.md#the-wal).`,
    mitigation:
      'Raise `storage.size`. If the WAL is large, also lower `etcd.snapshotCount`. See [a volume is full](storage.md#a-volume-is-full).',
  },
  {
    name: 'EtcdDatabaseNeedsSpace',
    severity: 'warning',
    expr: clusterMetric('needed_storage_bytes'),
    for: '1h',
    summary: `etcd cluster ${clusterLabel} needs volumes of {{ $value | humanize1024 }}B`,
    meaning: 'Live keys or leases fill most of the database quota.',
    impact: 'etcd still accepts writes.',
    diagnosis: `${describeCommand} shows the size in \`status.neededStorageSize\`. ${usageAdvice}`,
    mitigation: `${followPlanAdvice} With a larger quota, the members restart one after another.`,
  },
  {
    name: 'EtcdSnapshotTooOld',
    severity: 'warning',
    expr: `${clusterMetric('condition{type="BackedUp", status="False"}')}
  unless ${hibernated}
  unless ${followingStandby}`,
    for: '1h',
    summary: `etcd cluster ${clusterLabel} has no recent snapshot`,
    meaning:
      'Snapshots of a schedule fail, or the newest one has other data than the cluster. Or the continuous backup is late, or lacks a snapshot. Or the cluster has `backup.destination`, but neither a schedule nor a continuous backup.',
    impact: 'After a loss of all volumes, recent writes are lost.',
    diagnosis:
      '`kubectl -n NAMESPACE describe etcdsnapshotschedules.etcdoperator.dev` says why, or the condition `BackedUp` of the cluster.',
    mitigation:
      'Fix the store or its credentials. The next snapshot starts by itself. With the reason `NoSchedule`, create [a schedule](schedules.md).',
  },
  {
    name: 'EtcdHistoryLate',
    severity: 'warning',
    // A recorder that never has read the store has no delay.
    expr: `(${clusterMetric('history_delay_seconds')} - ${clusterMetric('history_interval_seconds')} > 60
  or (${clusterMetric('history_interval_seconds')} unless ${clusterMetric('history_delay_seconds')}))
  and ${clusterMetric('info')}
  unless ${hibernated}
  unless ${followingStandby}`,
    for: '2m',
    summary: `The continuous backup of etcd cluster ${clusterLabel} is late`,
    meaning: 'The store lacks the writes of more than a minute.',
    impact: 'After a loss of all volumes, these writes are lost. When etcd compacts them, the backup has a gap.',
    diagnosis: `${describeCommand} has the cause in the condition \`BackedUp\`.`,
    mitigation:
      'Fix the cause. The recorder then catches up. If it is too far behind, it leaves a gap, and the operator takes a new base. See [backups](backups.md#if-backups-fail).',
  },
  {
    name: 'EtcdHistoryTrialFailed',
    severity: 'warning',
    expr: `${clusterMetric('history_trial_failed')} == 1
  and ${clusterMetric('info')}
  unless ${hibernated}`,
    // After an outage of the store, the operator tries again within this time.
    for: '30m',
    summary: `A restore test could not restore the continuous backup of etcd cluster ${clusterLabel}`,
    meaning: 'The operator has tried to restore the last hours of the continuous backup, and has failed.',
    impact: 'A restore to a point in time in these hours probably fails too. The snapshots are as good as before.',
    diagnosis: `${describeCommand} has the cause in \`status.backup.trial\`.`,
    mitigation:
      'Fix the cause. If the continuous backup is damaged, take a snapshot. See [backups](backup-reference.md#restore-tests).',
  },
  {
    name: 'EtcdCertificateEndsSoon',
    severity: 'warning',
    expr: `${clusterMetric('certificate_expiry_timestamp_seconds')} - time()
  and ${clusterMetric('certificate_renewal_deadline_timestamp_seconds')} < time()`,
    for: '5m',
    summary: `A certificate of etcd cluster ${clusterLabel} expires in {{ $value | humanizeDuration }}`,
    meaning: 'The renewal of a certificate is overdue.',
    impact:
      'When the certificate expires, members and clients lose their connections. That is a week after the alert begins, and sooner for [short lifetimes](tls-reference.md#times).',
    diagnosis: `${operatorLogCommand} says why the operator cannot renew the certificate.`,
    mitigation: 'Give the operator access to Secrets, or fix the issuer of cert-manager. See [TLS](tls.md).',
  },
];

/** All Prometheus alerts that the project ships, with their runbooks. */
export const alerts: readonly Alert[] = [
  ...availabilityAlerts,
  ...memberAlerts,
  ...changeAlerts,
  ...dataAlerts,
  ...storeAlerts,
  ...userAlerts,
  ...operatorAlerts,
];
