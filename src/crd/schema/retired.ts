// Fields that nothing reads or writes. The CRDs keep them, because the previous release does not start without them.
// This one does, so the next release can remove them.

export const retiredFields: readonly string[] = ['status.rollout.hop', 'status.revisionFromClock'];

export const retiredDescription = 'Deprecated, and without effect.';
