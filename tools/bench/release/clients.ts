// The clients of the benchmark `release`: four Go clients that keep their connections to the client Service.
import { dialPhases, startWriter, type WriteAttempt, type Writer } from '../../../test/support/e2e/writer.ts';
import { clusterName } from '../manifests.ts';
import { writerAccessOf, type ComparedRun } from '../run.ts';

/** Together they write 50 keys a second, so no gap is below 80 ms. */
export const startClients = (run: ComparedRun, name: string): Promise<Writer> =>
  startWriter(run, clusterName, { name, rate: 50, ...writerAccessOf(run) });

/** Counts failed writes by their error. One whose last dial has failed or is pending was not in flight. */
export function countErrors(attempts: readonly WriteAttempt[]): ReadonlyMap<string, number> {
  const byError = Map.groupBy(
    attempts.filter(({ failed }) => failed),
    ({ error = '', dials = [], dialing = false }) =>
      !dialing && dials.at(-1)?.error === undefined
        ? `in flight with \`${error.replace('rpc error: code = ', '').replaceAll(/[\d.]+:\d+/g, 'ADDRESS')}\``
        : 'without a connection',
  );
  return new Map([...byError].map(([error, { length }]) => [error, length]));
}

/** Counts failed lookups, refused connections, and those that failed otherwise, such as by a timeout. */
export function countFailedDials(attempts: readonly WriteAttempt[]): Record<'lookups' | 'refused' | 'other', number> {
  const { lookups, connections } = dialPhases(attempts);
  const errors = connections.flatMap(({ error }) => error ?? []);
  const refused = errors.filter((error) => error.includes('connection refused')).length;
  return {
    lookups: lookups.filter(({ error }) => error !== undefined).length,
    refused,
    other: errors.length - refused,
  };
}
