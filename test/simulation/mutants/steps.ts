// The steps that mutated rules take instead of waiting. Empty where the observation has no suitable member.
import { isLearner, isVoter, leaderOf } from '../../../src/controllers/cluster/assess/members.ts';
import type { ObservedMember } from '../../../src/controllers/cluster/observed/member.ts';
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import type { Step } from '../../../src/controllers/cluster/steps/step.ts';
import type { StepFactory } from './mutations.ts';

type MemberPredicate = (m: ObservedMember, o: Observed) => boolean;

const stepViaLeader =
  (kind: 'Promote' | 'RemoveLearner' | 'RemoveVoter', isChosen: MemberPredicate): StepFactory =>
  (o) => {
    const m = o.members.find((each) => isChosen(each, o));
    const via = leaderOf(o)?.name;
    return m?.listed === undefined || via === undefined ? [] : [{ kind, member: m.name, memberID: m.listed.id, via }];
  };

export const promoteLearner = stepViaLeader('Promote', isLearner);

export const removeLearner = stepViaLeader('RemoveLearner', isLearner);

export const removeVoter = (isChosen: MemberPredicate): StepFactory =>
  stepViaLeader('RemoveVoter', (m, o) => isVoter(m) && isChosen(m, o));

export const addNewcomer: StepFactory = (o) => {
  const m = o.members.find(({ listed, pod }) => listed === undefined && pod?.container.state === 'awaitsTicket');
  const via = leaderOf(o)?.name;
  return m === undefined || via === undefined ? [] : [{ kind: 'AddLearner', member: m.name, peerURL: m.peerURL, via }];
};

export const podStep = (kind: 'EvictPod' | 'ReleasePod', m: ObservedMember | undefined): readonly Step[] =>
  m?.pod === undefined ? [] : [{ kind, member: m.name, uid: m.pod.uid }];
