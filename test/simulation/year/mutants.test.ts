// Each invariant of the year can fail: a mutant violates it in a story in which the real code does not.
import { expect, test } from '@jest/globals';
import { hourAt } from '../../../src/agent/history/names.ts';
import type { EtcdSnapshot } from '../../../src/crd/schema/etcdsnapshot.ts';
import { play, type Violation } from './run.ts';
import { dayMs, hourMs, type Fault, type Story } from './story.ts';
import type { Mutation } from './world.ts';

interface Mutant {
  readonly breaks: string;
  readonly mutation: Mutation;
  readonly story: Partial<Story> & Pick<Story, 'days' | 'faults'>;
  readonly found: Violation['invariant'];
}

const ahead = (of: 'operator' | 'API server' | 'all', errorMs: number, fromDay: number, days: number): Fault => ({
  kind: 'clock',
  of,
  errorMs,
  fromDay,
  days,
});

const withoutMark = (snapshot: EtcdSnapshot): EtcdSnapshot => ({
  ...snapshot,
  metadata: { ...snapshot.metadata, annotations: {} },
});

const mutants: readonly Mutant[] = [
  {
    breaks: 'a deletion needs both clocks',
    mutation: { observedSchedule: (o) => ({ ...o, operatorSkewMs: 0 }) },
    story: { days: 7, retention: { maxAge: '15d' }, faults: [ahead('API server', 20 * dayMs, 4, 2)] },
    found: 'retention',
  },
  {
    breaks: 'writes stay from the base of the oldest time on',
    mutation: {
      expiredHours: (hours, ranges, keepMs) =>
        hours.filter(({ hour }) => hour < hourAt((ranges.at(-1)?.until ?? 0) - keepMs)),
    },
    story: { days: 6, keepDays: 3, faults: [{ kind: 'no operator', fromDay: 5.2, days: 0.1 }] },
    found: 'retention',
  },
  {
    breaks: 'a misdated snapshot does not count when its date has come',
    mutation: {
      observedSchedule: (o) => ({ ...o, snapshots: o.snapshots.map(withoutMark) }),
      schedulePlan: ({ step, ...plan }) => (step === undefined || step.kind === 'mark' ? plan : { ...plan, step }),
    },
    story: { days: 10, faults: [ahead('all', 5 * dayMs, 2, 1), { kind: 'store down', fromDay: 3, days: 7 }] },
    found: 'BackedUp',
  },
  {
    breaks: 'a run whose name is taken gets another',
    mutation: {
      schedulePlan: (plan) =>
        plan.step?.kind === 'create' ? { ...plan, step: { ...plan.step, nameTime: plan.step.due } } : plan,
    },
    story: { days: 10, faults: [ahead('all', 5 * dayMs, 2, 1)] },
    found: 'resumption',
  },
  {
    breaks: 'a certificate begins by the earlier clock',
    mutation: { certificateClock: ({ now, operatorSkewMs = 0 }) => ({ now: now + operatorSkewMs }) },
    story: { days: 63, runs: 'weekly', faults: [ahead('operator', hourMs / 4, 60, 2)] },
    found: 'certificates',
  },
  {
    breaks: 'failed snapshots are deleted',
    mutation: {
      schedulePlan: ({ step, ...plan }) =>
        step === undefined || (step.kind === 'delete' && step.snapshot.status?.result === 'Failed')
          ? plan
          : { ...plan, step },
    },
    story: { days: 16, faults: [{ kind: 'store down', fromDay: 1, days: 8 }] },
    found: 'growth',
  },
];

test.each(mutants)('$breaks', async ({ mutation, story, found }) => {
  const whole: Story = { runs: 'daily', retention: { last: 2 }, ...story };
  expect(await play(whole, mutation)).toMatchObject({ invariant: found });
  expect(await play(whole)).toBeUndefined();
});
