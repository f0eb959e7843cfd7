// Reads times from the changes of etcd's voters. Pure. All times are milliseconds since the epoch.
import type { Voters } from '../probing.ts';

/** The first time at which there were this many voters, one of them new. A voter counts before it serves clients. */
export function timeOfPromotion([first, ...later]: readonly Voters[], size: number): number {
  const found = later.find(({ names }) => names.length === size && names.some((name) => !first?.names.includes(name)));
  if (found === undefined) throw new Error(`etcd never listed ${size} voters with a new one`);
  return found.time;
}

/**
 * How long removals have waited for the withdrawal from the Service: from the closing of a voter's readiness gate to
 * the next removal. A gate that closes after the removal of its member delays nothing.
 */
export function withdrawalMs(voters: readonly Voters[], gateClosedAt: ReadonlyMap<string, number>): number {
  const waits = voters.map(({ time, names }, index) => {
    const next = voters[index + 1]?.time ?? time;
    const closings = names.flatMap((name) => gateClosedAt.get(name) ?? []).filter((at) => at >= time);
    return next - Math.min(next, ...closings);
  });
  return waits.reduce((sum, ms) => sum + ms, 0);
}
