// The order in which a CA changes. `run` lets members restart one after another between all steps, and checks that they
// always trust each other.
import { describe, expect, test } from '@jest/globals';
import { caLifetimeMs, nextCARotationStep, type CAState, type CARotationStep } from '../../../src/pki/authority.ts';
import type { CertificateFacts } from '../../../src/pki/certificate.ts';

const day = 24 * 3_600_000;
const leafMs = 90 * day;

const ca = (digest: string, startsAt = 0): CertificateFacts => ({
  digest,
  subject: `CN=${digest}`,
  issuer: `CN=${digest}`,
  names: [],
  startsAt,
  endsAt: startsAt + caLifetimeMs,
});

const calm = { now: day, trusted: [['one'], ['one']], isAsked: false, isNextKnown: true, isFormerInUse: false };

test.each<[string, CAState, Partial<typeof calm>, CARotationStep | undefined]>([
  ['the first CA is created', { former: [] }, { trusted: [] }, 'Prepare'],
  ['the first CA issues at once: no member runs', { next: ca('one'), former: [] }, { trusted: [] }, 'Switch'],
  ['a good CA stays', { issuer: ca('one'), former: [] }, {}, undefined],
  ['a person asks for another CA', { issuer: ca('one'), former: [] }, { isAsked: true }, 'Prepare'],
  ['a CA is replaced two years before its end', { issuer: ca('one'), former: [] }, { now: 8.1 * 365 * day }, 'Prepare'],
  [
    'the next CA waits for the last member',
    { issuer: ca('one'), next: ca('two'), former: [] },
    { trusted: [['one', 'two'], ['one']] },
    undefined,
  ],
  [
    'the next CA waits until applications know it',
    { issuer: ca('one'), next: ca('two'), former: [] },
    { trusted: [['one', 'two'], ['two']], isNextKnown: false },
    undefined,
  ],
  [
    'the next CA issues when all members trust it',
    { issuer: ca('one'), next: ca('two'), former: [] },
    { trusted: [['one', 'two'], ['two']] },
    'Switch',
  ],
  [
    'the former CA stays while its certificates can be in use',
    { issuer: ca('two'), former: [ca('one')], formerUntil: 2 * day },
    {},
    undefined,
  ],
  [
    'the former CA leaves after the end of its last certificate',
    { issuer: ca('two'), former: [ca('one')], formerUntil: day },
    {},
    'Forget',
  ],
  [
    'the former CA stays while somebody shows a certificate of it',
    { issuer: ca('two'), former: [ca('one')], formerUntil: day },
    { isFormerInUse: true },
    undefined,
  ],
  ['a CA whose key was lost is replaced', { former: [ca('one')] }, {}, 'Prepare'],
])('%s', (_, authority, situation, expected) => {
  expect(nextCARotationStep(authority, { ...calm, ...situation })).toBe(expected);
});

describe('members that restart at any time always trust each other', () => {
  test.each([0, 1, 2])('while member %i is late', (late) => {
    expect(run(late, leafMs)).toEqual(['Prepare', 'Switch', 'Forget']);
  });

  test('also where a person wants the former CA gone soon', () => {
    expect(run(1, 0)).toEqual(['Prepare', 'Switch', 'Forget']);
  });
});

/** Replaces the CA `one`, and returns the steps. `keptMs`: for how long the former CA stays in any case. */
function run(late: number, keptMs: number): readonly CARotationStep[] {
  let authority: CAState = { issuer: ca('one'), former: [] };
  const members = [0, 1, 2].map(() => ({ trusts: ['one'], leaf: 'one' }));
  const steps: CARotationStep[] = [];
  for (let now = day, isAsked = true; now < 200 * day; now += day) {
    const isFormerInUse = members.some(({ leaf }) => leaf !== authority.issuer?.digest);
    const trusted = members.map(({ trusts }) => trusts);
    const step = nextCARotationStep(authority, { now, trusted, isAsked, isNextKnown: true, isFormerInUse });
    if (step !== undefined) steps.push(step);
    if (step === 'Prepare') isAsked = false;
    authority = after(authority, step, now, now + keptMs);
    const { issuer, next, former } = authority;
    const bundle = [issuer, next, ...former].flatMap((each) => each?.digest ?? []);
    members.forEach((member, index) => {
      // A new leaf needs no restart; the kubelet of the late member writes it a month later.
      if (index !== late || now % (30 * day) === 0) member.leaf = issuer?.digest ?? '';
      if (index !== late || now % (7 * day) === 0) member.trusts = bundle;
      for (const other of members) expect(other.trusts).toContain(member.leaf);
    });
  }
  return steps;
}

function after(authority: CAState, step: CARotationStep | undefined, now: number, formerUntil: number): CAState {
  const { issuer, next, former } = authority;
  if (step === 'Prepare') return { ...authority, next: ca('two', now) };
  if (step === 'Forget') return { ...authority, former: [] };
  if (step === undefined || next === undefined) return authority;
  return { issuer: next, former: [...former, ...(issuer === undefined ? [] : [issuer])], formerUntil };
}
