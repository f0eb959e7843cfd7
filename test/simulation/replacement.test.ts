// An EtcdOperation replaces the data of a cluster with that of a snapshot, whatever is the matter with a member, and whatever comes in between:
// nothing half-restored ever serves, the old members serve until the new data is complete, and their data is never deleted.
import { expect, test } from '@jest/globals';
import { standing } from './enumerate.ts';
import { findings, slowMachine, tellTotal } from './findings.ts';
import { disturbed, replacing } from './replacement.ts';
import { failing, resized } from './turns.ts';

test.each([1, 2, 3])(
  'of %i voters, with one thing the matter',
  (voters) => {
    expect(findings([...standing(voters, [1, 3], 1)].map(replacing))).toEqual([]);
  },
  slowMachine,
);

const well = [1, 3].flatMap((voters) => [...standing(voters, [voters], 0)].map(replacing));

test.each([
  { what: 'the operation, the new volume or its Pod is lost', turns: disturbed },
  { what: 'a member fails', turns: failing },
  { what: 'another size is wanted', turns: resized },
])(
  'at every point $what',
  ({ turns }) => {
    expect(findings(well, turns)).toEqual([]);
  },
  slowMachine,
);

tellTotal();
