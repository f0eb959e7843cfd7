// Applies the same changes to a cluster of the operator and to one made by hand. Each run has a new namespace.
import { saveDiagnostics } from '../../test/support/e2e/diagnostics.ts';
import { drainNodes } from './drain.ts';
import type { Row } from './page.ts';
import type { By } from './probing.ts';
import { create, measure, type Measured, type Note, type Step } from './steps.ts';
import { atRest, inNamespace, written, type ComparedTrial, type LocalGround } from './trial.ts';

const sizes: readonly Step[] = [
  { title: '3 to 5 members', act: { kind: 'resize', size: 5 } },
  { title: '5 to 3 members', act: { kind: 'resize', size: 3 } },
];

const harms: readonly Step[] = [
  { title: 'Pod of the leader deleted', act: { kind: 'deletePod', who: 'leader' } },
  { title: 'volume of a follower lost', act: { kind: 'loseVolume', who: 'follower' } },
];

const newPods: Step = { title: 'another argument of etcd', act: { kind: 'newArgument' } };

/** What happens in one run. */
type Run = (trial: ComparedTrial, note: Note) => Promise<void>;

const runs = {
  create: async (trial, note) => note(await create(trial)),
  repair: inSteps([], harms),
  drain: drainNodes,
  change: inSteps([newPods], [newPods]),
  scale: inSteps([], sizes),
} as const satisfies Readonly<Record<string, Run>>;

/** A run that creates a cluster, and measures first the `quiet` steps and then those under writes. */
function inSteps(quiet: readonly Step[], underWrites: readonly Step[]): Run {
  return async (trial, note) => {
    await create(trial);
    for (const step of quiet) note(await measure(trial, step));
    await atRest(trial);
    const busy = await written(trial);
    for (const { title, act } of underWrites) note(await measure(busy, { title: `${title}, under writes`, act }));
  };
}

/** A write gap of this length is rare, so the logs are saved. */
const unusualGapMs = 3_000;

interface Compare {
  readonly name: keyof typeof runs;
  readonly times: number;
  readonly report: (line: string) => void;
}

export async function compare(ground: LocalGround, { name, times, report }: Compare): Promise<readonly Row[]> {
  const all: (Measured & { readonly by: By })[] = [];
  for (let run = 1; run <= times; run++) {
    for (const by of ['hand', 'operator'] as const) {
      const who = by === 'hand' ? 'by hand' : 'by the operator';
      const namespace = `bench-${name}-${run}-${by}`;
      let longestGap = 0;
      const note: Note = (measured) => {
        report(`${name} ${run} of ${times}, ${who}: ${measured.title}: ${words(measured)}`);
        all.push({ ...measured, by });
        longestGap = Math.max(longestGap, measured.gapMs ?? 0);
      };
      await inNamespace(ground, namespace, report, async (trial) => {
        await runs[name]({ ...trial, by }, note);
        if (by === 'hand' || longestGap < unusualGapMs) return;
        const why = new Error(`no write was acknowledged for ${longestGap.toFixed(0)} ms`);
        report(`${namespace}: ${why.message}: see ${await saveDiagnostics(trial, namespace, why)}`);
      });
    }
  }
  return rowsOf(all);
}

/** Rows in the order of their first figure. */
export function rowsOf(all: readonly (Measured & { readonly by: By })[]): readonly Row[] {
  return [...Map.groupBy(all, ({ title }) => title)].map(([title, same]) => ({
    title,
    operator: same.filter(({ by }) => by === 'operator'),
    hand: same.filter(({ by }) => by === 'hand'),
  }));
}

function words({ ms, gapMs }: Measured): string {
  const seconds = `${(ms / 1000).toFixed(1)} s`;
  return gapMs === undefined ? seconds : `${seconds}, longest gap ${gapMs.toFixed(0)} ms`;
}
