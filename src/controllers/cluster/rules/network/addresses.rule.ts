// The Service of each member. Its address stays when the member gets a new Pod, so other members reach the new Pod at
// once. With the name of the Pod as peer URL, DNS would return the old address for up to 30 s, and a second new Pod in
// that time would cost quorum. The peer URL is the name of the Service and not its address, so that a member can get
// another one. Clients use the names of the Pods: some networks do not let a member call itself through its Service.
import { mayHavePod } from '../../assess/data.ts';
import { isFormerMember } from '../../assess/identity.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { applyMemberService } from '../../steps/objects.ts';
import { formatStepTargets } from '../../steps/step.ts';
import { actIfAny, withIndependentSteps, withLowPriority, type Rule } from '../shared/rule.ts';

export const addressesRule: Rule = {
  name: 'addresses',
  does: 'Keeps the Service of each member, which gives the member a fixed address.',
  avoids: 'Members do not find a new Pod for half a minute, because DNS remembers the address of the old Pod.',
  decide(o) {
    const steps = o.members.filter((m) => needsMemberService(o, m)).flatMap((m) => applyMemberService(o, m));
    const names = formatStepTargets(steps);
    const message = `The operator creates or updates the Services of members: ${names}.`;
    const next = 'Members that are connected stay connected.';
    return withIndependentSteps(withLowPriority(actIfAny('ApplyingMemberServices', message, steps, { next })));
  },
};

/**
 * Whether the member needs its Service: not after it has left, and not while the operator deletes a member that never
 * joined.
 */
const needsMemberService = (o: Observed, m: ObservedMember): boolean =>
  m.listed !== undefined ||
  (m.claim === undefined ? m.pod?.deleting === false && !isFormerMember(o, m) : mayHavePod(o, m));
