// Whatever an earlier cluster or a backup tool has left, the real plan continues with the right data, or asks.
import { expect, test } from '@jest/globals';
import { planWith, rules, type StagedRule } from '../../src/controllers/cluster/plan.ts';
import { earlierWorlds, explore } from './earlier-cluster.ts';
import { slowMachineTimeoutMs } from './findings.ts';
import { withoutRule } from './mutants/mutations.ts';

const endsWith = (all: readonly StagedRule[], worlds = earlierWorlds()): readonly string[] =>
  [...new Set(worlds.flatMap((world) => explore((o) => planWith(all, o), world)))].sort();

test(
  'no cluster starts empty beside an earlier one, and none resumes copies as members',
  () => {
    expect(endsWith(rules)).toEqual([
      'AdoptClaim',
      'RecordBootstrap',
      'ReplaceData',
      'RetainedPVCs',
      'SeveralOldClusters',
      'WaitingForOldCluster',
    ]);
  },
  slowMachineTimeoutMs,
);

test('the invariant notices a plan without the rule for old objects', () => {
  expect(endsWith(withoutRule('retained')(rules), earlierWorlds().slice(0, 8))).toContain(
    'starts empty beside an earlier cluster',
  );
});
