// docs/benchmarks.md: a new section replaces the old one. Here is also what all sections share. Pure.
import type { Machine } from './machine.ts';
import { titles, type Benchmark } from './options.ts';
import { otherOperators } from './reference.ts';

const head = `# Benchmarks

\`npm run bench\` writes this page. You need Linux, root, Node 24, npm and Go 1.26. The command starts a local Kubernetes cluster with three nodes, and installs the operator with its chart.

**By hand** is the floor: a script does the same work without the operator. The script creates all objects at once, knows at once what happened, and waits only for etcd. Its members have the same kind of volume, the same requests and the same version.

**Judge the ratio:** the target is at most 1.3 times as long as the script. Some rows miss it. Seconds differ between machines. Targets in seconds are for a machine on which three members by hand take 7 s.

- **Time** ends when every member answers a linearizable read, and all members list the same voters. A program in the network of the Pods asks each member every 50 ms. The program does not read the status of the operator.
- **Figures** are medians, with the best and the worst run in brackets.
- **Under writes** means 200 writes a second through the client Service. The gap is the longest time without an acknowledged write. After each run, every member must have every acknowledged write.
- **DNS** remembers names for 30 s, as in many clusters. The images are on the nodes.
`;

/** Sections that are not measured now stay as they are. */
export function pageWith(page: string, name: Benchmark, body: string): string {
  const [, ...old] = page.split(/^(?=## )/m);
  const bodies = new Map(
    old.map((text) => [text.slice('## '.length, text.indexOf('\n')), text.slice(text.indexOf('\n'))]),
  );
  bodies.set(titles[name], body);
  const sections = Object.values(titles).flatMap((title) => {
    const known = bodies.get(title);
    return known === undefined ? [] : [`## ${title}\n\n${known.trim()}`];
  });
  return [head, ...sections, otherOperators].map((text) => text.trim()).join('\n\n') + '\n';
}

/** The figures, how to measure them again, what they mean, and the machine. */
export function section(name: Benchmark, figures: readonly string[], notes: readonly string[], on: On): string {
  const command = ['```', `npm run bench -- --only ${name}`, '```', ''];
  return [...figures, '', ...command, ...notes.flatMap((line) => [line, '']), machineInWords(on)].join('\n');
}

/** Without a cluster if the benchmark needs none. */
type On = Omit<Machine, 'cluster'> & Partial<Pick<Machine, 'cluster'>>;

/** Leaves out columns without any text. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const used = head.map((_, column) => column === 0 || rows.some((cells) => (cells[column] ?? '') !== ''));
  const line = (cells: readonly string[]) => `| ${cells.filter((_, column) => used[column]).join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)];
}

export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const at = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(at)] ?? 0) + (sorted[Math.ceil(at)] ?? 0)) / 2;
}

/** `**7.0** (6.6 to 7.8)`: median, least and most. Empty without values. */
export function spread(values: readonly number[], digits: number): string {
  if (values.length === 0) return '';
  const [least, most] = [Math.min(...values), Math.max(...values)];
  return `**${median(values).toFixed(digits)}** (${least.toFixed(digits)} to ${most.toFixed(digits)})`;
}

function machineInWords({ hardware, software, cluster, load, date }: On): string {
  const where = `Measured on ${date}, on ${hardware}${cluster === undefined ? '' : ', with all three nodes on this machine'}.`;
  return `${where} ${[software, ...(cluster === undefined ? [] : [cluster])].join(', ')}. Load before the start: ${load.toFixed(1)}.`;
}
