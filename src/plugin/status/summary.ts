// The key figures of a cluster: the data of `status --output`, and of a row in the overview. Pure.
import type { EtcdCluster, EtcdClusterStatus } from '../../crd/schema/etcdcluster.ts';
import { parseTimeMs, rfc3339 } from '../../values/time.ts';
import { sharedSecretOf } from '../clients/secrets.ts';
import { freshnessOf } from '../freshness.ts';
import type { ClusterInContext } from '../read-clusters.ts';
import { backupProblemOf, userActionsOf, type UserAction } from './actions.ts';
import { headlineOf, membersToSpare } from './headline.ts';

export type StatusSummary = ReturnType<typeof statusSummaryOf>;

export function statusSummaryOf({ cluster, ...context }: ClusterInContext) {
  const status: EtcdClusterStatus = cluster.status ?? { observedGeneration: -1 };
  const { phase, membersReady, version, dbSize, quota, plan, members = [] } = status;
  const freshness = freshnessOf(cluster, context);
  const { state, cause } = headlineOf(status, freshness);
  const actions: readonly UserAction[] =
    freshness.state === 'old' ? [{ problem: freshness.cause, action: freshness.action }] : userActionsOf(cluster);
  return {
    namespace: cluster.metadata?.namespace ?? '',
    name: cluster.metadata?.name ?? '',
    creationTime: cluster.metadata?.creationTimestamp,
    state,
    cause,
    lastObservedTime: freshness.observedAt === undefined ? undefined : rfc3339(freshness.observedAt),
    phase,
    endpoint: status.endpoint,
    clientSecret: sharedSecretOf(cluster),
    membersReady,
    failuresTolerated: membersToSpare(status),
    version,
    dbSize,
    quota,
    lastBackupTime: lastBackupTimeOf(cluster),
    backupProblem: backupProblemOf(cluster, context.now)?.message,
    actions,
    plan,
    members,
  };
}

/** The later of the newest scheduled snapshot and the end of the continuous backup. */
export const lastBackupTimeOf = ({ status }: EtcdCluster): string | undefined =>
  [status?.lastSnapshot?.time, status?.backup?.until]
    .filter((time) => time !== undefined)
    .toSorted((a, b) => parseTimeMs(b) - parseTimeMs(a))[0];
