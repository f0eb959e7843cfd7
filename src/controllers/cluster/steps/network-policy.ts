// Steps on the NetworkPolicy of a cluster.
import { networkPolicies, type NetworkPolicy } from '../../../kube/objects.ts';
import { clusterName } from '../assess/identity.ts';
import { wantedPolicy } from '../assess/network-policy.ts';
import { fieldNamesOn, patchOf, removedFields, withInherited, type RemovedFields } from '../desired/user-fields.ts';
import type { Observed } from '../observed/observed.ts';
import { at, withUID, type Definitions } from './definition.ts';

/** The step that creates or updates the NetworkPolicy. */
interface ApplyNetworkPolicy {
  readonly kind: 'ApplyNetworkPolicy';
  readonly policy: NetworkPolicy;
  /** Absent: the step creates the policy, and fails if the name is taken. */
  readonly update?: {
    readonly uid: string;
    readonly without: RemovedFields;
    /** The labels in the stored Pod selector. A merge patch keeps each one that it does not remove. */
    readonly selected: readonly string[];
  };
}

export type NetworkPolicyStep =
  ApplyNetworkPolicy | { readonly kind: 'DeleteNetworkPolicy'; readonly name: string; readonly uid: string };

const nameOf = ({ policy }: Pick<ApplyNetworkPolicy, 'policy'>): string => policy.metadata?.name ?? '';

export const networkPolicySteps: Definitions<NetworkPolicyStep> = {
  ApplyNetworkPolicy: {
    execute({ kube }, o, { policy, update }) {
      if (update === undefined) return kube.create(networkPolicies, policy);
      // A patch: server-side apply would keep the fields that others have added.
      const { metadata, spec } = withUID(policy, update.uid);
      const removed = Object.fromEntries(update.selected.map((name) => [name, null]));
      const podSelector = { matchLabels: { ...removed, ...spec?.podSelector?.matchLabels }, matchExpressions: null };
      const parts = { metadata, spec: { ...spec, podSelector, egress: null } };
      return kube.patch(networkPolicies, at(o, nameOf({ policy })), patchOf(parts, update.without));
    },
    words: (step) => `${step.update === undefined ? 'creates' : 'updates'} the NetworkPolicy ${nameOf(step)}`,
    target: nameOf,
  },
  DeleteNetworkPolicy: {
    execute: ({ kube }, o, { name, uid }) => kube.delete(networkPolicies, at(o, name), uid),
    words: ({ name, uid }) => `deletes the NetworkPolicy ${name} with UID ${uid}`,
    target: ({ name }) => name,
  },
};

export function applyPolicy(o: Observed): NetworkPolicyStep {
  const step = { kind: 'ApplyNetworkPolicy', policy: wantedPolicy(o) } as const;
  const live = o.networkPolicy?.live;
  if (live === undefined) return step;
  const without = removedFields(fieldNamesOn(live), withInherited(clusterName(o)));
  const selected = Object.keys(live.spec?.podSelector?.matchLabels ?? {});
  return { ...step, update: { uid: live.metadata?.uid ?? '', without, selected } };
}
