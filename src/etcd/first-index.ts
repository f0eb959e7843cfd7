// The raft index at which restored data starts. A simple token ends with the raft index of its login, and a member
// waits until its log has that index before it refuses the token. Pure.
// Danger avoided: each call with a token of the earlier cluster waits until its deadline, so the client never logs in
// again.
// Why the clock: docs/decisions/0023-restores.md

/**
 * What a restore adds to the highest known raft index to get its first index, if the clock is too implausible to derive
 * one from. With 10,000 entries a second, a log needs three years for this.
 */
export const raftIndexLead = 1n << 40n;

/**
 * The highest plausible raft index that a restore derives from the time in microseconds, reached in the year 2112.
 * Metrics and the status hold indexes as floats, which are exact up to twice this value.
 */
const maxClockIndex = 1n << 52n;

/**
 * The raft index at which restored data starts. It is the time in microseconds: no log grows that fast, so it is above
 * every earlier cluster, also above one that nobody remembers. If the clock is not above `known`, it is wrong or an
 * earlier one was, and the result is far above `known` instead. The lead is never added otherwise: it would put the
 * index ahead of the clock, which a later restore possibly has as its only guide.
 */
export function restoredRaftIndex(known: bigint, nowMs: number): bigint {
  const ofClock = BigInt(Math.floor(nowMs)) * 1000n;
  const isPlausible = ofClock > known && ofClock > raftIndexLead && ofClock < maxClockIndex;
  return isPlausible ? ofClock : known + raftIndexLead;
}
