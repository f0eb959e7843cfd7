// The benchmark `large`: what mass deletes, large values, many leases and frequent compactions cost the agents. As
// processes, without Kubernetes.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildEarlierRelease } from '../../test/support/e2e/earlier-release.ts';
import { bundleOperator } from '../build/bundle.ts';
import {
  measureCompactions,
  measureLargeKeyRestore,
  measureMassDelete,
  measurePuts,
  measureStandbyDelete,
} from './large/cases.ts';
import { measureLeaseBaselines, measureLeaseBurst, measureManyLeases } from './large/leases.ts';
import type { Measurement } from './page.ts';
import { measureStandby } from './standby.ts';

/** One case of the benchmark `large`: takes the folder of the operator's bundle, and resolves to its measurements. */
type LargeCase = (app: string) => Promise<readonly Measurement[]>;

/** Wraps a benchmark case so that it runs several times, and each figure has the values of all runs. */
const repeated =
  (times: number, measure: LargeCase): LargeCase =>
  async (app) => {
    const runs: (readonly Measurement[])[] = [];
    while (runs.length < times) runs.push(await measure(app));
    return (runs[0] ?? []).map((first, at) => ({ ...first, values: runs.flatMap((run) => run[at]?.values ?? []) }));
  };

/**
 * The benchmark `large`: what mass deletes, large values, many leases and frequent compactions cost the agents.
 * `times`: how often the cases run that take few CPU seconds, and so vary most.
 */
export async function measureLarge(times: number, report: (line: string) => void): Promise<readonly Measurement[]> {
  const app = await mkdtemp(join(tmpdir(), 'bench-large-'));
  await using _ = { [Symbol.asyncDispose]: () => rm(app, { recursive: true, force: true }) };
  await bundleOperator(app);
  const previousApp = join(await buildEarlierRelease(report), 'bundle');
  const cases = [
    measureMassDelete,
    measureLargeKeyRestore,
    measureStandbyDelete,
    repeated(times, measurePuts),
    measureCompactions,
    repeated(times, measureLeaseBurst),
    measureManyLeases,
    () => measureLeaseBaselines(app, previousApp),
    () => measureStandby(1, report),
  ];
  const all: Measurement[] = [];
  for (const measure of cases) {
    const figures = await measure(app);
    for (const { title, values } of figures)
      report(`large: ${title}: ${values.map((value) => value.toFixed(2)).join(', ')}`);
    all.push(...figures);
  }
  return all;
}
