// Finds the changes of Nodes that matter. Kubelets update their Nodes every few minutes, and only a few fields decide anything. So this
// remembers only those fields.
import type { Change } from '../../kube/watcher.ts';
import { nodeFacts, type NodeObject } from './observed/node.ts';

/** Calls `ring` with the name of a node that is new or deleted, or whose change matters to a Pod there. */
export function createNodeBell(ring: (node: string) => void): (node: NodeObject, change: Change) => void {
  const known = new Map<string, string>();
  return (node, change) => {
    const name = node.metadata?.name ?? '';
    const fields = change === 'DELETED' ? '' : fieldsOf(node);
    if (known.get(name) === fields) return;
    if (fields === '') known.delete(name);
    else known.set(name, fields);
    ring(name);
  };
}

function fieldsOf(node: NodeObject): string {
  const taints = (node.spec?.taints ?? []).map(({ key, value = '', effect }) => `${key}=${value}:${effect}`).sort();
  return JSON.stringify([nodeFacts(node), taints, node.metadata?.deletionTimestamp]);
}
