// Objects that the operator did not create, with a name that this cluster needs. Members keep running.
import { formatShortList } from '../../../../values/sentence.ts';
import { clusterName } from '../../assess/identity.ts';
import { kubectl } from '../shared/commands.ts';
import { stalled, type Rule } from '../shared/rule.ts';
import { waitForOldCluster } from '../shared/terminating.ts';

export const nameConflictRule: Rule = {
  name: 'name-conflict',
  does: 'Finds objects that the operator did not create, with a name that the cluster needs.',
  avoids: 'The operator takes over or deletes an object that another tool needs.',
  decide(o) {
    if (o.taken.length === 0) return undefined;
    const objects = o.taken.map(({ object }) => object);
    if (o.taken.every((t) => t.owner === `owned by EtcdCluster/${clusterName(o).name}`))
      return waitForOldCluster(o, objects, ['names']);
    return stalled(
      'NameTaken',
      `Another object has a name that this cluster needs: ${formatShortList(o.taken.map((t) => `${t.object} (${t.owner})`))}.`,
      {
        action: `If the object is not needed, run ${kubectl(o, `delete ${objects.join(' ')}`)}. A new cluster can get another name instead.`,
        lacks: ['names'],
      },
    );
  },
};
