// The range of the history on the screen of `kubectl etcdc status`.
import { expect, test } from '@jest/globals';
import type { BackupStatus } from '../../../src/crd/schema/history.ts';
import { statusScreen } from '../../../src/plugin/status-screen.ts';
import { exampleSpec } from '../controllers/cluster/desired/example.ts';

const from = '2026-01-01T10:00:00Z';
const until = '2026-01-04T10:15:00Z';
const gap = { from: '2026-01-02T10:00:00Z', cause: 'Compacted' };

test.each<[BackupStatus, string]>([
  [{}, 'history: this cluster has no recovery window yet'],
  [{ from, until }, `history from ${from} until ${until}`],
  [{ from, until, interruptions: [gap] }, `history from ${from} until ${until}, 1 interruption`],
  [{ from, until, interruptions: [gap, gap] }, `history from ${from} until ${until}, 2 interruptions`],
])('%j', (backup, line) => {
  const plan = { kind: 'Settled', reason: 'Settled', message: '', sinceTime: from } as const;
  const cluster = { spec: exampleSpec(), status: { observedGeneration: 1, version: '3.6.16', plan, backup } };
  expect(statusScreen(cluster, { now: 0 }).split('\n')).toContain(`  ${line}`);
});
