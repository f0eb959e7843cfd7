// The delay after the nth failure in a row. The delay is random, so that many clients do not return together.

export interface BackOff {
  readonly firstMs: number;
  readonly maxMs: number;
}

/** `failures` starts at 1. The result is between half and all of first × 2^(failures-1), with a limit. */
export function backOffMs(backOff: BackOff, failures: number, random: () => number): number {
  const whole = Math.min(backOff.maxMs, backOff.firstMs * 2 ** Math.min(failures - 1, 30));
  return whole * (0.5 + random() / 2);
}
