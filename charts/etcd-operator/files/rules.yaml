# Generated from tools/monitoring/alerts.ts by `npm run generate`. Change it there.
groups:
  - name: etcd-operator
    rules:
      - alert: EtcdClusterNoWrites
        expr: |-
          max by (namespace, name) (etcd_operator_cluster_condition{type="Available", status="False"})
            and max by (namespace, name) (etcd_operator_cluster_info)
            unless max by (namespace, name) (etcd_operator_cluster_wanted_members) == 0
            unless max by (namespace, name) (etcd_operator_cluster_status{phase="Deleting"})
            unless max by (namespace, name) (etcd_operator_cluster_standby{phase=~"Copying|Following"})
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} accepts no writes
          description: Applications cannot write. Without a quorum, most reads fail too. `kubectl -n {{ $labels.namespace }} describe etcdclusters.etcdoperator.dev {{ $labels.name }}` names the members that are down, and why. With the reason `NoSpace`, `kubectl etcdc usage {{ $labels.name }} -n {{ $labels.namespace }}` shows [what fills the database](usage.md).
          runbook_url: docs/alerts.md#etcdclusternowrites
      - alert: EtcdClusterUnreachable
        expr: |-
          max by (namespace, name) (etcd_operator_cluster_condition{type="Available", status="Unknown"})
            unless max by (namespace, name) (etcd_operator_cluster_wanted_members) == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The operator reaches no member of etcd cluster {{ $labels.namespace }}/{{ $labels.name }}
          description: Clients are possibly not affected. The operator cannot repair the cluster. `kubectl -n {{ $labels.namespace }} exec MEMBER -- etcdctl endpoint health`, for each member. If members are healthy there, only the operator has no connection.
          runbook_url: docs/alerts.md#etcdclusterunreachable
      - alert: EtcdDataDiffers
        expr: max by (namespace, name) (etcd_operator_cluster_status{reason=~"Corrupt|ReplacingCorrupt"})
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Members of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} have different data
          description: Clients read different values, depending on the member. A faulty disk can damage the next member too. `kubectl -n {{ $labels.namespace }} describe etcdclusters.etcdoperator.dev {{ $labels.name }}` shows in `status.integrity` which members have the same data.
          runbook_url: docs/alerts.md#etcddatadiffers
      - alert: EtcdClusterCannotLoseMember
        expr: |-
          max by (namespace, name) (etcd_operator_cluster_failures_tolerated) == 0
            and max by (namespace, name) (etcd_operator_cluster_wanted_members) > 2
            and sum by (namespace, name) (etcd_operator_cluster_members{role="voter", healthy="false"}) > 0
            and max by (namespace, name) (etcd_operator_cluster_condition{type="Available", status="True"})
            unless max by (namespace, name) (etcd_operator_cluster_status{phase=~"Paused|Deleting"})
        for: 30m
        labels:
          severity: critical
        annotations:
          summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} stops if one more member fails
          description: "The cluster still works. The next failure stops all writes. `kubectl -n {{ $labels.namespace }} describe etcdclusters.etcdoperator.dev {{ $labels.name }}` says what the replacement waits for: mostly a node, a volume or an image."
          runbook_url: docs/alerts.md#etcdclustercannotlosemember
      - alert: EtcdMemberDown
        expr: |-
          sum by (namespace, name) (etcd_operator_cluster_members{role="voter", healthy="false"}) > 0
            and max by (namespace, name) (etcd_operator_cluster_condition{type="Available", status="True"})
            unless max by (namespace, name) (etcd_operator_cluster_status{phase=~"Paused|Deleting"})
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Members of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} that are down: {{ $value }}"
          description: The cluster works, but can lose fewer members. `kubectl -n {{ $labels.namespace }} describe etcdclusters.etcdoperator.dev {{ $labels.name }}` says in `status.members` what is wrong with the member.
          runbook_url: docs/alerts.md#etcdmemberdown
      - alert: EtcdQuorumDependsOnNodeOrZone
        expr: max by (namespace, name, domain) (max_over_time(etcd_operator_cluster_quorum_depends_on[5m]))
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} stops if one {{ $labels.domain }} fails
          description: "The cluster works. If that node or zone fails, all writes stop. With local volumes, writes can be lost with it. `kubectl etcdc status {{ $labels.name }} -n {{ $labels.namespace }}` names the node or zone. With `placement.rebalance: Automatic`, `status.rebalance.lastFailure` says why no member has moved."
          runbook_url: docs/alerts.md#etcdquorumdependsonnodeorzone
      - alert: EtcdMemberDegraded
        expr: max by (namespace, name, member, node) (max_over_time(etcd_operator_cluster_degraded_member[2m]))
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Member {{ $labels.member }} of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} is slow, stuck or partitioned on node {{ $labels.node }}
          description: Clients that are connected to it are slow or fail. If another member fails, all clients depend on it. `kubectl -n {{ $labels.namespace }} describe etcdclusters.etcdoperator.dev {{ $labels.name }}` names the node, the cause and the figures in `status.plan.also`.
          runbook_url: docs/alerts.md#etcdmemberdegraded
      - alert: EtcdWatchesKeepGrowing
        expr: |-
          label_replace(
            sum by (namespace, job) (etcd_debugging_mvcc_watcher_total{job=~"etcd/.+/.+"}) > 1000
            and sum by (namespace, job) (etcd_debugging_mvcc_watcher_total{job=~"etcd/.+/.+"}) > sum by (namespace, job) (etcd_debugging_mvcc_watcher_total{job=~"etcd/.+/.+"} offset 15m),
            "name", "$1", "job", "etcd/.+/(.+)"
          )
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} has {{ $value }} watches, and their number keeps growing
          description: Each watch needs memory. When a member runs out of it, the client moves on to the next one. The panel "Watches" of the dashboard "etcd cluster" shows when the rise began, and on which member. Compare that with the releases of your applications.
          runbook_url: docs/alerts.md#etcdwatcheskeepgrowing
      - alert: EtcdClusterActionNeeded
        expr: max by (namespace, name, reason) (etcd_operator_cluster_status{phase="ActionNeeded"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "etcd cluster {{ $labels.namespace }}/{{ $labels.name }} needs a person: {{ $labels.reason }}"
          description: A repair or a change waits. EtcdClusterNoWrites says whether applications are affected. `kubectl -n {{ $labels.namespace }} describe etcdclusters.etcdoperator.dev {{ $labels.name }}` shows the cause in `status.plan`.
          runbook_url: docs/alerts.md#etcdclusteractionneeded
      - alert: EtcdClusterChangeTakesLong
        expr: |-
          max by (namespace, name) (etcd_operator_cluster_condition{type="Reconciling", status="True"})
            unless max by (namespace, name) (etcd_operator_cluster_status{phase="Degraded"})
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: The operator has worked on etcd cluster {{ $labels.namespace }}/{{ $labels.name }} for two hours
          description: Some members do not have the current spec, or a member is missing. `kubectl -n {{ $labels.namespace }} describe etcdclusters.etcdoperator.dev {{ $labels.name }}` shows in `status.plan` what the operator waits for.
          runbook_url: docs/alerts.md#etcdclusterchangetakeslong
      - alert: EtcdStandbyBehind
        expr: |-
          time() - max by (namespace, name) (etcd_operator_cluster_standby_current_timestamp_seconds) > 60
            and max by (namespace, name) (etcd_operator_cluster_standby{phase=~"Copying|Following"})
            unless max by (namespace, name) (etcd_operator_cluster_wanted_members) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The standby {{ $labels.namespace }}/{{ $labels.name }} is {{ $value | humanizeDuration }} behind its source
          description: The source works as before, but a Switch cannot begin. When the source compacts, the standby begins again. `kubectl -n {{ $labels.namespace }} describe etcdclusters.etcdoperator.dev {{ $labels.name }}` shows the cause in `status.plan`.
          runbook_url: docs/alerts.md#etcdstandbybehind
      - alert: EtcdClusterPaused
        expr: max by (namespace, name) (etcd_operator_cluster_status{phase="Paused"})
        for: 24h
        labels:
          severity: warning
        annotations:
          summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} has been paused for a day
          description: The operator repairs nothing. Alerts about single members are silent. Ask who paused the cluster.
          runbook_url: docs/alerts.md#etcdclusterpaused
      - alert: EtcdDatabaseAlmostFull
        expr: max by (namespace, name) (etcd_operator_cluster_database_size_bytes) / max by (namespace, name) (etcd_operator_cluster_database_quota_bytes) > 0.9
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: The database of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} has reached {{ $value | humanizePercentage }} of its quota
          description: At 100 %, etcd accepts no more writes. `kubectl -n {{ $labels.namespace }} describe etcdclusters.etcdoperator.dev {{ $labels.name }}` shows `dbSize` and `dbSizeInUse` of each member. The difference is free space. `kubectl etcdc usage {{ $labels.name }} -n {{ $labels.namespace }}` shows [what fills the database](usage.md).
          runbook_url: docs/alerts.md#etcddatabasealmostfull
      - alert: EtcdVolumeAlmostFull
        expr: |-
          label_replace(
            min by (namespace, persistentvolumeclaim) (kubelet_volume_stats_available_bytes / kubelet_volume_stats_capacity_bytes),
            "name", "$1", "persistentvolumeclaim", "(.+)-[bcdfghjklmnpqrstvwxz2-9]{5}"
          ) < 0.15
            and on (namespace, name) max by (namespace, name) (etcd_operator_cluster_info)
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Volume {{ $labels.persistentvolumeclaim }} of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} has {{ $value | humanizePercentage }} free
          description: etcd crashes on a full volume. All members get the same writes, so their volumes can fill together. `kubectl -n {{ $labels.namespace }} describe etcdclusters.etcdoperator.dev {{ $labels.name }}` shows `dbSize` of each member. The rest is mostly [the WAL](resources.md#the-wal).
          runbook_url: docs/alerts.md#etcdvolumealmostfull
      - alert: EtcdDatabaseNeedsSpace
        expr: max by (namespace, name) (etcd_operator_cluster_needed_storage_bytes)
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} needs volumes of {{ $value | humanize1024 }}B
          description: etcd still accepts writes. `kubectl -n {{ $labels.namespace }} describe etcdclusters.etcdoperator.dev {{ $labels.name }}` shows the size in `status.neededStorageSize`. `kubectl etcdc usage {{ $labels.name }} -n {{ $labels.namespace }}` shows [what fills the database](usage.md).
          runbook_url: docs/alerts.md#etcddatabaseneedsspace
      - alert: EtcdSnapshotTooOld
        expr: |-
          max by (namespace, name) (etcd_operator_cluster_condition{type="BackedUp", status="False"})
            unless max by (namespace, name) (etcd_operator_cluster_wanted_members) == 0
            unless max by (namespace, name) (etcd_operator_cluster_standby{phase=~"Copying|Following"})
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} has no recent snapshot
          description: After a loss of all volumes, recent writes are lost. `kubectl -n {{ $labels.namespace }} describe etcdsnapshotschedules.etcdoperator.dev` says why, or the condition `BackedUp` of the cluster.
          runbook_url: docs/alerts.md#etcdsnapshottooold
      - alert: EtcdHistoryLate
        expr: |-
          (max by (namespace, name) (etcd_operator_cluster_history_delay_seconds) - max by (namespace, name) (etcd_operator_cluster_history_interval_seconds) > 60
            or (max by (namespace, name) (etcd_operator_cluster_history_interval_seconds) unless max by (namespace, name) (etcd_operator_cluster_history_delay_seconds)))
            and max by (namespace, name) (etcd_operator_cluster_info)
            unless max by (namespace, name) (etcd_operator_cluster_wanted_members) == 0
            unless max by (namespace, name) (etcd_operator_cluster_standby{phase=~"Copying|Following"})
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The continuous backup of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} is late
          description: After a loss of all volumes, these writes are lost. When etcd compacts them, the backup has a gap. `kubectl -n {{ $labels.namespace }} describe etcdclusters.etcdoperator.dev {{ $labels.name }}` has the cause in the condition `BackedUp`.
          runbook_url: docs/alerts.md#etcdhistorylate
      - alert: EtcdHistoryTrialFailed
        expr: |-
          max by (namespace, name) (etcd_operator_cluster_history_trial_failed) == 1
            and max by (namespace, name) (etcd_operator_cluster_info)
            unless max by (namespace, name) (etcd_operator_cluster_wanted_members) == 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: A restore test could not restore the continuous backup of etcd cluster {{ $labels.namespace }}/{{ $labels.name }}
          description: A restore to a point in time in these hours probably fails too. The snapshots are as good as before. `kubectl -n {{ $labels.namespace }} describe etcdclusters.etcdoperator.dev {{ $labels.name }}` has the cause in `status.backup.trial`.
          runbook_url: docs/alerts.md#etcdhistorytrialfailed
      - alert: EtcdCertificateEndsSoon
        expr: |-
          max by (namespace, name) (etcd_operator_cluster_certificate_expiry_timestamp_seconds) - time()
            and max by (namespace, name) (etcd_operator_cluster_certificate_renewal_deadline_timestamp_seconds) < time()
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A certificate of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} expires in {{ $value | humanizeDuration }}
          description: When the certificate expires, members and clients lose their connections. That is a week after the alert begins, and sooner for [short lifetimes](tls-reference.md#times). `kubectl -n etcd-operator-system logs -l app.kubernetes.io/name=etcd-operator --prefix --tail=-1` says why the operator cannot renew the certificate.
          runbook_url: docs/alerts.md#etcdcertificateendssoon
      - alert: EtcdSnapshotDeletionFailing
        expr: max by (namespace, name) (etcd_operator_cluster_failing_snapshot_deletions) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "Snapshots of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} that cannot be deleted: {{ $value }}"
          description: The store and the number of EtcdSnapshots grow. Near 10,000 in a namespace, snapshots stop. `kubectl -n {{ $labels.namespace }} describe etcdsnapshotschedules.etcdoperator.dev` has the cause in the condition `DeletionFailing`. Each EtcdSnapshot that is being deleted has it too.
          runbook_url: docs/alerts.md#etcdsnapshotdeletionfailing
      - alert: EtcdBackupVolumeAlmostFull
        expr: |-
          (min by (namespace, persistentvolumeclaim) (kubelet_volume_stats_available_bytes / kubelet_volume_stats_capacity_bytes) < 0.15
            or min by (namespace, persistentvolumeclaim) (kubelet_volume_stats_inodes_free / kubelet_volume_stats_inodes) < 0.15)
            * on (namespace, persistentvolumeclaim) group_right ()
            group by (namespace, name, persistentvolumeclaim) (etcd_operator_cluster_backup_volume_writers)
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: Backup volume {{ $labels.persistentvolumeclaim }} of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} has {{ $value | humanizePercentage }} free
          description: On a full volume, snapshots fail, and the continuous backup stores no writes. `kubectl -n {{ $labels.namespace }} get etcdsnapshots.etcdoperator.dev` shows the snapshots and their sizes.
          runbook_url: docs/alerts.md#etcdbackupvolumealmostfull
      - alert: EtcdUserNotReady
        expr: max by (namespace, name) (etcd_operator_user_ready) == 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: EtcdUser {{ $labels.namespace }}/{{ $labels.name }} is not Ready
          description: The application possibly cannot log in. The certificate of a refused user is not renewed, and expires. `kubectl -n {{ $labels.namespace }} get etcdusers.etcdoperator.dev {{ $labels.name }} -o wide` has the reason and the field.
          runbook_url: docs/alerts.md#etcdusernotready
      - alert: EtcdOperatorDown
        expr: (sum(etcd_operator_leading) or vector(0)) < 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: No etcd-operator works, or Prometheus does not find it
          description: etcd clusters continue to serve, but nothing repairs them or renews their certificates. The alerts that use its metrics are silent. `kubectl -n etcd-operator-system get pods,leases`. The job `cluster-operator` must have targets.
          runbook_url: docs/alerts.md#etcdoperatordown
      - alert: EtcdOperatorMisconfigured
        expr: max(etcd_operator_inaccessible_clusters) > 0 or max(etcd_operator_outdated_crds) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The etcd-operator lacks a permission, or its CRDs are old
          description: The operator does not repair some clusters, and their status is old. With older CRDs, a new replica does no work at all. `kubectl -n etcd-operator-system logs -l app.kubernetes.io/name=etcd-operator --prefix --tail=-1` names the permission, the cluster or the CRD.
          runbook_url: docs/alerts.md#etcdoperatormisconfigured
      - alert: EtcdOperatorClockSkew
        expr: max(abs(etcd_operator_clock_skew_seconds)) > 60 or max(etcd_operator_api_server_clock_spread_seconds) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The clocks of the etcd-operator or the API servers differ by {{ $value | humanizeDuration }}
          description: The operator goes by the API server. If that is wrong, so are the times of snapshots and maintenance windows. Old snapshots can stay longer. `etcd_operator_clock_skew_seconds` names the replica. It is positive if its clock is ahead. `etcd_operator_api_server_clock_spread_seconds` is above 0 if the API servers differ among themselves.
          runbook_url: docs/alerts.md#etcdoperatorclockskew
      - alert: EtcdOperatorBehind
        expr: max(avg_over_time(etcd_operator_queue_lag_seconds{controller="cluster", priority=~"urgent|usual"}[5m])) > 5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The etcd-operator does not keep up with its clusters
          description: 'The status of clusters is late, and so are repairs and the other alerts of this page. The last row of the dashboard "etcd clusters" shows which clusters cost most. `etcd_operator_workers_ratio` is below 1 if the API server is slow. Otherwise a replica lacks CPU: [these queries](many-clusters.md#does-the-operator-keep-up) say which.'
          runbook_url: docs/alerts.md#etcdoperatorbehind
