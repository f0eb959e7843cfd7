// How measurements become the figures of docs/benchmarks.md. Pure.
import type { Costs } from './idle.ts';
import type { By } from './probing.ts';

export interface Took {
  readonly ms: number;
  /** The longest time without an acknowledged write, in milliseconds. Absent: nothing wrote. */
  readonly gapMs?: number;
}

/** The same thing, done several times by the operator and by hand. */
export interface Row extends Readonly<Record<By, readonly Took[]>> {
  readonly title: string;
}

export interface Amount {
  /** Ends with the unit. */
  readonly title: string;
  readonly values: readonly number[];
  /** The target. Absent: the figure has none. */
  readonly most?: number;
}

/** What one benchmark has measured. */
export interface Figures {
  readonly compared?: readonly Row[];
  readonly costs?: readonly Costs[];
  readonly amounts?: readonly Amount[];
  /** The most memory that each agent had. */
  readonly agentMB?: readonly number[];
}

/** Replaces the section "Figures". The rest of the page is written by hand. */
export function pageWith(page: string, figures: string): string {
  const section = /(?<=^## Figures\n)[^]*?(?=^## )/m;
  if (!section.test(page)) throw new Error('the page needs a section "Figures", and another one after it');
  return page.replace(section, () => `\n${figures}\n\n`);
}

export function tablesOf(all: readonly Figures[]): string {
  const times = table(
    ['', 'runs', 'operator, s', 'by hand, s', 'ratio', 'longest gap, ms', 'gap by hand, ms'],
    all.flatMap(({ compared = [] }) => compared.map(timeCells)),
  );
  const costs = table(
    ['', 'memory, MB', 'CPU, % of a core', 'API requests a minute'],
    all.flatMap(({ costs = [], agentMB }) => [
      ...costs.flatMap(costCells),
      ...(agentMB === undefined ? [] : [['agent of a snapshot, at its peak', spread(agentMB, 0), '', '']]),
    ]),
  );
  const amounts = table(
    ['', 'measured', 'target'],
    all.flatMap(({ amounts = [] }) =>
      amounts.map(({ title, values, most }) => [title, spread(values, 1), most === undefined ? '' : `at most ${most}`]),
    ),
  );
  return [times, costs, amounts].filter((text) => text !== '').join('\n\n');
}

/** Formats a figure that is printed before its table is complete. */
export const lineOf = ({ title, values, most }: Amount): string =>
  `${title}: ${spread(values, 1)}${most === undefined ? '' : `, target: at most ${most}`}`;

function timeCells({ title, operator, hand }: Row): readonly string[] {
  const seconds = (all: readonly Took[]) => all.map(({ ms }) => ms / 1000);
  const gaps = (all: readonly Took[]) => all.flatMap(({ gapMs }) => gapMs ?? []);
  return [
    title,
    String(operator.length),
    spread(seconds(operator), 1),
    spread(seconds(hand), 1),
    hand.length === 0 ? '' : (median(seconds(operator)) / median(seconds(hand))).toFixed(2),
    spread(gaps(operator), 0),
    spread(gaps(hand), 0),
  ];
}

const costCells = ({ title, replicas }: Costs): readonly (readonly string[])[] =>
  replicas.map(({ leads, rssMB, cpuPercent, requestsPerMinute }) => [
    `${title}, ${leads ? 'leader' : 'stand-by'}`,
    spread(rssMB, 0),
    cpuPercent.toFixed(1),
    requestsPerMinute.toFixed(0),
  ]);

/** Formats a Markdown table. Empty without rows. */
function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  if (rows.length === 0) return '';
  return [head, head.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const at = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(at)] ?? 0) + (sorted[Math.ceil(at)] ?? 0)) / 2;
}

/** `**7.0** (6.6 to 7.8)`: median, least and most. Empty without values, and without brackets for one. */
function spread(values: readonly number[], digits: number): string {
  if (values.length === 0) return '';
  if (values.length === 1) return `**${median(values).toFixed(digits)}**`;
  const [least, most] = [Math.min(...values), Math.max(...values)];
  return `**${median(values).toFixed(digits)}** (${least.toFixed(digits)} to ${most.toFixed(digits)})`;
}
