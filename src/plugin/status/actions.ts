// What the user must do for a cluster, and because of which problem. Pure.
import { isPausedByAnnotation } from '../../crd/labels.ts';
import { isReason, reasons } from '../../crd/reasons.ts';
import type { Condition, EtcdCluster, EtcdClusterStatus } from '../../crd/schema/etcdcluster.ts';
import { parseTimeMs } from '../../values/time.ts';
import { pluginCommandFor } from '../command.ts';
import { nextMigrationActions } from '../move-in/migration-progress.ts';
import { intendedOutageOf } from './headline.ts';

export interface UserAction {
  /** Absent for the next step of a migration. */
  readonly problem?: string;
  readonly action: string;
}

/** A stalled plan without an action gets the general advice for its reason. */
export function userActionsOf(cluster: EtcdCluster): readonly UserAction[] {
  const { plan } = cluster.status ?? {};
  const all = (plan === undefined ? [] : [plan, ...(plan.also ?? [])]).flatMap(({ reason, message, action: own }) => {
    const action = resumeAdviceFor(cluster, reason) ?? own;
    return action === undefined ? [] : [{ problem: message, action }];
  });
  const distinct = all.filter(({ action }, i) => !all.slice(0, i).some((earlier) => earlier.action.startsWith(action)));
  const isSilent = distinct.length === 0 && plan?.kind === 'Stalled';
  return [
    ...(isSilent && isReason(plan.reason)
      ? [{ problem: plan.message, action: reasons[plan.reason].action }]
      : distinct),
    ...nextMigrationActions(cluster).map((action) => ({ action })),
  ];
}

/** For a cluster that is paused by annotation: shorter than the kubectl command in the status. */
const resumeAdviceFor = (cluster: EtcdCluster, reason: string): string | undefined =>
  reason === 'Paused' && isPausedByAnnotation(cluster)
    ? `To continue, run \`${pluginCommandFor(cluster, 'resume')}\`.`
    : undefined;

/** How long a new cluster can be without its first backup. */
const firstBackupMs = 120_000;

/** The condition BackedUp if it is False, unless the cluster had no time for a backup yet. */
export function backupProblemOf({ metadata, status }: EtcdCluster, now: number): Condition | undefined {
  const problem = status?.conditions?.find(({ type, status: is }) => type === 'BackedUp' && is === 'False');
  const isNew =
    status?.conditions?.some(({ reason }) => reason === 'NotBootstrapped') === true ||
    now - parseTimeMs(metadata?.creationTimestamp ?? '') < firstBackupMs;
  return isNew && awaitedBackups.has(problem?.reason ?? '') ? undefined : problem;
}

/** The reasons of BackedUp=False that only say that the first backup is still to come. */
const awaitedBackups = new Set(['NoSnapshot', 'NoBase', 'AgentNotStarted', 'NoHealthyMember']);

/** The advice if the plan has no action. It has none for backups, and they often need a person. */
export function defaultAction(cluster: EtcdCluster, now: number): string {
  if (cluster.status !== undefined && waitsInOutage(cluster.status))
    return 'Run this command again in a minute. If the outage lasts, it says where to look.';
  return backupProblemOf(cluster, now) === undefined
    ? 'Nothing to do.'
    : 'If the backups stay behind, fix what ALSO names.';
}

/** Whether clients cannot write against the user's will, and no step is under way. */
function waitsInOutage(status: EtcdClusterStatus): boolean {
  const { plan, conditions = [] } = status;
  const available = conditions.find(({ type }) => type === 'Available');
  if (available === undefined || available.status === 'True') return false;
  const isIntended = intendedOutageOf(status, available) !== undefined;
  return !isIntended && available.reason !== 'Replaced' && plan?.kind !== 'Act' && plan?.progress === undefined;
}
