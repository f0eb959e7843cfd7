// Snapshots outlive their cluster, and their deletion needs its settings. So a ConfigMap keeps these, and users can
// correct them there. Pure. Not on the EtcdSnapshot: its author would then choose the variables and the security
// context of a Pod.
import { restrictionKey, restrictionText, agentSettingsRefOf } from '../../../crd/helpers/agent-settings.ts';
import type { EtcdSnapshot } from '../../../crd/schema/etcdsnapshot.ts';
import { labels, snapshotAppName } from '../../../crd/labels.ts';
import { isReservedLabelOnClaims } from '../../../crd/schema/patterns.ts';
import type { ConfigMap } from '../../../kube/objects.ts';
import { parseAgentSpec, pickAgentSpec, type AgentSpec } from '../../agent-pod/spec.ts';

/** The ConfigMap key with the agents' Pod settings, which are kept for the time after the cluster's deletion. */
export const keptSettingsKey = 'spec.json';

/**
 * The ConfigMap that keeps the agents' settings. Without an owner, and without a label by which another tool would
 * delete it.
 */
export function keptSettingsConfigMap(snapshot: EtcdSnapshot, spec: AgentSpec): ConfigMap {
  const { labels: given = {}, annotations = {} } = spec.inheritedMetadata ?? {};
  const kept = Object.entries(given).filter(([name]) => !isReservedLabelOnClaims(name));
  const own = {
    [labels.name]: snapshotAppName,
    [labels.managedBy]: 'etcd-operator',
    [labels.partOf]: snapshot.spec.clusterName,
  };
  const restriction = restrictionText(spec);
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { ...agentSettingsRefOf(snapshot), labels: { ...Object.fromEntries(kept), ...own }, annotations },
    data: {
      [keptSettingsKey]: `${JSON.stringify(pickAgentSpec(spec), undefined, 2)}\n`,
      ...(restriction === undefined ? {} : { [restrictionKey]: restriction }),
    },
  };
}

/** The agents' settings in the ConfigMap. Undefined if somebody has written something else there. */
export const parseKeptSettings = (kept: ConfigMap | undefined): AgentSpec | undefined =>
  parseAgentSpec(kept?.data?.[keptSettingsKey] ?? '{}');
