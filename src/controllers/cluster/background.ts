// Executes the background act, which runs in addition to the plan. Its failure does not end the reconcile, and changes
// no condition of the cluster.
import { dispositionOf, EtcdError, KubeError } from '../../errors.ts';
import type { RefusedStep } from './observed/auth/grants.ts';
import type { Act } from './rules/shared/rule.ts';
import { stepTargetOf, type Step } from './steps/step.ts';

/** The result of executing the background steps of a reconcile: which succeeded, and which one was refused. */
export interface BackgroundOutcome {
  /** The targets of the steps that have succeeded. */
  readonly done: readonly string[];
  /** All steps have succeeded. */
  readonly isWhole: boolean;
  /** The step that failed, if the failure does not end by itself. */
  readonly refused?: Omit<RefusedStep, 'at'>;
}

/**
 * Executes the background steps of a reconcile in order. Stops at the first failure, because later steps record the
 * earlier ones as done.
 */
export async function runBackgroundAct(
  { steps }: Act,
  execute: (step: Step) => Promise<void>,
): Promise<BackgroundOutcome> {
  const done: string[] = [];
  for (const step of steps) {
    try {
      await execute(step);
    } catch (error) {
      if (!(error instanceof KubeError || error instanceof EtcdError)) throw error;
      const lasts = dispositionOf(error) === 'retrySlowly' || error.code === 'AlreadyExists';
      return {
        done,
        isWhole: false,
        ...(lasts ? { refused: { target: stepTargetOf(step), message: error.message } } : {}),
      };
    }
    done.push(stepTargetOf(step));
  }
  return { done, isWhole: true };
}
