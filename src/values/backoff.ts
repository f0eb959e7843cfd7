// Exponential backoff with jitter, so that many clients do not retry together.

export interface BackOff {
  readonly firstMs: number;
  readonly maxMs: number;
}

/** The delay after `failures` failures in a row, starting at 1: between half and all of first × 2^(failures-1), capped at `maxMs`. */
export function backOffMs(backOff: BackOff, failures: number, random: () => number): number {
  const whole = Math.min(backOff.maxMs, backOff.firstMs * 2 ** Math.min(failures - 1, 30));
  return whole * (0.5 + random() / 2);
}
