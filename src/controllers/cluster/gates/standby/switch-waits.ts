// What a switch waits for. Each of these waits holds back a deletion and a pause, and lets the other rules keep the feeder and the members. Pure.
import { etcdClusters, group } from '../../../../crd/kinds.ts';
import { annotations, labels, switchFinalizer } from '../../../../crd/labels.ts';
import { fenceRoles } from '../../../../etcd/auth.ts';
import type { SwitchStatus } from '../../../../crd/schema/switch.ts';
import { listedShortly } from '../../../../values/sentence.ts';
import { shellWord } from '../../../../values/shell-word.ts';
import { milliseconds } from '../../../../values/time.ts';
import { awayMembers, isMajorityWithout, lostNames } from '../../assess/standby/copy-losses.ts';
import { latchedClusterID } from '../../assess/identity.ts';
import { namesOf } from '../../assess/members.ts';
import { answeringElsewhere, answeringPods, canBeDeleted, feederOn } from '../../assess/standby/switch.ts';
import { isBeingDeleted, isPaused } from '../../assess/wanted.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { isSourceSilent, moveServices, noteForSource, notedPods, stopSource } from './clients.ts';
import { kubectl } from '../commands.ts';
import { howToStop, podNames } from './source-objects.ts';
import { stalled, wait, type Held } from '../rule.ts';

/** The need that is unmet during each of these waits. */
const lacks = ['no switch'] as const;

/** The wait while the source is fenced, and the feeder replicates the last writes and compares the data. */
export const waitForFence = wait(
  'Fencing',
  'The source accepts no writes. The feeder copies the last ones, and compares the data.',
  {
    next: 'The members take over, or the source accepts writes again, within 10 s.',
    lacks,
  },
);

/** Why the switch has not advanced, as the feeder reports it. */
function whyNotYet({ standby }: Observed): string {
  const state = standby?.state;
  if (state === undefined) return 'The operator waits for an answer of the feeder.';
  return (state.switch?.failure ?? state.trouble ?? state.halt)?.message ?? 'The feeder works on it.';
}

/** After this time, the write outage of a switch is worth the work of a person. */
const patienceMs = 20_000;

/**
 * Waits for the feeder to lift the fence of a failed switch. The operator never connects to the source. So without a feeder, only a person can end the
 * fence.
 */
export function waitForTakeBack(o: Observed, { startTime }: SwitchStatus): Held {
  const message = 'The switch has failed, and the source possibly still accepts no writes.';
  const free = ` Then, or if the source is gone, remove the finalizer ${switchFinalizer} from this EtcdCluster.`;
  const action = `To end the fence yourself, run ${endFenceCommands(o)} at the source.${isBeingDeleted(o) ? free : ''}`;
  const details = { next: whyNotYet(o), action, lacks };
  return (o.now - milliseconds(startTime) < patienceMs ? wait : stalled)('TakingBack', message, details);
}

/** The etcdctl commands with which a person lifts this cluster's fence at the source. */
export const endFenceCommands = (o: Observed): string =>
  `\`etcdctl alarm disarm\` and \`etcdctl role delete ${shellWord(`${fenceRoles}${latchedClusterID(o) ?? ''}`)}\``;

/** Waits for the members to take over. Stalls if members are still unavailable after `switchStallAfterMs`. */
export function waitForTakeover(o: Observed, { startTime }: SwitchStatus): Held {
  const message = 'No cluster accepts writes until the members have taken over.';
  const away = o.now - milliseconds(startTime) < patienceMs ? [] : awayMembers(o);
  const action = 'Do not end the alarm at the source: the members have possibly taken over already.';
  const details = { next: whyNotYet(o), lacks };
  return away.length === 0
    ? wait('TakingOver', message, { ...details, action })
    : stalled('TakingOver', message, { ...details, action: howToGoOn(o, away) });
}

/** Tells the user how to finish a takeover that waits for unavailable members. */
function howToGoOn(o: Observed, away: readonly Member[]): string {
  const first = `Do not end the alarm at the source. Bring ${namesOf(away)} back: \`status.members\` says what is wrong.`;
  const objects = away.flatMap(({ name }) => [`pvc/${name}`, `pod/${name}`]).join(' ');
  return isMajorityWithout(o, away.length + lostNames(o).length)
    ? `${first} Or go on with the others, which have all data: run ${kubectl(o, `delete ${objects} --wait=false`)}.`
    : first;
}

/** How long after the takeover the source may still answer. Deleted Pods end after a second, and the feeder polls once a second. */
const endsWithinMs = 15_000;

/** Waits after the takeover until the source no longer answers. A pause or deletion waits too. */
export function waitForSource(o: Observed, note: SwitchStatus): Held {
  const held = whyNotSilent(o, note);
  const isLeftToSource = feederOn(o, note) !== undefined && !isSourceSilent(o, note);
  const isIdle = isLeftToSource && [...moveServices(o), ...stopSource(o, note)].length === 0;
  if (!(isPaused(o) || isBeingDeleted(o))) return held;
  const next = `The ${isBeingDeleted(o) ? 'deletion' : 'pause'} waits for the end of the switch. To end the switch now, remove spec.standby.`;
  // In a namespace that is being deleted, no feeder comes back.
  return isIdle ? { ...held, next, lacks: 'everything' } : { ...held, next };
}

/** A wait while the source is shutting down, or a stall if a person must stop it. */
function whyNotSilent(o: Observed, note: SwitchStatus): Held {
  const waiting = wait(
    'WaitingForOldMembers',
    'This cluster accepts writes. The operator waits until the source no longer answers.',
    {
      ...(feederOn(o, note) === undefined ? { next: whyNotYet(o) } : {}),
      lacks,
    },
  );
  if (feederOn(o, note) === undefined) return waiting;
  const noted = notedPods(o, note);
  const pods = [...new Set([...noted, ...answeringPods(o)])];
  const left = pods.filter((pod) => !pod.deleting && !(noted.includes(pod) && canBeDeleted(o, pod)));
  if (left.length > 0) return stillAnswers(o, podNames(left), `Stop the old members now: ${howToStop(o, left)}.`);
  const isEnding = (note.pods ?? []).length > 0 && o.now - milliseconds(note.takeoverTime ?? '') < endsWithinMs;
  const addresses = [...answeringElsewhere(o), ...answeringPods(o).map(({ name }) => name)].toSorted();
  if (isEnding || addresses.length === 0) return waiting;
  return stillAnswers(o, listedShortly(addresses), howToStopRest(o));
}

/**
 * Tells the user how to stop the source members that the operator cannot stop. The annotation comes first: without members, nothing else tells an
 * EtcdCluster and its history of the takeover.
 */
function howToStopRest(o: Observed): string {
  if (o.old?.cluster === undefined) {
    const here = answeringPods(o).filter(({ deleting }) => !deleting);
    return here.length > 0
      ? `Stop the old members now: ${howToStop(o, here)}.`
      : 'Stop etcd there now, and for good. With systemd: `systemctl disable --now etcd`.';
  }
  const { namespace, name, isNoted } = o.old.cluster;
  return isNoted
    ? `Stop the old members now: run \`kubectl -n ${namespace} delete pod -l ${labels.cluster}=${name} --grace-period=1\`.`
    : `First run \`kubectl -n ${namespace} annotate --overwrite ${etcdClusters.plural}.${group}/${name} ${annotations.replacedBy}=${shellWord(noteForSource(o))}\`.`;
}

function stillAnswers({ standby }: Observed, where: string, action: string): Held {
  const failure = standby?.state?.switch?.failure;
  const unguarded = failure && { next: `The feeder cannot check the fence. ${failure.message}` };
  return stalled(
    'SourceStillAnswers',
    `This cluster has taken over, but the source still serves old data and renews leases: ${where}.`,
    { ...unguarded, action, lacks },
  );
}
