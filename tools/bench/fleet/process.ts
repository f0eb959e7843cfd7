// Runs inside the local cluster: plays the nodes and the members of a fleet, and measures the operator. Arguments: the name of the local
// cluster, the number of clusters, and the number of replicas.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { attachCluster } from '../../cluster/cluster.ts';
import { exec } from '../../cluster/exec.ts';
import { lineOf, type Amount } from '../page.ts';
import { directApi } from './api.ts';
import { Clusters } from './clusters.ts';
import { measureCreation } from './creation.ts';
import { measureKill, measureNotice } from './faults.ts';
import type { Fleet } from './fleet.ts';
import { Kubelet } from './kubelet.ts';
import { figuresFile, nodesFor, numbered, range } from './layout.ts';
import { Members } from './members.ts';
import { keepNodes, makeNodes } from './nodes.ts';
import { allowMemory, measureRest, scaleTo } from './replicas.ts';
import { cpuSeconds, growthOf, inWords } from './usage.ts';
import { makeStorageClass } from './volumes.ts';

/** For what a creation or a new replica has stirred up to end. */
const calmMs = 45_000;

async function measure(fleet: Fleet, replicas: number): Promise<void> {
  await scaleTo(fleet, 0);
  await allowMemory(fleet);
  await scaleTo(fleet, 1);
  await measureCreation(fleet);
  await sleep(calmMs);
  const before = cpuSeconds();
  await measureRest(fleet, `${fleet.namespaces.length} clusters at rest, one replica`, true);
  console.log(`seconds of CPU: ${inWords(growthOf(before, cpuSeconds()))}`);
  await measureNotice(fleet);
  if (replicas > 1) {
    await scaleTo(fleet, replicas);
    await sleep(calmMs);
    await measureRest(fleet, `at rest, each of ${replicas} replicas`, false);
  }
  await measureKill(fleet);
  await fleet.clusters.settle(fleet.namespaces);
  const violations = fleet.members.violations();
  if (violations.length > 0) throw new Error(violations.join('\n'));
}

const [name, count, replicas] = process.argv.slice(2);
const local = await attachCluster(name);
const api = directApi();
const nodes = nodesFor(Number(count));
const members = new Members();
const [kubelet, clusters] = [new Kubelet(api, members, nodes), new Clusters(api)];
const namespaces = numbered('fleet-', Number(count));
const amounts: Amount[] = [];

function note(amount: Amount): void {
  amounts.push(amount);
  console.log(lineOf(amount));
}

// Every address of the range is one of this machine, so that each can be listened at without being set up.
await exec('ip', ['route', 'add', 'local', range, 'dev', 'lo']);
await Promise.all([makeNodes(api, nodes), makeStorageClass(api)]);
const fleet = { api, local, members, kubelet, clusters, namespaces, note };
await Promise.race([measure(fleet, Number(replicas)), keepNodes(api, nodes), kubelet.run(), clusters.run()]);
await writeFile(join(local.folder, figuresFile), JSON.stringify(amounts));
// Watches and members still run.
process.exit(0);
