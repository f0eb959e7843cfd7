// Combinations of hostile surroundings that have shown a fault which no other test shows. Each check runs all of them.
import { expect, test } from '@jest/globals';
import { parseCombination } from './combinations.ts';
import { formatFailure, runCombination } from './run.ts';

const regressions = [
  // The budget gets its labels back without a quorum.
  'neverConnects,allMembers,oldLabels',
  // So does the Service of a member that has no other object.
  'memory,creation,refusesPods,oldLabels',
  // So do the members that a restore has prepared, while its first member hangs.
  'hangs,workingSpec,restore,oldLabels',
  // An alarm hides the change of the version that needs new members, and must not end their back-off.
  'one,upgrade,learnerFills',
  // A refused act hides no stall.
  'containerNotCreated,replacement,refusesPods,duringActivity',
  // Learners that fail one after another make the cluster Degraded.
  'cannotDial,allMembers,restore',
  // A voter that is cut off from its peers has an action, also behind another wait.
  'neverConnects,oneMember,replacement',
  // The advice for a learner that reaches no voter does not blame only the new spec.
  'one,neverConnects,workingSpec,revertsEarly',
  // A voter that is not Ready leaves, although its label cannot be changed and its gate stays open.
  'three,disk,tls,containerUnready,workingSpec,replacement,paused,changesVariable,beforeActivity,oldLabels,revertsEarly',
  // A rollout stalls in time although the API servers disagree about the time.
  'hangs,clocksDiffer',
  // A correction reaches voters that are connected only through their leader.
  'five,cannotDial,creation,revertsEarly',
  // A voter that a repair has added with a bad edit stops the replacements for that edit.
  'five,memory,containerNotCreated,replacement,newerImages',
  // Objects get their labels back while a refused act of a restore holds back all later rules.
  'five,containerUnready,restore,windowClosed,changesVariable,duringActivity,oldLabels',
  // First members with an old label are not taken for those of an old cluster.
  'memory,rejected,oneMember,creation,paused,changesField,duringActivity,oldLabels',
  // Notes that a policy keeps from Pods in memory hold back no replacement.
  'memory,exits,oneMember,resize,changesVariable,atCorrection',
  // The replacement that a restore stops with the only member is not the first member of the restore.
  'one,exits,restore',
  // After a second edit, the failing canary in memory is replaced before a voter that serves.
  'memory,containerUnready,databaseFull,windowCloses,changesVariable,atCorrection,unreadyEndpoints,oldPods',
];

test.each(regressions)('%s', async (name) => {
  const combination = parseCombination(name);
  expect(formatFailure(combination, await runCombination(combination))).toBeUndefined();
});
