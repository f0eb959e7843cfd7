// Runs inside the local cluster: simulates the nodes and the members of a fleet, and measures the operator. Arguments: the name of the local
// cluster, the number of clusters, and the number of replicas.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { attachCluster } from '../../cluster/cluster.ts';
import { exec } from '../../cluster/exec.ts';
import { nodes as realNodes } from '../../cluster/layout.ts';
import { measureEach } from '../bench.ts';
import { formatMeasurement, type Measurement } from '../page.ts';
import { directApi } from './api.ts';
import { FleetClusters } from './clusters.ts';
import { measureCreation } from './creation.ts';
import { measureReplicaFailover, measureFailureDetection } from './faults.ts';
import type { Fleet } from './fleet.ts';
import { FakeKubelet } from './kubelet.ts';
import { figuresFile, nodesFor, numberedNames, memberCIDR } from './layout.ts';
import { FleetMembers } from './members.ts';
import { renewNodeLeases, makeNodes } from './nodes.ts';
import { raiseMemoryLimit, measureIdleFleet, measureRebalance, scaleTo } from './replicas.ts';
import { makeStorageClass } from './volumes.ts';

/** The steps of the fleet benchmark after the creation: idle costs, failure detection, rebalancing, and replica failover. */
const steps = ['rest', 'notice', 'shares', 'kill'] as const;

/** Runs all measurements of the fleet benchmark. If one of the steps after the creation fails, the others still print their figures. */
async function measure(fleet: Fleet, replicas: number): Promise<void> {
  // The three real nodes would spend the machine on rules for Services that no simulated member uses. The rules that they have stay.
  for (const node of realNodes) await fleet.local.signal(`kube-proxy-${node.name}`, 'SIGSTOP');
  await scaleTo(fleet, 0);
  await raiseMemoryLimit(fleet);
  await scaleTo(fleet, 1);
  await measureCreation(fleet);
  const measures = {
    rest: () => measureIdleFleet(fleet, `${fleet.namespaces.length} idle clusters, one replica`, true),
    notice: () => measureFailureDetection(fleet),
    shares: () =>
      measureRebalance(fleet, replicas).then(() =>
        measureIdleFleet(fleet, `idle, each of ${replicas} replicas`, false),
      ),
    kill: () => measureReplicaFailover(fleet),
  };
  const wanted = steps.filter((step) => step !== 'shares' || replicas > 1);
  await measureEach(wanted, console.log, (step) => measures[step]());
  await fleet.clusters.secondsUntilSettled(fleet.namespaces);
  const violations = fleet.members.violations();
  if (violations.length > 0) throw new Error(violations.join('\n'));
}

const [name, count, replicas] = process.argv.slice(2);
/** The local Kubernetes cluster inside which this process runs. */
const localCluster = await attachCluster(name);
/** The Kubernetes API client for the fleet's setup and measurements. */
const api = directApi();
/** The names of the fleet's simulated nodes. */
const nodes = nodesFor(Number(count));
/** The simulated etcd members of all clusters of the fleet. */
const members = new FleetMembers();
/** The fake scheduler and kubelet of the fleet's Pods, with an API client of its own. */
const kubelet = new FakeKubelet(directApi(), members, nodes);
/** The fleet's EtcdClusters and their watched statuses. */
const clusters = new FleetClusters(api);
/** One namespace name for each cluster of the fleet. */
const namespaces = numberedNames('fleet-', Number(count));
/** The figures that the fleet benchmark has recorded so far, which it writes to a file at the end. */
const measurements: Measurement[] = [];

/** Prints a measurement, and keeps it for the benchmark's result file. */
function recordFigure(amount: Measurement): void {
  measurements.push(amount);
  console.log(formatMeasurement(amount));
}

// Every address of the range is one of this machine, so that each can be listened at without being set up.
await exec('ip', ['route', 'add', 'local', memberCIDR, 'dev', 'lo']);
await Promise.all([makeNodes(api, nodes), makeStorageClass(api)]);
/** The context that all steps of the fleet benchmark get. */
const fleet = { api, local: localCluster, members, kubelet, clusters, namespaces, note: recordFigure };
await Promise.race([
  measure(fleet, Number(replicas)),
  renewNodeLeases(directApi(), nodes),
  kubelet.run(),
  clusters.run(),
]);
await writeFile(join(localCluster.folder, figuresFile), JSON.stringify(measurements));
// Watches and members still run.
process.exit(0);
