// The line that `explain` prints about the diagnosis of each member.
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { dumpOf } from '../../../src/explain/dump.ts';
import { explain } from '../../../src/explain/explain.ts';
import { connectedTo } from '../../support/builders/leaving-members.ts';
import {
  member,
  members,
  now,
  observed,
  pod,
  unreachable,
  voter,
  type MemberModifier,
} from '../../support/builders/observed.ts';
import { readyStandby } from '../../support/builders/switching.ts';

const diagnosesIn = (text: string): readonly string[] => text.match(/diagnosis: .*/g) ?? [];

function diagnosesWithC(...given: readonly MemberModifier[]): readonly string[] {
  const others = [member('a', voter(), connectedTo('b')), member('b', voter(), connectedTo('a'))];
  return diagnosesIn(explain(dumpOf(observed(members(...others, member('c', voter(), ...given))))));
}

const notReady = { ready: false, containersReady: false, inQuorum: false };

test('each member has one, and that of a crash loop is the example in the docs', () => {
  const refusing: MemberModifier = (m) => ({ ...m, answer: { reachable: false, why: 'refused', refused: true } });
  const end = { code: 137, cause: 'OutOfMemory', at: now } as const;
  const container = { state: 'exited', message: 'OOMKilled', restarts: 2, end } as const;
  const healthy = 'diagnosis: server ready; health healthy; clients routed; service serving';
  expect(diagnosesWithC(refusing, pod({ ...notReady, container }))).toEqual([
    healthy,
    healthy,
    ...diagnosesIn(readFileSync('docs/plugin.md', 'utf8')),
  ]);
});

test('it says what a Pod waits for, and what blocks a replacement', () => {
  const container = { state: 'pending', message: '' } as const;
  const unscheduled = pod({ ...notReady, container, createdAt: 0, unschedulableSince: 0 });
  expect(diagnosesWithC(unreachable(), unscheduled)[2]).toContain('server waiting for node (overdue, unschedulable)');
  expect(diagnosesWithC(unreachable())[2]).toContain('replacement blocked by nodeUnknown');
});

test('that of a standby member has no health, because the operator does not ask it', () => {
  const lines = diagnosesIn(explain(dumpOf(readyStandby())));
  expect(lines).toEqual(Array.from({ length: 3 }, () => 'diagnosis: server ready; clients heldBack by gate'));
});
