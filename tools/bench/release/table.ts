// The figures of the benchmark `release`, and their table. Pure.
import { previousCommit } from '../operators.ts';
import { sides, type Side } from '../options.ts';
import { formatMedianAndRange, median, table } from '../page.ts';
import type { ComparedTrial } from '../trial.ts';

/** One measured value of one side. Samples with the same title make a row. */
export interface Sample {
  readonly side: Side;
  readonly title: string;
  readonly value: number;
  readonly target?: string | undefined;
}

/** The context of one side's turn. */
export interface ReleaseTrial extends ComparedTrial {
  /** Prints a value at once, and keeps it for the table. */
  readonly note: (title: string, value: number, target?: string) => void;
}

/** Formats a table with a column for each side, and the ratios of this checkout's median to those of the others. */
export function formatSides(samples: readonly Sample[]): string {
  const rows = [...Map.groupBy(samples, ({ title }) => title)].map(([title, same]) => {
    const valuesOf = (wanted: Side) => same.filter(({ side }) => side === wanted).map(({ value }) => value);
    const ratioTo = (other: Side) => {
      const base = median(valuesOf(other));
      return base === 0 || valuesOf('current').length === 0 ? '' : (median(valuesOf('current')) / base).toFixed(2);
    };
    const digits = same.every(({ value }) => Number.isInteger(value)) ? 0 : 1;
    const cells = sides.map((side) => formatMedianAndRange(valuesOf(side), digits));
    return [title, ...cells, ratioTo('previous'), ratioTo('hand'), same[0]?.target ?? ''];
  });
  return table(['', previousCommit, 'this version', 'by hand', '× previous', '× by hand', 'target'], rows);
}
