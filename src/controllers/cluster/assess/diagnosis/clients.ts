// Whether the client Service sends clients to a member, and what holds it back. Pure.
// This is what Kubernetes does now. The rule `roles` decides what the operator's readiness gate should be.
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import type { SidecarFacts } from '../../observed/sidecars.ts';
import { unreadySidecarOf } from '../sidecars.ts';

export type Clients =
  /** The Pod is Ready, and stays so. */
  | { readonly state: 'routed' }
  /** The Pod is still Ready, so proxies can still send clients. */
  | { readonly state: 'draining'; readonly by: 'deletion' | 'gate' }
  /**
   * `gate`: the operator's own readiness gate. `containers`: the probes of etcd.
   * `unknown`: the kubelet is late, or its node is down.
   */
  | { readonly state: 'heldBack'; readonly by: 'noPod' | 'deletion' | 'gate' | 'containers' | 'unknown' }
  | { readonly state: 'heldBack'; readonly by: 'foreignGate'; readonly name: string }
  /** Any container beside etcd, also an injected one. */
  | ({ readonly state: 'heldBack'; readonly by: 'sidecar' } & SidecarFacts);

export function clientsOf(o: Observed, m: ObservedMember): Clients {
  const { pod } = m;
  if (pod === undefined) return { state: 'heldBack', by: 'noPod' };
  if (pod.deleting || !pod.inQuorum) {
    const by = pod.deleting ? 'deletion' : 'gate';
    return pod.ready ? { state: 'draining', by } : { state: 'heldBack', by };
  }
  if (pod.ready) return { state: 'routed' };
  const sidecar = unreadySidecarOf(o, m);
  if (sidecar !== undefined) return { state: 'heldBack', by: 'sidecar', ...sidecar };
  if (!pod.containersReady) return { state: 'heldBack', by: 'containers' };
  const name = pod.closedForeignGate;
  return name === undefined ? { state: 'heldBack', by: 'unknown' } : { state: 'heldBack', by: 'foreignGate', name };
}
