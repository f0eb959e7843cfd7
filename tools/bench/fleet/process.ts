// Runs inside the local cluster: simulates the nodes and the members of a fleet, and measures the operator. Arguments:
// the name of the local cluster, and a FleetTask as JSON.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { attachCluster } from '../../cluster/cluster.ts';
import { exec } from '../../cluster/exec.ts';
import { nodes as realNodes } from '../../cluster/layout.ts';
import { measureEach } from '../bench.ts';
import { scaleTo } from '../operators.ts';
import { formatMeasurement, type Measurement } from '../page.ts';
import { directApi } from './api.ts';
import { FleetClusters } from './clusters.ts';
import { measureCreation } from './creation.ts';
import { measureReplicaFailover, measureFailureDetection } from './faults.ts';
import type { Fleet, FleetTask } from './fleet.ts';
import { FakeKubelet } from './kubelet.ts';
import { figuresFile, nodesFor, numberedNames, memberCIDR } from './layout.ts';
import { FleetMembers } from './members.ts';
import { renewNodeLeases, makeNodes } from './nodes.ts';
import { raiseMemoryLimit, measureIdleFleet, measureOneReplica, measureRebalance } from './replicas.ts';
import { makeStorageClass } from './volumes.ts';

/**
 * Runs all measurements of the fleet benchmark. If one of the steps after the creation fails, the others still print
 * their figures.
 */
async function measure(fleet: Fleet, task: FleetTask): Promise<void> {
  const { replicas, rows } = task;
  // The three real nodes would spend the machine on rules for Services that no simulated member uses. The rules that
  // they have stay.
  for (const node of realNodes) await fleet.local.signal(`kube-proxy-${node.name}`, 'SIGSTOP');
  await scaleTo(fleet, 0);
  await raiseMemoryLimit(fleet);
  await scaleTo(fleet, 1);
  await measureCreation(fleet);
  const measures = {
    idle: () => measureOneReplica(fleet, task),
    detection: () => measureFailureDetection(fleet),
    rebalance: async () => {
      await measureRebalance(fleet, replicas);
      if (rows.includes('idle')) await measureIdleFleet(fleet, `idle, each of ${replicas} replicas`, 0.5);
    },
    failover: () => measureReplicaFailover(fleet),
  };
  const wanted = rows.filter((row) => row !== 'rebalance' || replicas > 1);
  await measureEach(wanted, console.log, (step) => measures[step]());
  await fleet.clusters.secondsUntilSettled(fleet.namespaces);
  const violations = fleet.members.violations();
  if (violations.length > 0) throw new Error(violations.join('\n'));
}

const [name, taskText = ''] = process.argv.slice(2);
const task: FleetTask = JSON.parse(taskText);
/** The local Kubernetes cluster inside which this process runs. */
const localCluster = await attachCluster(name);
/** The Kubernetes API client for the fleet's setup and measurements. */
const api = directApi();
/** The names of the fleet's simulated nodes. */
const nodes = nodesFor(task.clusters);
/** The simulated etcd members of all clusters of the fleet. */
const members = new FleetMembers();
/** The fake scheduler and kubelet of the fleet's Pods, with an API client of its own. */
const kubelet = new FakeKubelet(directApi(), members, nodes);
/** The fleet's EtcdClusters and their watched statuses. */
const clusters = new FleetClusters(api);
/** One namespace name for each cluster of the fleet. */
const namespaces = numberedNames('fleet-', task.clusters);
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
await Promise.race([measure(fleet, task), renewNodeLeases(directApi(), nodes), kubelet.run(), clusters.run()]);
await writeFile(join(localCluster.folder, figuresFile), JSON.stringify(measurements));
// Watches and members still run.
process.exit(0);
