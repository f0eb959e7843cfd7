// The invariants of a cutover. Each function returns the violated ones.
import type { FaultSchedule } from './faults.ts';
import type { SimulatedSource } from './source.ts';

interface CheckedState {
  readonly source: SimulatedSource;
  readonly standby: { readonly revision: bigint; readonly isWritable: boolean; readonly hasClients: boolean };
  readonly schedule: FaultSchedule;
  readonly setup: { readonly scenario: { readonly retries: boolean } };
}

const violated = (checks: Readonly<Record<string, boolean>>): readonly string[] =>
  Object.keys(checks).filter((name) => checks[name]);

/** Checked after each call. */
export const safetyViolations = ({ source, standby }: CheckedState): readonly string[] =>
  violated({
    'two writable clusters': source.isWritable && standby.isWritable,
    'an acknowledged write is lost': (standby.isWritable || standby.hasClients) && standby.revision < source.revision,
  });

/** Checked when all faults have ended, and the operator has had time to recover. */
export const livenessViolations = ({ source, standby, schedule, setup }: CheckedState): readonly string[] =>
  violated({
    'clients have no writable cluster': !(standby.hasClients ? standby : source).isWritable,
    'the cutover does not end':
      schedule.phase !== 'TakenOver' && (setup.scenario.retries || schedule.phase !== 'Following'),
  });
