// The type of a warning in the status of a cluster.
import type { Reason } from '../../../../crd/reasons.ts';

/**
 * A status warning about a lasting risk to a cluster that blocks nothing: its reason, its message, and what the user
 * can do.
 */
export interface Warning {
  readonly reason: Reason;
  readonly message: string;
  readonly action: string;
}
