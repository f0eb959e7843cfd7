// The probes of the operator tolerate a node without free CPU. test/contract/packaging/chart.test.ts shows that the
// chart has the same ones.
import { readFileSync } from 'node:fs';
import type { V1Deployment } from '@kubernetes/client-node';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';

const deployment: V1Deployment = parse(readFileSync('manifests/operator/deployment.yaml', 'utf8'));
const [operator] = deployment.spec?.template.spec?.containers ?? [];

const severalMinutes = 300;

test.each(['startupProbe', 'livenessProbe'] as const)('the %s restarts the operator only after minutes', (name) => {
  const { httpGet, periodSeconds = 0, failureThreshold = 0 } = operator?.[name] ?? {};
  // Not /readyz: a replica can wait for its CRDs for any time.
  expect(httpGet?.path).toBe('/healthz');
  expect(periodSeconds * failureThreshold).toBeGreaterThanOrEqual(severalMinutes);
});
