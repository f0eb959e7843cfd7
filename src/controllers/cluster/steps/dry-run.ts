// A view of the Kubernetes API in which each write is a dry run.
import type { Kube } from '../../../kube/kube.ts';

const dryRun = true;

/** The server checks each write, also with its policies, and stores nothing. */
export const asDryRun = (kube: Kube): Kube => ({
  get: (...call) => kube.get(...call),
  list: (...call) => kube.list(...call),
  watch: (...call) => kube.watch(...call),
  log: (...call) => kube.log(...call),
  create: (kind, object) => kube.create(kind, object, { dryRun }),
  apply: (kind, object, subresource) => kube.apply(kind, { ...object, dryRun }, subresource),
  patch: (kind, at, patch, subresource) => kube.patch(kind, at, { ...patch, dryRun }, subresource),
  delete: (kind, at, uid, how) => kube.delete(kind, at, uid, { ...how, dryRun }),
  evict: (at, uid, how) => kube.evict(at, uid, { ...how, dryRun }),
});
