// While a cluster is paused, the operator changes nothing and repairs nothing. It only undoes its own withdrawal of a
// member from the client Service, and its own stop of a voter, which would otherwise last as long as the pause.
import { annotations, isPausedByAnnotation } from '../../../../crd/labels.ts';
import { mayHavePod } from '../../assess/data.ts';
import { latchedClusterID } from '../../assess/identity.ts';
import { lacksPodAfterStop } from '../../assess/membership/removal-stop.ts';
import { isStandbyCluster } from '../../assess/standby/standby.ts';
import { isHibernated, isPaused } from '../../assess/wanted.ts';
import type { Observed } from '../../observed/observed.ts';
import { replacementOf } from '../../observed/standby/fence.ts';
import { createPodStep } from '../../steps/member.ts';
import { formatStepTargets } from '../../steps/step.ts';
import { renewTicket } from '../../steps/ticket.ts';
import { readinessGateSteps } from '../membership/readiness.ts';
import { kubectl, clusterResourceRef } from '../shared/commands.ts';
import { actIfAny, wait, type Act, type Rule, blockingAllRules } from '../shared/rule.ts';

export const pauseRule: Rule = {
  name: 'pause',
  does: 'Stops all changes while `spec.paused` or the annotation is true. Returns withdrawn members to the Service, and restarts a voter that was just stopped for its removal.',
  avoids: 'Two parties change one cluster at the same time.',
  decide(o) {
    if (!isPaused(o)) return undefined;
    const how = isPausedByAnnotation(o.cluster)
      ? `run ${kubectl(o, `annotate ${clusterResourceRef(o)} ${annotations.paused}-`)}`
      : 'set spec.paused to false';
    const isOut = !o.membership.known && latchedClusterID(o) !== undefined && !isHibernated(o) && !isStandbyCluster(o);
    const message = isOut
      ? 'The cluster accepts no writes, and the operator does not repair it, because the cluster is paused.'
      : 'The cluster is paused: the operator changes nothing and repairs nothing.';
    const action = `To continue, ${how}.${restoreWarning(o)}`;
    return (
      restartStoppedVoters(o) ?? returnWithdrawnMembers(o) ?? wait('Paused', message, { action, lacks: 'everything' })
    );
  },
};

function restartStoppedVoters(o: Observed): Act | undefined {
  if (isHibernated(o) || replacementOf(o) !== undefined) return undefined;
  const steps = o.members.flatMap((m) => {
    const { version } = m.latch;
    if (!lacksPodAfterStop(o, m) || !mayHavePod(o, m) || version === undefined) return [];
    return [...renewTicket(o, m), createPodStep(o, { member: m.name, version, role: 'voter' })];
  });
  const message = `The operator restarts ${formatStepTargets(steps)}, because the cluster was paused between its stop and its removal.`;
  return blockingAllRules(actIfAny('CreatingPods', message, steps));
}

/** Opens the readiness gates that were closed for a restart, removal or defragmentation, of members that can serve. */
function returnWithdrawnMembers(o: Observed): Act | undefined {
  const withdrawn = o.members.filter(({ pod }) => (pod?.stoppingSince ?? pod?.withdrawnAt) !== undefined);
  const steps = withdrawn.flatMap((m) => readinessGateSteps(o, m));
  const message = `The operator returns ${formatStepTargets(steps)} to the client Service, because the cluster is paused.`;
  return blockingAllRules(actIfAny('UpdatingPods', message, steps));
}

/** The warning that a Restore waits in the source of a cutover. Empty otherwise. */
const restoreWarning = (o: Observed): string =>
  o.restoreAsked === undefined || replacementOf(o) === undefined
    ? ''
    : ` EtcdOperation ${o.restoreAsked.operation} then makes this cluster writable beside the one that has taken over. To prevent that, delete it first.`;
