// The ways in which a scenario fails. Only a missed deadline allows a retry.

/**
 * The error for an expected state that was not reached in time. A busy machine can cause it, so the scenario may be
 * retried once.
 */
export class DeadlineMissed extends Error {
  override readonly name = 'DeadlineMissed';
}

/**
 * A write or quorum was lost, an identity was reused, or another guarantee was violated. The scenario is never retried.
 */
export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation';
}

/** A Pod cannot start or an object is `Stalled`, so waiting cannot help. The scenario is never retried. */
export class Blocked extends Error {
  override readonly name = 'Blocked';
}

/** Throws `InvariantViolation` with this message unless the condition holds. */
export function assertInvariant(holds: boolean, otherwise: string): asserts holds {
  if (!holds) throw new InvariantViolation(otherwise);
}
