// What agents of a CheckPerformance measure, for tests.
import type { CheckResult } from '../../../src/agent/protocol/check-task.ts';

/** A sample CheckPerformance result of a healthy cluster: low latencies and no lost writes. */
export const goodMeasurements: CheckResult = {
  acknowledged: 9_000,
  unanswered: 0,
  lost: 0,
  writesPerSecond: 150,
  p50: 3,
  p99: 12,
  longestGap: 500,
  late: { p99: 1, most: 5 },
  members: [{ name: 'shop-aaaaa', fsyncP99: 16, commitP99: 32 }],
};
