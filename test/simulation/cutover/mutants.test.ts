// Each invariant of the cutover can fail: a mutant violates it in a run in which the real code does not.
import { expect, test } from '@jest/globals';
import { fromHex } from '../../../src/etcd/endpoint.ts';
import { scenarios } from './explore.ts';
import { createInitialState, CutoverRun } from './run.ts';
import type { Mutation, RunSetup } from './world.ts';

const initial = await createInitialState();

const sharedAlarm: Mutation = {
  request: (request, source) =>
    source.handle({ ...request, memberID: String(fromHex(initial.feeder.copy?.clusterID ?? '')) }),
};

const mutants: (Required<RunSetup> & { readonly breaks: string; readonly found: string })[] = [
  {
    breaks: 'a stale feeder with the order TakeBack ends only the alarm of its attempt',
    mutation: sharedAlarm,
    scenario: scenarios.retry,
    faults: [{ kind: 'node partitioned', at: 'attempt 1, TakingBack: Alarm DEACTIVATE #1', until: 'TakenOver' }],
    found: 'two writable clusters',
  },
  {
    breaks: 'a fence outlasts a delayed call that ends the shared alarm',
    mutation: sharedAlarm,
    scenario: scenarios.retry,
    faults: [{ kind: 'call delayed', at: 'attempt 1, TakingBack: Alarm DEACTIVATE #2', until: 'TakenOver' }],
    found: 'two writable clusters',
  },
  {
    breaks: 'the last revision comes from a linearizable read',
    mutation: {
      request: (request, source) =>
        request.method === 'Range' ? { header: { revision: String(source.revision - 1n) } } : source.handle(request),
    },
    scenario: scenarios.takeover,
    faults: [],
    found: 'an acknowledged write is lost',
  },
  {
    breaks: 'the operator ends a fence that arrives after the rollback',
    mutation: { order: (order) => (order.kind === 'EndFence' ? { ...order, alarms: [] } : order) },
    scenario: scenarios.rollback,
    faults: [{ kind: 'node frozen', at: 'attempt 1, Fencing: Alarm ACTIVATE #2', until: 'Following' }],
    found: 'clients have no writable cluster',
  },
  {
    breaks: 'the order TakeOver names the attempt that has fenced',
    mutation: { order: (order) => (order.kind === 'TakeOver' ? { ...order, operation: 'other' } : order) },
    scenario: scenarios.takeover,
    faults: [],
    found: 'the cutover does not end',
  },
];

test.each(mutants)('$breaks', async ({ mutation, scenario, faults, found }) => {
  expect((await new CutoverRun(initial, { scenario, faults, mutation }).finish()).violations).toContain(found);
  expect((await new CutoverRun(initial, { scenario, faults }).finish()).violations).toEqual([]);
});
