// Which step a refusal is about. Pure.
import { hash } from '../../../values/hash.ts';
import type { Observed } from '../observed/observed.ts';
import { isBlockedPatch, type Refusal, type StepRefusal } from '../observed/refusals.ts';
import { stepTargetOf, type Step } from './step.ts';

/** The kind of a step and its object. */
export const stepKeyOf = (step: Step): string =>
  [step.kind, ...('on' in step ? [step.on] : []), stepTargetOf(step)].join(' ');

/** What admission has judged: all that an overridden step writes, or the Pod of a patch. Other refusals are about any. */
export function subjectOf(step: Step, refusal: Pick<Refusal, 'code'>): string | undefined {
  if (refusal.code === 'Overridden') return hash(step);
  return isBlockedPatch(refusal) && 'uid' in step ? step.uid : undefined;
}

/** Why this step has lately failed, or had no effect. After an edit of the spec, a patch is tried again. */
export function refusalOfStep({ refusals, cluster }: Observed, step: Step): StepRefusal | undefined {
  const refusal = refusals?.[`step ${stepKeyOf(step)}`];
  if (refusal === undefined || refusal.subject !== subjectOf(step, refusal)) return undefined;
  return isBlockedPatch(refusal) && refusal.version !== cluster.metadata?.generation ? undefined : refusal;
}

/** Whether the refusal of a plan is that of this act. Several rules have the same reason. */
export const isRefusalOfAct = (refusal: Refusal, act: Pick<Refusal, 'reason'> & { steps: readonly Step[] }): boolean =>
  refusal.reason === act.reason &&
  (refusal.step === undefined || act.steps.some((step) => stepKeyOf(step) === refusal.step));

/**
 * Whether an act goes on without this patch of a Pod, if admission blocks it. A kubelet also looks at its Pod unasked,
 * and a member that leaves needs no labels and notes: a Pod that is not Ready is in no Service, and not healthy for the
 * budget.
 */
export function isOptionalPatch({ members }: Observed, step: Step): boolean {
  const pod = members.find((m) => 'uid' in step && m.pod?.uid === step.uid)?.pod;
  if (step.kind === 'SetRole') return step.role === 'learner' && [pod?.inQuorum, pod?.ready].includes(false);
  if (step.kind === 'SetServing') return pod?.stoppingSince !== undefined;
  return step.kind === 'TouchPod' || (step.kind === 'Latch' && step.latch.removed !== undefined);
}
