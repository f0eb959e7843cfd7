// What has lately become of each step of one cluster: a failure, a patch of a Pod that admission blocks, or a write that
// it overrides. rules/admission/ decides what follows.
import { dispositionOf, KubeError, PodPatchError } from '../../errors.ts';
import type { Overridden } from '../../kube/overridden.ts';
import { formatShortList } from '../../values/sentence.ts';
import { isCreatedAfter } from '../../values/time.ts';
import type { Observed } from './observed/observed.ts';
import { isBlocked, isBlockedPatch, type Refusal, type Refusals, type StepRefusal } from './observed/refusals.ts';
import { refusalOfStep, stepKeyOf, subjectOf } from './steps/refusals.ts';
import type { Step } from './steps/step.ts';

/** Neither: the step has had its effect. */
export interface StepOutcome {
  readonly error?: unknown;
  readonly overridden?: Overridden | undefined;
}

/** The act that a step belongs to. The failures of a quiet one are recorded elsewhere. */
export type StepContext = Pick<Refusal, 'reason'> & { readonly o: Observed; readonly isQuiet?: true };

/** Longer than the replacement of a member in memory, during which its patch is not tried again. */
const ttlMs = 900_000;

/** An API server that is down fails the status too. So a step that alone fails like this has a slow or broken webhook. */
const lastingFailure = { times: 4, ms: 60_000 };

export class StepRefusals {
  readonly #byKey = new Map<string, StepRefusal>();

  unexpired(now: number): Refusals {
    for (const [key, { at }] of this.#byKey) if (now - at >= ttlMs || at > now) this.#byKey.delete(key);
    return Object.fromEntries([...this.#byKey].map(([key, refusal]) => [`step ${key}`, refusal]));
  }

  /** Whether the step with this key has failed, and has not succeeded since. */
  hasFailed(key: string | undefined): boolean {
    const refusal = this.#byKey.get(key ?? '');
    return refusal !== undefined && !isBlocked(refusal);
  }

  isLasting(key: string | undefined): boolean {
    return this.#byKey.get(key ?? '')?.isLasting === true;
  }

  /** Forgets the steps that have failed, because no rule wants them any more. */
  forgetFailures(): void {
    for (const [key, refusal] of this.#byKey) if (!isBlocked(refusal)) this.#byKey.delete(key);
  }

  record(context: StepContext, step: Step, outcome: StepOutcome): void {
    const cause = causeOf(context, step, outcome);
    if (cause === undefined) this.#byKey.delete(stepKeyOf(step));
    else this.#byKey.set(stepKeyOf(step), this.#refusalOf(context, step, cause));
  }

  #refusalOf({ o, reason }: StepContext, step: Step, { code, message }: Cause): StepRefusal {
    const { times, since: own } = seriesOf(o, step, code);
    const version = o.cluster.metadata?.generation;
    const since = isBlockedPatch({ code }) ? Math.min(own, ...this.#firstBlocked(step, version)) : own;
    const isLasting = isUnanswered(code) && times >= lastingFailure.times && o.now - since >= lastingFailure.ms;
    const refusal = { reason, code, message, isLasting, version, since, at: o.now, times };
    const needsNewPod = isBlockedPatch(refusal) && doesNewPodHelp(o, step, since);
    return { ...refusal, subject: subjectOf(step, refusal), ...(needsNewPod && { needsNewPod }) };
  }

  /** When admission first blocked such patches for this spec: of any member, because a replacement has another name. */
  #firstBlocked(step: Step, version: Refusal['version']): readonly number[] {
    const isAlike = (key: string) => (step.kind === 'SetRole' ? key === stepKeyOf(step) : key.startsWith(step.kind));
    return [...this.#byKey].flatMap(([key, each]) =>
      isAlike(key) && isBlockedPatch(each) && each.version === version ? [each.since] : [],
    );
  }
}

type Cause = Pick<Refusal, 'code' | 'message'>;

const isUnanswered = (code: string): boolean => code === 'Timeout' || code === 'Unavailable';

/** How often and since when the step has had this outcome, this time included. */
function seriesOf(o: Observed, step: Step, code: string): Pick<StepRefusal, 'times' | 'since'> {
  const before = refusalOfStep(o, step);
  const isSame = before !== undefined && (before.code === code || [code, before.code].every(isUnanswered));
  return isSame ? { times: before.times + 1, since: before.since } : { times: 1, since: o.now };
}

function causeOf({ o, isQuiet }: StepContext, step: Step, { error, overridden }: StepOutcome): Cause | undefined {
  if (error instanceof PodPatchError) return { code: error.blockedBy, message: error.message };
  if (error === undefined)
    return overridden && { code: 'Overridden', message: `Admission overrides ${formatOverridden(overridden)}` };
  const before = refusalOfStep(o, step);
  // A passing failure does not show that admission has changed.
  if (before !== undefined && isBlocked(before) && dispositionOf(error) === 'retry') return before;
  return error instanceof KubeError && isQuiet !== true && dispositionOf(error) !== 'observeAgain' ? error : undefined;
}

export const formatOverridden = ({ object, fields }: Overridden): string => `${formatShortList(fields)} of ${object}`;

/**
 * Whether the spec asks for the patch, and a new Pod would not need it. A Pod that is younger than the first blocked
 * patch lacks its label because of admission, and so would each further one.
 */
function doesNewPodHelp({ members }: Observed, step: Step, since: number): boolean {
  if (['ChangeImage', 'NoteResize', 'ResizePod', 'FinishResize'].includes(step.kind)) return true;
  if (step.kind === 'Latch') return step.latch.version !== undefined;
  if (step.kind !== 'ApplyMetadata' && !(step.kind === 'SetServing' && step.isServing)) return false;
  return members.some(({ pod }) => pod?.uid === step.uid && !isCreatedAfter(pod.createdAt ?? 0, since));
}
