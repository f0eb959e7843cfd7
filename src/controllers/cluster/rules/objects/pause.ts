// While a cluster is paused, the operator changes nothing and repairs nothing.
import { annotations, isPausedByAnnotation } from '../../../../crd/labels.ts';
import { latchedClusterID } from '../../assess/identity.ts';
import { isStandbyCluster } from '../../assess/standby/standby.ts';
import { isHibernated, isPaused } from '../../assess/wanted.ts';
import { kubectl, clusterResourceRef } from '../../gates/commands.ts';
import { wait, type Rule } from '../../gates/rule.ts';
import type { Observed } from '../../observed/observed.ts';
import { replacementOf } from '../../observed/standby/fence.ts';

/** The rule that skips all later rules while the cluster is paused. */
export const pauseRule: Rule = {
  name: 'pause',
  does: 'Stops all changes while `spec.paused` or the annotation is true.',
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
    return wait('Paused', message, {
      action: `To continue, ${how}.${restoreWarning(o)}`,
      lacks: 'everything',
    });
  },
};

/** The warning that a Restore waits in the source of a cutover. Empty otherwise. */
const restoreWarning = (o: Observed): string =>
  o.restoreAsked === undefined || replacementOf(o) === undefined
    ? ''
    : ` EtcdOperation ${o.restoreAsked.operation} then makes this cluster writable beside the one that has taken over. To prevent that, delete it first.`;
