// Alerts on the lag of the event loop must not fire because the operator samples it less often than usual.
import { expect, test } from '@jest/globals';
import { createMetrics } from '../../../src/process/metrics.ts';
import { metricValue } from '../../../src/values/prometheus.ts';

test.each(['min', 'max', 'mean', 'p50', 'p90', 'p99'])('a sample without delay has the usual %s', async (statistic) => {
  const { registry } = createMetrics();
  const name = `nodejs_eventloop_lag_${statistic}_seconds`;
  Object(registry.getSingleMetric(name)).set({}, 0.1);
  expect(metricValue(await registry.getSingleMetricAsString(name), name)).toBeCloseTo(0.01);
});
