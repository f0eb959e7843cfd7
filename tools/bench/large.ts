// The benchmark `large`: what mass deletes, large values, many leases and frequent compactions cost the agents. As processes, without Kubernetes.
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
import { measureLeaseBaselines, measureLeases } from './large/leases.ts';
import type { Measurement } from './page.ts';
import { measureStandby } from './standby.ts';

export async function measureLarge(report: (line: string) => void): Promise<readonly Measurement[]> {
  const app = await mkdtemp(join(tmpdir(), 'bench-large-'));
  await using _ = { [Symbol.asyncDispose]: () => rm(app, { recursive: true, force: true }) };
  await bundleOperator(app);
  const previousApp = join(await buildEarlierRelease(report, 'previous-release'), 'bundle');
  const cases = [
    measureMassDelete,
    measureLargeKeyRestore,
    measureStandbyDelete,
    measurePuts,
    measureCompactions,
    measureLeases,
    () => measureLeaseBaselines(app, previousApp),
    () => measureStandby(1, report),
  ];
  const all: Measurement[] = [];
  for (const measure of cases) {
    const figures = await measure(app);
    for (const { title, values } of figures) report(`large: ${title}: ${values[0]?.toFixed(2)}`);
    all.push(...figures);
  }
  return all;
}
