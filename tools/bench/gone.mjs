// @ts-check
// Benchmarks of 0.1.0 that no longer exist. Plain JavaScript, because the help reads it before anything is installed.

/**
 * The test that covers the subject of each.
 * @type {ReadonlyMap<string, string>}
 */
export const goneBenchmarks = new Map([
  ['outage', 'test/e2e/lifecycle/cold-start.ts'],
  ['tls', 'test/e2e/tls/enable-disable-and-rotate.ts'],
  ['versions', 'test/e2e/versions/upgrade-and-downgrade.ts'],
  ['planner', 'test/simulation'],
  ['corruption', 'test/e2e/integrity/corrupt-members.ts'],
  ['status', 'test/e2e/degraded/frozen-leader.ts'],
  ['quorum', 'test/e2e/recovery/quorum-lost.ts'],
  ['space', 'test/e2e/storage/database-full-and-defragmentation.ts'],
]);
