// Voters whose data differs in every way: most voters decide, nobody joins from wrong data, and no old data is deleted.
import { expect, test } from '@jest/globals';
import { differing } from './enumerate.ts';
import { findings, slowMachine, tellTotal } from './findings.ts';
import { failing, losingPods, resized } from './turns.ts';

test.each([2, 3, 4, 5])(
  '%i voters',
  (voters) => {
    expect(findings(differing(voters))).toEqual([]);
  },
  slowMachine,
);

test(
  'where leadership cannot be moved',
  () => {
    for (const voters of [3, 5]) expect(findings(differing(voters, { sticky: true }))).toEqual([]);
  },
  slowMachine,
);

test.each([
  { what: 'a member fails', turns: failing },
  { what: 'a Pod is deleted', turns: losingPods },
  { what: 'another size is wanted', turns: resized },
])(
  'at every point of the repair of three voters $what',
  ({ turns }) => {
    expect(findings(differing(3), turns)).toEqual([]);
  },
  slowMachine,
);

tellTotal();
