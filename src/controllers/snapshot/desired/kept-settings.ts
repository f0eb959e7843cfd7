// Snapshots outlive their cluster, and their deletion needs its settings. So a ConfigMap keeps these, and users can correct them there. Pure.
// Not on the EtcdSnapshot: its author would then choose the variables and the security context of a Pod.
import { restrictionKey, restrictionText, settingsAt } from '../../../crd/helpers/agent-settings.ts';
import type { EtcdSnapshot } from '../../../crd/schema/etcdsnapshot.ts';
import { labels } from '../../../crd/labels.ts';
import { isReservedLabelOnClaims } from '../../../crd/schema/patterns.ts';
import type { ConfigMap } from '../../../kube/objects.ts';
import { agentSpecFrom, agentSpecIn, type AgentSpec } from '../../agent-pod/spec.ts';
import { agentAppName } from './agent-pod.ts';

export const settingsKey = 'spec.json';

/** The ConfigMap that keeps the agents' settings. Without an owner, and without a label by which another tool would delete it. */
export function keptSettings(snapshot: EtcdSnapshot, spec: AgentSpec): ConfigMap {
  const { labels: given = {}, annotations = {} } = spec.inheritedMetadata ?? {};
  const kept = Object.entries(given).filter(([name]) => !isReservedLabelOnClaims(name));
  const own = { [labels.name]: agentAppName, [labels.managedBy]: 'etcd-operator' };
  const restriction = restrictionText(spec);
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { ...settingsAt(snapshot), labels: { ...Object.fromEntries(kept), ...own }, annotations },
    data: {
      [settingsKey]: `${JSON.stringify(agentSpecIn(spec), undefined, 2)}\n`,
      ...(restriction === undefined ? {} : { [restrictionKey]: restriction }),
    },
  };
}

/** The agents' settings in the ConfigMap. Undefined if somebody has written something else there. */
export const settingsIn = (kept: ConfigMap | undefined): AgentSpec | undefined =>
  agentSpecFrom(kept?.data?.[settingsKey] ?? '{}');
