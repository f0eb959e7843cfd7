import type { NamespaceHeartbeat } from '../../../src/plugin/freshness.ts';

/** An operator that has renewed its Leases at this time, and has observed the cluster `agoMs` before. */
export const workingOperator = (at: number, cluster = 'shop', agoMs = 12_000): NamespaceHeartbeat => ({
  at,
  patienceMs: 45_000,
  observations: new Map([[cluster, { at: at - agoMs, patienceMs: 120_000 }]]),
});
