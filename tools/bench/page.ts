// How measurements become the figures of docs/benchmarks.md. Pure.
import type { ClientImpact } from '../../test/support/e2e/client-impact.ts';
import type { IdleCosts } from './idle.ts';
import type { Actor } from './probing.ts';

/** The duration of a benchmarked action, and what clients have noticed if any wrote. */
export interface Timing extends Partial<ClientImpact> {
  readonly ms: number;
  /** For a scale-down: until the Pods of the removed members no longer existed. */
  readonly podsGoneMs?: number | undefined;
}

/** A row of the benchmark table: the timings of one action, done several times by the operator and by hand. */
export interface ComparisonRow extends Readonly<Record<Actor, readonly Timing[]>> {
  readonly title: string;
}

/** One figure of a benchmark: its title, its measured values, and its target, if any. */
export interface Measurement {
  /** Ends with the unit. */
  readonly title: string;
  readonly values: readonly number[];
  /** The target. Absent: the figure has none. */
  readonly most?: number;
}

/** What one benchmark has measured. */
export interface Figures {
  readonly compared?: readonly ComparisonRow[];
  readonly costs?: readonly IdleCosts[];
  readonly amounts?: readonly Measurement[];
  /** The most memory that each agent had. */
  readonly agentMB?: readonly number[];
}

/** Replaces the section "Figures" in the text of docs/benchmarks.md. The rest of the page is written by hand. */
export function replaceFigures(page: string, figures: string): string {
  const section = /(?<=^## Figures\n)[^]*?(?=^## )/m;
  if (!section.test(page)) throw new Error('the page needs a section "Figures", and another one after it');
  return page.replace(section, () => `\n${figures}\n\n`);
}

/**
 * Formats benchmark results as Markdown tables: timings against the baseline, resource costs, and figures with targets.
 */
export function formatTables(all: readonly Figures[]): string {
  const times = table(
    ['', 'runs', 'operator, s', 'by hand, s', 'ratio', 'gap, ms', 'gap by hand, ms', 'failed writes', 'failed by hand'],
    all.flatMap(({ compared = [] }) => compared.map(timeCells)),
  );
  const costs = table(
    ['', 'memory, MB', 'CPU, % of a core', 'API requests a minute'],
    all.flatMap(({ costs = [], agentMB }) => [
      ...costs.flatMap(costCells),
      ...(agentMB === undefined
        ? []
        : [['agent of a snapshot, at its peak', formatMedianAndRange(agentMB, 0), '', '']]),
    ]),
  );
  const amounts = table(
    ['', 'measured', 'target'],
    all.flatMap(({ amounts = [] }) =>
      amounts.map(({ title, values, most }) => [
        title,
        formatMedianAndRange(values, 1),
        most === undefined ? '' : `at most ${most}`,
      ]),
    ),
  );
  return [times, costs, amounts].filter((text) => text !== '').join('\n\n');
}

/** Formats a benchmark figure as one line with median, range and target, to print before its table is complete. */
export const formatMeasurement = ({ title, values, most }: Measurement): string =>
  `${title}: ${formatMedianAndRange(values, 1)}${most === undefined ? '' : `, target: at most ${most}`}`;

/** The cells of a table row that compares the operator's times and write gaps with those of the baseline script. */
function timeCells({ title, operator, hand }: ComparisonRow): readonly string[] {
  const seconds = (all: readonly Timing[]) => all.map(({ ms }) => ms / 1000);
  const gaps = (all: readonly Timing[]) => all.flatMap(({ gapMs }) => gapMs ?? []);
  const failures = (all: readonly Timing[]) => all.flatMap(({ failedWrites }) => failedWrites ?? []);
  return [
    title,
    String(operator.length),
    formatMedianAndRange(seconds(operator), 1),
    formatMedianAndRange(seconds(hand), 1),
    hand.length === 0 ? '' : (median(seconds(operator)) / median(seconds(hand))).toFixed(2),
    formatMedianAndRange(gaps(operator), 0),
    formatMedianAndRange(gaps(hand), 0),
    formatMedianAndRange(failures(operator), 0),
    formatMedianAndRange(failures(hand), 0),
  ];
}

/** The table rows of idle costs: memory, CPU and API requests of each operator replica. */
const costCells = ({ title, replicas }: IdleCosts): readonly (readonly string[])[] =>
  replicas.map(({ rssMB, cpuPercent, requestsPerMinute }, index) => [
    `${title}, replica ${index + 1}`,
    formatMedianAndRange(rssMB, 0),
    cpuPercent.toFixed(1),
    requestsPerMinute.toFixed(0),
  ]);

/** Formats a Markdown table. Empty without rows. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const at = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(at)] ?? 0) + (sorted[Math.ceil(at)] ?? 0)) / 2;
}

/** `**7.0** (6.6 to 7.8)`: median, least and most. Empty without values, and without brackets for one. */
export function formatMedianAndRange(values: readonly number[], digits: number): string {
  if (values.length === 0) return '';
  if (values.length === 1) return `**${median(values).toFixed(digits)}**`;
  const least = Math.min(...values);
  const most = Math.max(...values);
  return `**${median(values).toFixed(digits)}** (${least.toFixed(digits)} to ${most.toFixed(digits)})`;
}
