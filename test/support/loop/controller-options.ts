// What a controller needs in a test of its loop: all rights and no log.
import { createNamespaceBudgets } from '../../../src/controllers/runtime/budgets.ts';
import type { ControllerOptions } from '../../../src/controllers/runtime/options.ts';
import type { Kube } from '../../../src/kube/kube.ts';
import { createLog } from '../../../src/process/log.ts';
import { createMetrics } from '../../../src/process/metrics.ts';
import { FakeKube } from '../fakes/kube.ts';

/** Builds a controller's options for a test: it works in all namespaces, may always write, and logs nothing. */
export function controllerOptions(kube: Kube = new FakeKube()): ControllerOptions {
  return {
    kube,
    writer: kube,
    namespaces: [],
    worksIn: () => Promise.resolve(true),
    mayWrite: () => undefined,
    budgets: createNamespaceBudgets(),
    events: { record: () => undefined, flush: () => Promise.resolve() },
    log: createLog('silent'),
    metrics: createMetrics(),
  };
}
