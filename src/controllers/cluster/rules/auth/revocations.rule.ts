// Copies to the PVCs which Pods must still restart after a revocation. The status has that first, but is lost with the
// EtcdCluster.
// Danger avoided: a new EtcdCluster adopts the running Pods, and a revoked user keeps its watch.
import { formatMemberNames } from '../../assess/members.ts';
import { latchStep } from '../../steps/claim.ts';
import { actIfAny, type Rule } from '../shared/rule.ts';
import { membersWithRevokedWatches } from './revoked-watches.ts';

export const revocationsRule: Rule = {
  name: 'revocations',
  does: 'Notes on the PVCs which Pods can still have a watch of a revoked user.',
  avoids: 'A revoked user keeps its watch, because the EtcdCluster was deleted and created again.',
  decide(o) {
    // Without an answer of etcd, it is unknown whether authentication is on.
    if (o.auth === undefined) return undefined;
    const pending = membersWithRevokedWatches(o);
    const changed = o.members.filter(
      (m) => m.pod !== undefined && pending.includes(m) !== (m.latch.revocationPodUID === m.pod.uid),
    );
    return actIfAny(
      'RecordingMembers',
      `The operator notes whether revoked users can still have a watch at ${formatMemberNames(changed)}.`,
      changed.flatMap((m) => latchStep(m, { revocationPodUID: (pending.includes(m) && m.pod?.uid) || '' })),
    );
  },
};
