// The steps that mutated rules take instead of waiting. Empty where the observation has no suitable member.
import { isLearner, isVoter, leaderOf } from '../../../src/controllers/cluster/assess/members.ts';
import type { Member } from '../../../src/controllers/cluster/observed/member.ts';
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import type { Step } from '../../../src/controllers/cluster/steps/step.ts';
import type { Steps } from './faults.ts';

type Choice = (m: Member, o: Observed) => boolean;

const throughLeader =
  (kind: 'Promote' | 'RemoveLearner' | 'RemoveVoter', isChosen: Choice): Steps =>
  (o) => {
    const [m, via] = [o.members.find((each) => isChosen(each, o)), leaderOf(o)?.name];
    return m?.listed === undefined || via === undefined ? [] : [{ kind, member: m.name, memberID: m.listed.id, via }];
  };

export const promoteLearner = throughLeader('Promote', isLearner);

export const removeLearner = throughLeader('RemoveLearner', isLearner);

export const removeVoter = (isChosen: Choice): Steps =>
  throughLeader('RemoveVoter', (m, o) => isVoter(m) && isChosen(m, o));

export const addNewcomer: Steps = (o) => {
  const m = o.members.find(({ listed, pod }) => listed === undefined && pod?.container.state === 'awaitsTicket');
  const via = leaderOf(o)?.name;
  return m === undefined || via === undefined ? [] : [{ kind: 'AddLearner', member: m.name, peerURL: m.peerURL, via }];
};

export const onPod = (kind: 'EvictPod' | 'ReleasePod', m: Member | undefined): readonly Step[] =>
  m?.pod === undefined ? [] : [{ kind, member: m.name, uid: m.pod.uid }];
