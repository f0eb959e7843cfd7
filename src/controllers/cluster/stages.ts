// All rules in their order, with what each one needs. plan.ts evaluates them.
import type { Need, Rule } from './gates/rule.ts';
import { bootstrapRule } from './rules/startup/bootstrap.ts';
import { certificatesRule } from './rules/startup/certificates.ts';
import { diskFaultsRule } from './rules/startup/disk-faults.ts';
import { firstMembersRule } from './rules/startup/first-members.ts';
import { hibernateRule } from './rules/startup/hibernate.ts';
import { integrityRule } from './rules/startup/integrity.ts';
import { latchesRule } from './rules/startup/latches.ts';
import { podsRule } from './rules/startup/pods.ts';
import { restoreRule } from './rules/startup/restore.ts';
import { authenticationRule } from './rules/change/authentication.ts';
import { growthRule } from './rules/change/growth.ts';
import { imagesRule } from './rules/change/images.ts';
import { protectionRule } from './rules/change/protection.ts';
import { rolloutRule } from './rules/change/rollout.ts';
import { sidecarsRule } from './rules/change/sidecars.ts';
import { storageRule } from './rules/change/storage.ts';
import { standbyBootstrapRule } from './rules/standby/standby-bootstrap.ts';
import { standbyMembersRule } from './rules/standby/standby-members.ts';
import { feederRule } from './rules/standby/feeder.ts';
import { followingRule } from './rules/standby/following.ts';
import { budgetRule } from './rules/members/budget.ts';
import { departuresRule } from './rules/members/departures.ts';
import { downgradeRule } from './rules/members/downgrade.ts';
import { healthRule } from './rules/members/health.ts';
import { leadershipRule } from './rules/members/leadership.ts';
import { learnersRule } from './rules/members/learners.ts';
import { leftoversRule } from './rules/members/leftovers.ts';
import { loginRule } from './rules/members/login.ts';
import { membershipRule } from './rules/members/membership.ts';
import { peerURLsRule } from './rules/members/peer-urls.ts';
import { rolesRule } from './rules/members/roles.ts';
import { scaleRule } from './rules/members/scale.ts';
import { stuckMemberRule } from './rules/members/stuck-member.ts';
import { unstartedLearnerRule } from './rules/members/unstarted-learner.ts';
import { addressesRule } from './rules/objects/addresses.ts';
import { clusterDeletionRule } from './rules/objects/deletion.ts';
import { finalizerRule } from './rules/objects/finalizer.ts';
import { invalidSpecRule } from './rules/objects/invalid-spec.ts';
import { metadataRule } from './rules/objects/metadata.ts';
import { nameConflictRule } from './rules/objects/name-conflict.ts';
import { networkPolicyRule } from './rules/objects/network-policy.ts';
import { pauseRule } from './rules/objects/pause.ts';
import { preparedMembersRule } from './rules/objects/prepared-members.ts';
import { replacedRule } from './rules/objects/replaced.ts';
import { restoreInPlaceRule } from './rules/objects/restore-in-place.ts';
import { retainedRule } from './rules/objects/retained.ts';
import { clusterServicesRule } from './rules/objects/services.ts';
import { standbyRule } from './rules/objects/standby.ts';
import { switchRule } from './rules/objects/switch.ts';
import { takeoverRule } from './rules/objects/takeover.ts';
import { creationLimitRule } from './rules/objects/creation-limit.ts';
import { servingRule } from './rules/objects/serving.ts';
import { lockoutRule } from './rules/quorum/lockout.ts';
import { quorumRule } from './rules/quorum/quorum.ts';
import { recoverQuorumRule } from './rules/quorum/recover-quorum.ts';
import { userRule } from './rules/quorum/user.ts';
import { alarmsRule } from './rules/safety/alarms.ts';
import { defragmentingRule } from './rules/safety/defragmenting.ts';
import { spaceRule } from './rules/safety/space.ts';
import { performanceCheckRule } from './rules/upkeep/check.ts';
import { defragmentationRule } from './rules/upkeep/defragmentation.ts';
import { faultsRule } from './rules/upkeep/faults.ts';
import { rebalanceRule } from './rules/upkeep/rebalance.ts';
import { secretsRule } from './rules/upkeep/secrets.ts';

/** A named group of rules with common preconditions. */
interface Stage {
  readonly name: string;
  /** The description of the stage in docs/rules.md. */
  readonly does: string;
  /** What all its rules need before they are evaluated. */
  readonly needs: readonly Need[];
  readonly rules: readonly StageEntry[];
}

/** A rule in a stage, with its own preconditions. */
interface StageEntry {
  readonly rule: Rule;
  /** What the rule needs besides the needs of its stage. `nothing`: not even those, because the rule only reports. */
  readonly needs: readonly Need[] | 'nothing';
  /** Its acts bring back what is missing: they go first while another act is refused. */
  readonly repairs?: true;
}

/** The preconditions of rules that defragment a member. */
const needsToDefragment: readonly Need[] = ['user', 'quorum', 'same data', 'no defragmentation'];
/** The preconditions of rules that change the etcd membership. */
const needsToChangeMembers: readonly Need[] = [
  'user',
  'quorum',
  'right data',
  'one membership list',
  'no defragmentation',
];
/** The preconditions of rules that remove a voter. */
const needsToRemoveVoters: readonly Need[] = [
  ...needsToChangeMembers,
  'compared starts',
  'own members',
  'own downgrade',
];
/** The preconditions of rules that add a learner or promote it. */
const needsToAddVoters: readonly Need[] = [
  ...needsToRemoveVoters,
  'names',
  'started members',
  'own data',
  'known alarms',
];
/** The preconditions of rules that restart a member. */
const needsToRestartMembers: readonly Need[] = [
  'certificates',
  'started members',
  'same data',
  'right data',
  'known alarms',
  'storage',
  'one membership list',
  'no defragmentation',
  'own downgrade',
];

/** All stages with their rules, in evaluation order. */
export const stages: readonly Stage[] = [
  {
    name: 'objects',
    does: 'Decides whether the operator is allowed to work, and on whose data. Keeps Services and labels.',
    needs: [],
    rules: [
      { rule: standbyRule, needs: [] },
      { rule: switchRule, needs: [] },
      { rule: clusterDeletionRule, needs: ['no switch'] },
      { rule: replacedRule, needs: [] },
      { rule: servingRule, needs: [], repairs: true },
      { rule: pauseRule, needs: ['no switch'] },
      { rule: takeoverRule, needs: [] },
      { rule: finalizerRule, needs: [] },
      { rule: nameConflictRule, needs: [] },
      { rule: preparedMembersRule, needs: [] },
      { rule: restoreInPlaceRule, needs: ['own leader'] },
      { rule: retainedRule, needs: [] },
      { rule: invalidSpecRule, needs: [] },
      { rule: creationLimitRule, needs: [] },
      { rule: networkPolicyRule, needs: [] },
      { rule: clusterServicesRule, needs: ['names'] },
      { rule: addressesRule, needs: ['names'] },
      { rule: metadataRule, needs: [] },
    ],
  },
  {
    name: 'standby',
    does: 'Makes the members of a cluster with `standby` a standby of the source, and keeps them so until a switch.',
    needs: ['names'],
    rules: [
      { rule: feederRule, needs: [] },
      { rule: standbyMembersRule, needs: ['valid spec'] },
      { rule: standbyBootstrapRule, needs: ['valid spec', 'standby members'] },
      { rule: followingRule, needs: ['standby members'] },
    ],
  },
  {
    name: 'startup',
    does: 'Starts members, for the first time or again, and stops them at size 0. Needs no answer of etcd.',
    needs: [],
    rules: [
      { rule: integrityRule, needs: ['own leader'], repairs: true },
      { rule: certificatesRule, needs: ['names'] },
      { rule: podsRule, needs: [], repairs: true },
      { rule: diskFaultsRule, needs: [], repairs: true },
      { rule: firstMembersRule, needs: ['own leader', 'names', 'valid spec', 'certificates'] },
      { rule: restoreRule, needs: ['own leader', 'names', 'valid spec'] },
      { rule: bootstrapRule, needs: ['own leader', 'names', 'valid spec', 'certificates'] },
      { rule: latchesRule, needs: [], repairs: true },
      { rule: hibernateRule, needs: [] },
    ],
  },
  {
    name: 'quorum',
    does: 'Finds out whether etcd answers the operator, and recovers a quorum that is lost.',
    needs: ['own leader', 'running members', 'started members'],
    rules: [
      { rule: lockoutRule, needs: [] },
      { rule: quorumRule, needs: [] },
      { rule: recoverQuorumRule, needs: ['names', 'valid spec', 'own data'] },
      { rule: userRule, needs: ['quorum'] },
    ],
  },
  {
    name: 'safety',
    does: 'Deals with what stops writes: alarms and full databases.',
    needs: ['own leader', 'running members'],
    rules: [
      { rule: alarmsRule, needs: [] },
      { rule: defragmentingRule, needs: 'nothing' },
      { rule: spaceRule, needs: needsToDefragment },
    ],
  },
  {
    name: 'members',
    does: 'Keeps as many healthy voters as the spec asks for.',
    needs: ['own leader', 'running members'],
    rules: [
      { rule: membershipRule, needs: ['started members', 'quorum', 'no defragmentation'] },
      {
        rule: peerURLsRule,
        needs: ['started members', 'own data', 'quorum', 'one membership list', 'no defragmentation'],
        repairs: true,
      },
      {
        rule: loginRule,
        needs: [
          'names',
          'certificates',
          'started members',
          'own data',
          'quorum',
          'one membership list',
          'no defragmentation',
        ],
      },
      { rule: leadershipRule, needs: ['one membership list'] },
      { rule: rolesRule, needs: ['quorum'], repairs: true },
      {
        rule: stuckMemberRule,
        needs: ['certificates', 'quorum', 'same data', 'right data', 'one membership list'],
        repairs: true,
      },
      { rule: unstartedLearnerRule, needs: [...needsToChangeMembers, 'own data'] },
      { rule: budgetRule, needs: ['names', 'quorum'], repairs: true },
      { rule: downgradeRule, needs: [] },
      { rule: departuresRule, needs: needsToRemoveVoters },
      { rule: learnersRule, needs: needsToAddVoters },
      { rule: scaleRule, needs: [...needsToAddVoters, 'certificates', 'learner slot'] },
      { rule: leftoversRule, needs: ['quorum', 'same data', 'right data', 'compared starts', 'one membership list'] },
      { rule: healthRule, needs: ['started members', 'quorum'] },
    ],
  },
  {
    name: 'change',
    does: 'Brings a changed spec to the members.',
    needs: ['own leader', 'valid spec', 'running members'],
    rules: [
      { rule: protectionRule, needs: 'nothing' },
      { rule: imagesRule, needs: [] },
      { rule: growthRule, needs: [] },
      { rule: storageRule, needs: [] },
      { rule: sidecarsRule, needs: 'nothing' },
      { rule: rolloutRule, needs: needsToRestartMembers },
      {
        rule: authenticationRule,
        needs: ['user', 'started members', 'own data', 'quorum', 'same data', 'one membership list'],
      },
    ],
  },
  {
    name: 'upkeep',
    does: 'Does what can wait for everything else.',
    needs: ['own leader', 'running members'],
    rules: [
      { rule: performanceCheckRule, needs: ['user', 'quorum'] },
      { rule: faultsRule, needs: [...needsToRestartMembers, 'compared starts', 'valid spec', 'user', 'quorum'] },
      {
        rule: defragmentationRule,
        needs: [...needsToDefragment, 'compared starts', 'known alarms', 'one membership list'],
      },
      { rule: rebalanceRule, needs: [...needsToAddVoters, 'valid spec', 'certificates', 'same data', 'learner slot'] },
      { rule: secretsRule, needs: 'nothing' },
    ],
  },
];
