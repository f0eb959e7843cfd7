// What the operator says it is about to do: announced in the status before it is done.
import { etcdClusters } from './kinds.ts';
import type { ScenarioRun } from './scenario.ts';
import { untilWatched } from './wait.ts';

/**
 * Waits until a cluster's `status.plan` announces an action with one of these reasons, and returns the reason. Call it
 * before the change that causes it.
 */
export function waitForAct({ api, namespace }: ScenarioRun, reasons: readonly string[]): Promise<string> {
  const watch = (signal: AbortSignal) => api.watch(etcdClusters, { namespace }, signal);
  return untilWatched(`a plan to be ${reasons.join(' or ')}`, watch, ({ object }) => {
    const { kind, reason = 'no plan' } = object.status?.plan ?? {};
    return kind === 'Act' && reasons.includes(reason) ? { is: reason } : { seen: reason };
  });
}
