// Which CheckPerformance runs. Pure.
import type { Observed } from '../observed/observed.ts';
import type { OpenOperationTask } from '../observed/operation.ts';
import { acceptedTasks } from './wanted.ts';

/** The accepted CheckPerformance operations that have no result yet, the oldest first. */
export const openChecks = (o: Observed): readonly OpenOperationTask[] =>
  acceptedTasks(o, 'CheckPerformance').filter(({ check }) => check?.verdict === undefined);

/** The CheckPerformance operation that `status.check` names. Undefined once it has a result or is deleted. */
export const runningCheck = (o: Observed): OpenOperationTask | undefined =>
  openChecks(o).find(({ check }) => check?.uid === o.cluster.status?.check?.uid);
