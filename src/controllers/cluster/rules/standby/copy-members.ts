// Which members a standby has. All of them come from one base, and none can join later. So after a loss, or for another size, version or volume,
// the standby is rebuilt with other members. The old PVCs stay until the new ones have at least their revision.
// Why a standby is rebuilt: docs/decisions/0038-copies-that-begin-again.md
import { annotations } from '../../../../crd/labels.ts';
import { durationMs } from '../../../../values/duration.ts';
import { same } from '../../../../values/same.ts';
import { listedShortly, withFullStop } from '../../../../values/sentence.ts';
import { milliseconds } from '../../../../values/time.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import { hasFailedCheck } from '../../assess/comparison.ts';
import { whyDataGone } from '../../assess/data.ts';
import { isOnDeadNode, namesOf } from '../../assess/members.ts';
import {
  baseOf,
  baseOfFeeder,
  copyMembers,
  extentOf,
  followedRevision,
  hasBase,
  haveAllBase,
  isToFollow,
  keptExtent,
  namesOfCopy,
} from '../../assess/standby/standby.ts';
import { notedTLS, wantedTLS } from '../../desired/tls.ts';
import { kubectl } from '../../gates/commands.ts';
import { firstMembersOf, type Choice } from '../../gates/new-members.ts';
import { act, actIfAny, stalled, wait, type Held, type Rule, type Verdict } from '../../gates/rule.ts';
import { asksPerson, whyNoBase } from '../../gates/standby/source.ts';
import { isSetAside } from '../../observed/latch.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { deleteClaim, latchStep } from '../../steps/claim.ts';
import type { Bootstrap } from '../../steps/cluster.ts';
import { freshNames } from '../../steps/member.ts';
import { deleteService } from '../../steps/objects.ts';
import { deleteRestorePod } from '../../steps/other-pods.ts';
import { deletePod } from '../../steps/pod.ts';
import type { Step } from '../../steps/step.ts';
import { deleteTicket } from '../../steps/ticket.ts';

export const copyMembersRule: Rule = {
  name: 'copy-members',
  does: 'Chooses the members of a copy, and other ones on new PVCs if the copy must begin again.',
  avoids: 'The last copy of the data is deleted, or a volume that has writes of its own.',
  decide(o) {
    if (!isToFollow(o)) return undefined;
    const record = o.cluster.status?.bootstrap;
    if (record === undefined) return recordMembers(o, 'The operator creates a copy.');
    return notOnlyCopy(o) ?? endEarlier(o) ?? beginAgain(o, record) ?? deleteEarlier(o);
  },
};

/** The need that is unmet while the standby cannot go on with its members. */
const lacks = ['copy members'] as const;

/** Stalls if a PVC lacks the standby note. Only that note proves that no client has ever written to a volume. */
function notOnlyCopy(o: Observed): Verdict | undefined {
  const others = o.members.filter(({ claim, latch }) => claim !== undefined && latch.standby !== 'Follows');
  const [first] = others.filter(({ latch }) => !isSetAside(latch));
  if (first === undefined) return undefined;
  return stalled(
    'NotOnlyCopy',
    `The operator changes nothing: the PVC ${first.name} lacks the note that it has only a copy.`,
    {
      action: `Only if no client has written there, run ${kubectl(o, `annotate pvc ${first.name} --overwrite ${annotations.standby}=Follows`)}.`,
      lacks,
    },
  );
}

/** The members of earlier builds of the standby, except for those removed as corrupt. */
const earlierMembers = (o: Observed): readonly Member[] =>
  o.members.filter(({ name, latch }) => !namesOfCopy(o).includes(name) && latch.removed !== 'Corrupt');

/** Stops the members of an earlier build. The note comes first: the PVC then says how far its data goes, and gets no Pod again. */
function endEarlier(o: Observed): Verdict | undefined {
  const steps = (m: Member): Step[] => [
    ...(hasBase(m) ? setAside(o, m) : []),
    ...deleteTicket(m),
    ...deletePod(m),
    ...deleteRestorePod(m),
    ...deleteService(m),
    ...(m.latch.restored === 'No' && m.latch.standby === 'Follows' ? deleteClaim(m) : []),
  ];
  const earlier = earlierMembers(o).filter((m) => steps(m).length > 0);
  return actIfAny(
    'BeginningAgain',
    `The operator stops the members of an earlier copy: ${namesOf(earlier)}.`,
    earlier.flatMap(steps),
    { next: 'PVCs with data stay until the new copy has at least their revision.' },
  );
}

/** The step that marks a PVC as superseded, and records how far its data goes. */
const setAside = (o: Observed, m: Member): Step[] =>
  isSetAside(m.latch) ? [] : latchStep(m, { removed: 'Superseded', copyOf: JSON.stringify(extentOf(o, m) ?? {}) });

/** Deletes the PVCs of earlier builds once the new members have at least their revision. */
function deleteEarlier(o: Observed): Verdict | undefined {
  const base = haveAllBase(o) ? baseOf(o) : undefined;
  if (base === undefined) return undefined;
  const revision = Math.max(base.revision, followedRevision(o) ?? 0);
  const isCovered = (m: Member): boolean => {
    const had = extentOf(o, m);
    return m.latch.standby === 'Follows' && had?.clusterID === base.clusterID && had.revision <= revision;
  };
  const covered = earlierMembers(o).filter((m) => m.claim?.deleting === false && isCovered(m));
  const message = `The new copy has all data of an earlier one, so the operator deletes PVCs: ${namesOf(covered)}.`;
  return actIfAny('DeletingPVCs', message, covered.flatMap(deleteClaim));
}

/** Rebuilds the standby with new members after a change of the spec, a lost member, or a gap that the feeder cannot fill. */
function beginAgain(o: Observed, record: Bootstrap): Verdict | undefined {
  const why = whySpecDiffers(o, record) ?? whyLost(o) ?? whyNoData(o);
  if (why === undefined) return undefined;
  const held = keptExtent(o) === undefined ? undefined : (whyNoBase(o) ?? pauseAfter(o, record));
  return held === undefined ? recordMembers(o, `The copy begins again. ${why}`) : { ...held, lacks };
}

/** The minimum time from a start to a rebuild after a halt of the feeder: each rebuild costs the source a snapshot. */
const pauseMs = 30_000;

function pauseAfter({ now, standby }: Observed, { startTime }: Bootstrap): Held | undefined {
  const { halt } = standby?.state ?? {};
  const until = startTime === undefined ? 0 : milliseconds(startTime) + pauseMs;
  if (halt === undefined || now >= until) return undefined;
  const next = 'The copy begins again, on new PVCs.';
  return wait('CopyInterrupted', `The copy does not follow. ${withFullStop(halt.message)}`, { next, until });
}

/** The bootstrap settings of the spec. If that names no version, the present one stays. */
function wantedChoice(o: Observed): Choice {
  const wanted = firstMembersOf(o);
  return { ...wanted, version: o.cluster.spec.version ?? o.cluster.status?.bootstrap?.version ?? wanted.version };
}

/** Marks the present PVCs as superseded, and then records new member names in the status. */
function recordMembers(o: Observed, why: string): Verdict {
  const wanted = wantedChoice(o);
  const members = [...freshNames(o, wanted.size)];
  if (members.length < wanted.size)
    return wait('Copying', 'The operator chooses other names for the members of the copy.', { lacks });
  const reason = o.cluster.status?.bootstrap === undefined ? 'Copying' : 'BeginningAgain';
  // The status is about to forget how far the members are.
  const notes = copyMembers(o)
    .filter(hasBase)
    .flatMap((m) => setAside(o, m));
  const record: Step = { kind: 'RecordBootstrap', bootstrap: { token: o.freshToken, ...wanted, members } };
  const next = `Members: ${listedShortly(members)}.`;
  return actIfAny(reason, why, notes) ?? act(reason, why, [record], { next });
}

/** The cause for a rebuild if TLS modes, size, version or storage have changed in the spec. */
export function whySpecDiffers(o: Observed, { version, size, storage }: Bootstrap): string | undefined {
  const tls = wantedTLS(o.cluster.spec);
  if (copyMembers(o).some(({ claim, latch }) => claim !== undefined && !same(notedTLS(latch), tls)))
    return 'The modes in spec.tls have changed.';
  const isSame = same(withoutUndefined<Choice>({ version, size, storage }), wantedChoice(o));
  return isSame ? undefined : 'Size, version or storage have changed in the spec.';
}

/** The cause for a rebuild if any member is lost. */
function whyLost(o: Observed): string | undefined {
  const hasStarted = o.cluster.status?.bootstrap?.startTime !== undefined;
  const missing = namesOfCopy(o).find((name) => !o.members.some((m) => m.name === name));
  if (hasStarted && missing !== undefined) return `All objects of ${missing} are deleted.`;
  const members = copyMembers(o).filter((m) => hasStarted || m.claim !== undefined);
  return members.flatMap((m) => {
    const why = whyMemberLost(o, m);
    return why === undefined ? [] : `${m.name} cannot go on: ${why}.`;
  })[0];
}

/** Why this member cannot go on; undefined if it can. */
function whyMemberLost(o: Observed, m: Member): string | undefined {
  if (isSetAside(m.latch)) return 'the operator has given up this copy';
  if (m.claim?.deleting === true) return 'its PVC is being deleted';
  if (hasFailedCheck(m)) return 'it has other data than another member';
  return (
    whyDataGone(o, m) ?? (isAwayForLong(o, m) ? 'it has had no working node for recovery.replaceAfter' : undefined)
  );
}

/**
 * Whether the member has had no working node for `spec.recovery.replaceAfter`. The feeder commits only what all members have, so one member stops
 * replication.
 */
function isAwayForLong(o: Observed, m: Member): boolean {
  const { replaceAfter } = o.cluster.spec.recovery;
  const { healthy, sinceTime } = o.cluster.status?.members?.find(({ name }) => name === m.name) ?? {};
  if (replaceAfter === 'Never' || healthy !== false || sinceTime === undefined) return false;
  return lacksNode(o, m) && o.now - milliseconds(sinceTime) >= durationMs(replaceAfter);
}

/** Whether the member or its restore Pod is on a dead node, or the started member is unschedulable. */
const lacksNode = (o: Observed, m: Member): boolean =>
  isOnDeadNode(o, m) ||
  o.nodes[m.restorePod?.node ?? '']?.ready === false ||
  (m.latch.started !== undefined && m.pod?.unschedulableSince !== undefined);

/** The cause for a rebuild if the feeder cannot give these members what they lack. */
function whyNoData(o: Observed): string | undefined {
  const [base, state] = [baseOf(o)?.base, o.standby?.state];
  if (base === undefined || state === undefined) return undefined;
  if (state.halt !== undefined && !asksPerson(o)) return withFullStop(state.halt.message);
  return baseOfFeeder(o)?.id === base || isFetched(o)
    ? undefined
    : 'The feeder has lost the snapshot before all members had it.';
}

const isFetched = (o: Observed): boolean =>
  copyMembers(o).filter((m) => hasBase(m) || m.restorePod?.state === 'done').length === namesOfCopy(o).length;
