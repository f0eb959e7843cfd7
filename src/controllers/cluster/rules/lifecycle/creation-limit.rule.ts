// Limits how many clusters are created at once: a new one gets no object until it has a slot. The folder scheduling/
// assigns the slots.
import { isHibernated } from '../../assess/wanted.ts';
import { wait, type Rule } from '../shared/rule.ts';

export const creationLimitRule: Rule = {
  name: 'creation-limit',
  does: 'Lets a new cluster wait while many others are being created.',
  avoids: 'The PVC and the Pod of a repair wait behind those of hundreds of new clusters.',
  decide(o) {
    if (o.waitsForTurn !== true || isHibernated(o)) return undefined;
    return wait('WaitingForTurn', 'The cluster is queued, because the operator creates many other clusters.', {
      next: 'The operator creates this cluster when others are ready, or make no progress.',
      lacks: 'everything',
    });
  },
};
