// What the operation Switch and the rules of its cluster agree on. Pure.
import type { SwitchStatus } from '../schema/switch.ts';

/**
 * The time within which a requested cutover must begin, or else never does. It stops writes for a moment, which must
 * not come as a surprise hours later.
 */
export const switchStartDeadlineMs = 60_000;

/** Names the writes that the source has accepted after the takeover. */
export function lateWritesMessage({ revision: last = 0, lateRevision }: SwitchStatus): string | undefined {
  if (lateRevision === undefined) return undefined;
  return `The source accepted writes after the takeover. This cluster lacks its revisions ${String(last + 1)} to ${String(lateRevision)}.`;
}
