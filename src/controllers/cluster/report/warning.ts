// The type of a warning in the status of a cluster.
import type { Reason } from '../../../crd/reasons.ts';

/** A lasting risk that blocks nothing, with what the user can do. */
export interface Warning {
  readonly reason: Reason;
  readonly message: string;
  readonly action: string;
}
