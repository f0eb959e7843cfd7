// What the operator says it is about to do: announced in the status before it is done.
import { DeadlineMissed } from './failures.ts';
import { etcdClusters } from './kinds.ts';
import type { ScenarioRun } from './scenario.ts';
import { scaled, waitTimeoutSeconds } from './wait.ts';

/**
 * Waits until a cluster's `status.plan` announces an action with one of these reasons, and returns the reason. Call it
 * before the change that causes it.
 */
export async function waitForAct({ api, namespace }: ScenarioRun, reasons: readonly string[]): Promise<string> {
  const late = AbortSignal.timeout(scaled(waitTimeoutSeconds) * 1000);
  for await (const { object } of api.watch(etcdClusters, { namespace }, late)) {
    const { kind, reason } = object.status?.plan ?? {};
    if (kind === 'Act' && reason !== undefined && reasons.includes(reason)) return reason;
  }
  throw new DeadlineMissed(`waited ${scaled(waitTimeoutSeconds)} s for a plan to be ${reasons.join(' or ')}`);
}
