// The nodes of a fleet: objects that stay Ready, on which nothing else is put.
import { setInterval as every } from 'node:timers/promises';
import type { Lease, Node } from '../../../src/kube/objects.ts';
import { pathOf, type Api } from '../../../test/support/e2e/api.ts';
import { leaseKind, nodeKind } from '../../../test/support/e2e/kinds.ts';

/** How often the Leases of the simulated nodes are renewed. */
const renewMs = 5_000;

/** Creates the simulated Kubernetes nodes of the fleet benchmark. */
export async function makeNodes(api: Api, nodeNames: readonly string[]): Promise<void> {
  await Promise.all(nodeNames.map((name) => makeNode(api, name)));
}

/** Renews the nodes' Leases as kubelets do, or Kubernetes would take the nodes for lost. */
export async function renewNodeLeases(api: Api, nodeNames: readonly string[]): Promise<void> {
  for await (const _ of every(renewMs)) {
    await Promise.all(nodeNames.map((name) => renewNodeLease(api, name)));
  }
}

/** Creates a simulated Kubernetes node that is Ready, with its Lease, and a taint that keeps other Pods off. */
async function makeNode(api: Api, name: string): Promise<void> {
  const labels = { 'kubernetes.io/hostname': name, 'topology.kubernetes.io/zone': name };
  const taints = [{ key: 'etcdoperator.dev/fleet', effect: 'NoSchedule' }];
  const node: Node = { metadata: { name, labels }, spec: { taints } };
  await renewNodeLease(api, name);
  const { resourceVersion: _, ...metadata } = (await api.create(nodeKind, node)).metadata;
  const conditions = [{ type: 'Ready', status: 'True', reason: 'KubeletReady', message: 'it is not real' }];
  // Without its version: controllers write to a new node as well.
  const body = { ...node, apiVersion: nodeKind.apiVersion, kind: nodeKind.kind, metadata, status: { conditions } };
  await api.raw('PUT', `${pathOf(nodeKind, { name })}/status`, { body });
}

/** Creates or renews the heartbeat Lease of a simulated node. */
async function renewNodeLease(api: Api, name: string): Promise<void> {
  const renewTime = new Date().toISOString().replace('Z', '000Z');
  const lease: Lease = {
    metadata: { name, namespace: 'kube-node-lease' },
    spec: { holderIdentity: name, leaseDurationSeconds: 40, renewTime },
  };
  await api.apply(leaseKind, lease);
}
