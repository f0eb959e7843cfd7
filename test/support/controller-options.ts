// What a controller needs in a test of its loop: an empty API server, all rights, and no log.
import type { ControllerOptions } from '../../src/controllers/loop.ts';
import { createLog } from '../../src/process/log.ts';
import { createMetrics } from '../../src/process/metrics.ts';
import { FakeKube } from './fake-kube.ts';

export function controllerOptions(): ControllerOptions {
  const kube = new FakeKube();
  return {
    kube,
    writer: kube,
    namespaces: [],
    worksIn: () => Promise.resolve(true),
    mayWrite: () => undefined,
    events: { record: () => undefined, flush: () => Promise.resolve() },
    log: createLog('silent'),
    metrics: createMetrics(),
  };
}
