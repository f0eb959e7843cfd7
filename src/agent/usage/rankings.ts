// Finds the largest among any number of names, in bounded memory. Names have one character for each byte.

/** Names with their amounts, the largest first. */
export type Ranking = readonly (readonly [name: string, amount: number])[];

/** The length of a ranking in a report. */
export const rankingLength = 10;

/** How many names have a count of their own at a time. */
export const maxNames = 20_000;

/** The exact ranking of names that are each added once. */
export class TopNames {
  ranking: Ranking = [];

  add(name: string, amount: number): void {
    if (amount <= (this.ranking[rankingLength - 1]?.[1] ?? 0)) return;
    this.ranking = [...this.ranking, [name, amount] as const].sort((a, b) => b[1] - a[1]).slice(0, rankingLength);
  }
}

/**
 * Sums amounts by name with lossy counting: when it is full, it forgets the smaller half. A sum is never too high, and
 * too low by at most 2 / `capacity` of the total. So a name with more than that is always there.
 */
export class HeavyHitters {
  readonly #capacity: number;
  /** `missed`: the most that the name can have had before this sum began. */
  readonly #sums = new Map<string, { amount: number; readonly missed: number }>();
  #missed = 0;

  constructor(capacity = maxNames) {
    this.#capacity = capacity;
  }

  get isApproximate(): boolean {
    return this.#missed > 0;
  }

  get ranking(): Ranking {
    return Array.from(this.#sums, ([name, { amount }]) => [name, amount] as const).sort((a, b) => b[1] - a[1]);
  }

  add(name: string, amount: number): void {
    const sum = this.#sums.get(name);
    if (sum !== undefined) {
      sum.amount += amount;
      return;
    }
    if (this.#sums.size === this.#capacity) this.#forgetSmallerHalf();
    this.#sums.set(name, { amount, missed: this.#missed });
  }

  #forgetSmallerHalf(): void {
    const bounds = Float64Array.from(this.#sums.values(), ({ amount, missed }) => amount + missed).sort();
    this.#missed = bounds[bounds.length >> 1] ?? 0;
    for (const [name, { amount, missed }] of this.#sums) if (amount + missed <= this.#missed) this.#sums.delete(name);
  }
}
