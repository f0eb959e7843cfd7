// All rules in their order, with what each one needs. plan.ts evaluates them.
import type { Need, Rule } from './gates/rule.ts';
import { bootstrap } from './rules/startup/bootstrap.ts';
import { certificates } from './rules/startup/certificates.ts';
import { firstMembers } from './rules/startup/first-members.ts';
import { hibernate } from './rules/startup/hibernate.ts';
import { integrity } from './rules/startup/integrity.ts';
import { latches } from './rules/startup/latches.ts';
import { pods } from './rules/startup/pods.ts';
import { restore } from './rules/startup/restore.ts';
import { authentication } from './rules/change/authentication.ts';
import { images } from './rules/change/images.ts';
import { protection } from './rules/change/protection.ts';
import { rollout } from './rules/change/rollout.ts';
import { storage } from './rules/change/storage.ts';
import { copyBirth } from './rules/standby/copy-birth.ts';
import { copyMembersRule } from './rules/standby/copy-members.ts';
import { feeder } from './rules/standby/feeder.ts';
import { following } from './rules/standby/following.ts';
import { budget } from './rules/members/budget.ts';
import { departures } from './rules/members/departures.ts';
import { downgrade } from './rules/members/downgrade.ts';
import { health } from './rules/members/health.ts';
import { leadership } from './rules/members/leadership.ts';
import { learners } from './rules/members/learners.ts';
import { leftovers } from './rules/members/leftovers.ts';
import { login } from './rules/members/login.ts';
import { membership } from './rules/members/membership.ts';
import { peerURLs } from './rules/members/peer-urls.ts';
import { roles } from './rules/members/roles.ts';
import { scale } from './rules/members/scale.ts';
import { unstartedLearner } from './rules/members/unstarted-learner.ts';
import { addresses } from './rules/objects/addresses.ts';
import { deletion } from './rules/objects/deletion.ts';
import { finalizer } from './rules/objects/finalizer.ts';
import { invalidSpec } from './rules/objects/invalid-spec.ts';
import { metadata } from './rules/objects/metadata.ts';
import { nameConflict } from './rules/objects/name-conflict.ts';
import { networkPolicy } from './rules/objects/network-policy.ts';
import { pause } from './rules/objects/pause.ts';
import { replaced } from './rules/objects/replaced.ts';
import { restoreInPlace } from './rules/objects/restore-in-place.ts';
import { retained } from './rules/objects/retained.ts';
import { services } from './rules/objects/services.ts';
import { standby } from './rules/objects/standby.ts';
import { switching } from './rules/objects/switch.ts';
import { takeover } from './rules/objects/takeover.ts';
import { turn } from './rules/objects/turn.ts';
import { lockout } from './rules/quorum/lockout.ts';
import { quorum } from './rules/quorum/quorum.ts';
import { recoverQuorum } from './rules/quorum/recover-quorum.ts';
import { user } from './rules/quorum/user.ts';
import { alarms } from './rules/safety/alarms.ts';
import { defragmenting } from './rules/safety/defragmenting.ts';
import { space } from './rules/safety/space.ts';
import { check } from './rules/upkeep/check.ts';
import { defragmentation } from './rules/upkeep/defragmentation.ts';
import { faults } from './rules/upkeep/faults.ts';
import { secrets } from './rules/upkeep/secrets.ts';

/** A named group of rules with common preconditions. */
interface Stage {
  readonly name: string;
  /** The description of the stage in docs/rules.md. */
  readonly does: string;
  /** What all its rules need before they are evaluated. */
  readonly needs: readonly Need[];
  readonly rules: readonly Entry[];
}

/** A rule in a stage, with its own preconditions. */
interface Entry {
  readonly rule: Rule;
  /** What the rule needs besides the needs of its stage. `nothing`: not even those, because the rule only reports. */
  readonly needs: readonly Need[] | 'nothing';
  /** Its acts bring back what is missing: they go first while another act is refused. */
  readonly repairs?: true;
}

const toDefragment: readonly Need[] = ['user', 'quorum', 'same data', 'no defragmentation'];
const toChangeMembers: readonly Need[] = ['user', 'quorum', 'right data', 'one membership list', 'no defragmentation'];
const toRemoveVoters: readonly Need[] = [...toChangeMembers, 'own members', 'own downgrade'];
const toAddVoters: readonly Need[] = [...toRemoveVoters, 'names', 'started members', 'own data', 'known alarms'];
const toRestartMembers: readonly Need[] = [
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
      { rule: standby, needs: [] },
      { rule: switching, needs: [] },
      { rule: deletion, needs: ['no switch'] },
      { rule: replaced, needs: [] },
      { rule: pause, needs: ['no switch'] },
      { rule: takeover, needs: [] },
      { rule: finalizer, needs: [] },
      { rule: nameConflict, needs: [] },
      { rule: restoreInPlace, needs: ['own leader'] },
      { rule: retained, needs: [] },
      { rule: invalidSpec, needs: [] },
      { rule: turn, needs: [] },
      { rule: networkPolicy, needs: [] },
      { rule: services, needs: ['names'] },
      { rule: addresses, needs: ['names'] },
      { rule: metadata, needs: [] },
    ],
  },
  {
    name: 'copy',
    does: 'Makes the members of a cluster with `standby` a copy of the source, and keeps them so until a switch.',
    needs: ['names'],
    rules: [
      { rule: feeder, needs: [] },
      { rule: copyMembersRule, needs: ['valid spec'] },
      { rule: copyBirth, needs: ['valid spec', 'copy members'] },
      { rule: following, needs: ['copy members'] },
    ],
  },
  {
    name: 'birth',
    does: 'Starts members, for the first time or again, and stops them at size 0. Needs no answer of etcd.',
    needs: [],
    rules: [
      { rule: integrity, needs: ['own leader'], repairs: true },
      { rule: certificates, needs: ['names'] },
      { rule: pods, needs: [], repairs: true },
      { rule: firstMembers, needs: ['own leader', 'names', 'valid spec', 'certificates'] },
      { rule: restore, needs: ['own leader', 'names', 'valid spec'] },
      { rule: bootstrap, needs: ['own leader', 'names', 'valid spec', 'certificates'] },
      { rule: latches, needs: [], repairs: true },
      { rule: hibernate, needs: [] },
    ],
  },
  {
    name: 'quorum',
    does: 'Finds out whether etcd answers the operator, and recovers a quorum that is lost.',
    needs: ['own leader', 'running members', 'started members'],
    rules: [
      { rule: lockout, needs: [] },
      { rule: quorum, needs: [] },
      { rule: recoverQuorum, needs: ['names', 'valid spec', 'own data'] },
      { rule: user, needs: ['quorum'] },
    ],
  },
  {
    name: 'safety',
    does: 'Deals with what stops writes: alarms and full databases.',
    needs: ['own leader', 'running members'],
    rules: [
      { rule: alarms, needs: [] },
      { rule: defragmenting, needs: 'nothing' },
      { rule: space, needs: toDefragment },
    ],
  },
  {
    name: 'members',
    does: 'Keeps as many healthy voters as the spec asks for.',
    needs: ['own leader', 'running members'],
    rules: [
      { rule: membership, needs: ['started members', 'quorum', 'no defragmentation'] },
      {
        rule: peerURLs,
        needs: ['started members', 'own data', 'quorum', 'one membership list', 'no defragmentation'],
        repairs: true,
      },
      {
        rule: login,
        needs: ['names', 'started members', 'own data', 'quorum', 'one membership list', 'no defragmentation'],
      },
      { rule: leadership, needs: ['one membership list'] },
      { rule: roles, needs: ['quorum'], repairs: true },
      { rule: unstartedLearner, needs: [...toChangeMembers, 'own data'] },
      { rule: budget, needs: ['names', 'quorum'], repairs: true },
      { rule: downgrade, needs: [] },
      { rule: departures, needs: toRemoveVoters },
      { rule: learners, needs: toAddVoters },
      { rule: scale, needs: [...toAddVoters, 'certificates', 'learner slot'] },
      { rule: leftovers, needs: ['quorum', 'same data', 'right data', 'one membership list'] },
      { rule: health, needs: ['started members', 'quorum'] },
    ],
  },
  {
    name: 'change',
    does: 'Brings a changed spec to the members.',
    needs: ['own leader', 'valid spec', 'running members'],
    rules: [
      { rule: protection, needs: 'nothing' },
      { rule: images, needs: [] },
      { rule: storage, needs: [] },
      { rule: rollout, needs: toRestartMembers },
      {
        rule: authentication,
        needs: ['user', 'started members', 'own data', 'quorum', 'same data', 'one membership list'],
      },
    ],
  },
  {
    name: 'upkeep',
    does: 'Does what can wait for everything else.',
    needs: ['own leader', 'running members'],
    rules: [
      { rule: check, needs: ['user', 'quorum'] },
      { rule: faults, needs: [...toRestartMembers, 'valid spec', 'user', 'quorum'] },
      { rule: defragmentation, needs: [...toDefragment, 'known alarms', 'one membership list'] },
      { rule: secrets, needs: 'nothing' },
    ],
  },
];
