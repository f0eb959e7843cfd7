// @ts-check
// Benchmarks of 0.1.0 that no longer exist. Plain JavaScript, because the help reads it before anything is installed.

/**
 * The test that covers the subject of each.
 * @type {ReadonlyMap<string, string>}
 */
export const goneBenchmarks = new Map([
  ['outage', 'test/e2e/cold-start.ts'],
  ['tls', 'test/e2e/tls.ts'],
  ['versions', 'test/e2e/versions.ts'],
  ['planner', 'test/simulation'],
  ['corruption', 'test/e2e/corrupt.ts'],
  ['status', 'test/e2e/member-stopped.ts'],
  ['quorum', 'test/e2e/quorum-lost.ts'],
  ['space', 'test/e2e/database-full.ts'],
]);
