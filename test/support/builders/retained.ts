// What an earlier cluster of the same name left, as observed.
import type { RetainedObject } from '../../../src/controllers/cluster/observed/retained.ts';
import type { Latch } from '../../../src/controllers/cluster/observed/latch.ts';
import { nameOf, withSpec, type Modifier } from './observed.ts';

/**
 * Builds the latch (durable facts in PVC annotations) of a member that has started in the etcd cluster with this ID.
 */
export const startedLatch = (clusterID: string): Latch => ({
  version: '3.6.16',
  clusterID,
  memberID: 'm1',
  started: '2026-01-01T00:00:00Z',
});

/**
 * Builds an observed PVC or Pod that an earlier cluster of the same name left behind. By default it has no owner, like
 * every PVC.
 */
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

/** Builds the observed PVCs that an earlier cluster left behind for these members. */
export const retainedClaimsOf = (...shorts: readonly string[]): RetainedObject[] =>
  shorts.map((short) => retainedObject('Claim', short));
/** Builds the observed orphaned Pods that an earlier cluster left behind for these members. */
export const retainedPodsOf = (...shorts: readonly string[]): RetainedObject[] =>
  shorts.map((short) => retainedObject('Pod', short));

/**
 * Builds an observed Pod that still has an owner reference to a deleted cluster, so garbage collection will delete it.
 */
export const ownedPod = (short: string, changes: Partial<RetainedObject> = {}) =>
  retainedObject('Pod', short, { orphaned: false, ...changes });

/** Fixture modifier: sets the PVCs and Pods that an earlier cluster of the same name left behind. */
export const withRetained =
  (...found: readonly RetainedObject[]): Modifier =>
  (o) => ({ ...o, retained: found });

/** Fixture modifier: sets whether a new cluster adopts or ignores the PVCs of an earlier one. */
export const withRetainedClaimsPolicy = (retainedClaims: 'Adopt' | 'Ignore'): Modifier =>
  withSpec({ bootstrap: { retainedClaims } });
