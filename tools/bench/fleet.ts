// The benchmark `fleet`: the operator creates hundreds of clusters, repairs others meanwhile, idles, and loses a
// replica. The clusters are real to Kubernetes and to the operator. One process inside the local cluster simulates
// their nodes and members, and measures.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { FleetTask } from './fleet/fleet.ts';
import { figuresFile } from './fleet/layout.ts';
import { loadOperators } from './operators.ts';
import { chosenRows, defaultIdleMinutes, fleetRows, type BenchOptions } from './options.ts';
import type { Measurement } from './page.ts';
import type { LocalEnv } from './run.ts';

/** The path of the script that simulates and measures the fleet inside the local cluster. */
const fleetScriptPath = fileURLToPath(new URL('fleet/process.ts', import.meta.url));

/**
 * The benchmark `fleet`: runs the process that simulates hundreds of etcd clusters, and returns its figures.
 * The clusters stay, without a member that answers: nothing is measured after them.
 */
export async function measureFleet(
  env: LocalEnv,
  options: BenchOptions,
  report: (line: string) => void,
): Promise<Measurement[]> {
  const { local } = env;
  const { clusters = 300, replicas = 3, idle = defaultIdleMinutes, by = [] } = options;
  const images = by.includes('previous') ? await loadOperators(env, report) : undefined;
  const task: FleetTask = { clusters, replicas, idleMinutes: idle, rows: chosenRows(fleetRows, options), images };
  const node = [process.execPath, '--disable-warning=ExperimentalWarning'] as const;
  const command = [...node, fleetScriptPath, local.name, JSON.stringify(task)] as const;
  const { child, exited } = local.run(command, { stdio: ['ignore', 'pipe', 'inherit'] });
  if (child.stdout !== null) for await (const line of createInterface(child.stdout)) report(`fleet: ${line}`);
  const code = await exited;
  if (code !== 0) throw new Error(`${fleetScriptPath} ended with ${code}`);
  return JSON.parse(await readFile(join(local.folder, figuresFile), 'utf8'));
}
