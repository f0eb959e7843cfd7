// A standby has no leader of its own, by design. This rule comes first, and holds back all rules that need one.
import { isStandbyCluster, standbyMemberNames } from '../../assess/standby/standby.ts';
import { wait, type Rule } from '../shared/rule.ts';

export const standbyRule: Rule = {
  name: 'standby',
  does: 'Holds back the rules about quorum, recovery, restores, space, users and members while the cluster is a standby.',
  avoids: 'The operator takes a standby for a cluster that has lost its quorum, or lets clients read old data there.',
  decide(o) {
    if (!isStandbyCluster(o)) return undefined;
    const { length } = standbyMemberNames(o);
    const who = length === 1 ? 'The only member follows' : `${String(length)} of ${String(length)} members follow`;
    // The message also stands beside other plans, for example while the members have no Pod.
    const now = o.standby?.phase === 'Following' ? `${who} the source` : 'This cluster is a standby';
    return wait('Following', `${now}. Clients cannot use the standby until a Switch takes over.`, {
      lacks: ['own leader'],
      settles: true,
    });
  },
};
