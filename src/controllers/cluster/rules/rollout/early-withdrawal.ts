// One act returns a restarted member to the client Service, and withdraws the next member of the rollout. Pure.
// As three acts, the note of the comparison, the open gate and the closed gate would each cost a reconcile.
// Danger avoided: a member leaves the Service for a restart that a rule would hold back. So no rule is skipped: all of
// them are asked about the observation as the earlier steps leave it, and a step that fails ends the act.
import { memberNamed } from '../../assess/members.ts';
import { isOutdated, isRolling } from '../../assess/outdated.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { withOpenGate } from '../../observed/pod.ts';
import { isActOrPatchRefused } from '../../observed/refusals.ts';
import { stepTargetOf, type Step } from '../../steps/step.ts';
import type { Act } from '../shared/rule.ts';

/**
 * The observation after this act, if the act only returns updated members to the Service during a rollout. Undefined
 * also after a refusal: acts then stay apart, so that the status names the one that fails.
 */
export function afterReturnToService(o: Observed, { steps }: Act): Observed | undefined {
  if (!steps.every((step) => isReturnStep(o, step)) || !isRolling(o) || isActOrPatchRefused(o)) return undefined;
  return { ...o, members: o.members.map((m) => steps.reduce(afterStep, m)) };
}

/** Whether the step only notes that the start of an updated member is compared, or opens its readiness gate. */
function isReturnStep(o: Observed, step: Step): boolean {
  const isNote = step.kind === 'Latch' && Object.keys(step.latch).join() === 'checkedContainer';
  const opensGate = step.kind === 'SetInQuorum' && step.inQuorum;
  const m = isNote || opensGate ? memberNamed(o, stepTargetOf(step)) : undefined;
  return m !== undefined && !isOutdated(o, m);
}

function afterStep(m: ObservedMember, step: Step): ObservedMember {
  if (stepTargetOf(step) !== m.name || m.pod === undefined) return m;
  return step.kind === 'Latch' ? { ...m, latch: { ...m.latch, ...step.latch } } : { ...m, pod: withOpenGate(m.pod) };
}
