// A mistake in the spec, as people and tools see it: `kubectl get` shows only the message, and Flux only the
// conditions.
import { expect, test } from '@jest/globals';
import { planCluster } from '../../../../../src/controllers/cluster/plan.ts';
import { clusterStatusOf } from '../../../../../src/controllers/cluster/report/status.ts';
import { observed, beforeBootstrap, withSpec, type Modifier } from '../../../../support/builders/observed.ts';
import { lintMessages } from '../../../../support/wording.ts';

function shown(...given: readonly Modifier[]) {
  const o = observed(...given);
  const { plan, conditions = [] } = clusterStatusOf(o, planCluster(o));
  const said = (wanted: string) => conditions.find(({ type }) => type === wanted)?.message;
  return { plan, ready: said('Ready'), stalled: said('Stalled') };
}

const withServices: Modifier = (o) => ({ ...o, services: observed().services });
const window = { schedule: '0 2 31 2 *', duration: '1h' };
const resources = { requests: { cpu: '1', memory: '1Gi' }, limits: { memory: '512Mi' } };

test.each<[string, Parameters<typeof withSpec>[0]]>([
  ['size must be', { size: 2 }],
  ['resources.limits', { resources }],
  ['memory in resources', { resources: { requests: { memory: '512m' } } }],
  ['maintenance.windows', { maintenance: { windows: [window] } }],
])('%s is in the message and the conditions, also of a new cluster', (field, spec) => {
  for (const { plan, ready, stalled } of [
    shown(withSpec(spec)),
    shown(beforeBootstrap, withServices, withSpec(spec)),
  ]) {
    expect([plan?.message, ready, stalled]).toEqual(Array(3).fill(expect.stringContaining(field)));
    expect([plan?.message.at(-1), lintMessages(plan)]).toEqual(['.', []]);
  }
});

test('the message counts the mistakes that it has no room for, and the conditions have all', () => {
  const { plan, stalled } = shown(withSpec({ size: 2, resources, maintenance: { windows: [window] } }));
  expect(plan?.message).toMatch(/size must be.*resources\.limits.* And 1 more\.$/);
  expect(stalled).toMatch(/size must be.*resources\.limits.*maintenance\.windows/);
});

test('the mistake stays in the conditions while the operator repairs something else', () => {
  const { plan, stalled } = shown(withSpec({ resources }), (o) => ({ ...o, services: [] }));
  expect([plan?.kind, stalled]).toEqual(['Act', expect.stringContaining('resources.limits')]);
});
