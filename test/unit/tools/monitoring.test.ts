// Alerts and dashboards name only metrics that the operator has. A test with a real Prometheus runs their queries.
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { phases } from '../../../src/crd/schema/phases.ts';
import { reasons } from '../../../src/crd/reasons.ts';
import { createMetrics } from '../../../src/process/metrics.ts';
import { dashboards } from '../../../tools/monitoring/files.ts';
import { rulesFile } from '../../../tools/monitoring/rules.ts';

test.each([['the alerts', rulesFile()], ...dashboards.map(({ file, json }) => [file, json] as const)])(
  '%s',
  async (_, text) => {
    const known = (await createMetrics().registry.getMetricsAsJSON()).map(({ name }) => name);
    const named = [...text.matchAll(/\betcd_operator_\w+/g)].map(([name]) => name.replace(/_count$/, ''));
    expect(named.length).toBeGreaterThan(0);
    expect(named.filter((name) => !known.includes(name))).toEqual([]);
  },
);

test.each(dashboards)('$file shows each phase, and asks only for reasons that exist', ({ json }) => {
  const askedFor = (label: string): string[] =>
    [...json.matchAll(new RegExp(`\\b${label}=~?\\\\"([\\w|]+)`, 'g'))].flatMap(([, words = '']) => words.split('|'));
  expect(new Set(askedFor('phase'))).toEqual(new Set(phases));
  expect(askedFor('reason').filter((reason) => !(reason in reasons))).toEqual([]);
});

test('the ServiceMonitor finds the Service of the operator', () => {
  const [service, monitor] = ['operator/service', 'monitoring/servicemonitor'].map((name) =>
    parse(readFileSync(`manifests/${name}.yaml`, 'utf8')),
  );
  expect(service.metadata.namespace).toBe(monitor.metadata.namespace);
  expect(service.metadata.labels).toMatchObject(monitor.spec.selector.matchLabels);
  expect(service.spec.ports).toEqual([expect.objectContaining({ name: monitor.spec.endpoints[0].port })]);
});
