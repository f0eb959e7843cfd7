// What an earlier cluster of the same name left, as observed.
import type { RetainedObject } from '../../../src/controllers/cluster/observed/claim.ts';
import type { Latch } from '../../../src/controllers/cluster/observed/latch.ts';
import { nameOf, withSpec, type Modifier } from './observed.ts';

export const startedLatch = (clusterID: string): Latch => ({
  version: '3.6.16',
  clusterID,
  memberID: 'm1',
  started: '2026-01-01T00:00:00Z',
});

/** An object of the earlier cluster. It has no owner, like every PVC. */
export const retainedObject = (
  kind: RetainedObject['kind'],
  short: string,
  changes: Partial<RetainedObject> = {},
): RetainedObject => ({
  kind,
  name: nameOf(short),
  uid: `${kind.toLowerCase()}-${short}`,
  clusterUID: 'earlier',
  deleting: false,
  orphaned: true,
  latch: kind === 'Claim' ? startedLatch('c1') : {},
  ...changes,
});

export const retainedClaimsOf = (...shorts: readonly string[]): RetainedObject[] =>
  shorts.map((short) => retainedObject('Claim', short));
export const retainedPodsOf = (...shorts: readonly string[]): RetainedObject[] =>
  shorts.map((short) => retainedObject('Pod', short));

/** A Pod whose owner is gone, so garbage collection will delete it. */
export const ownedPod = (short: string, changes: Partial<RetainedObject> = {}) =>
  retainedObject('Pod', short, { orphaned: false, ...changes });

export const withRetained =
  (...found: readonly RetainedObject[]): Modifier =>
  (o) => ({ ...o, retained: found });

export const withRetainedClaimsPolicy = (retainedClaims: 'Adopt' | 'Ignore'): Modifier =>
  withSpec({ bootstrap: { retainedClaims } });
