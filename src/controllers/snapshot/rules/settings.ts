// Keeps the settings of the agents for the time after their cluster, until its last EtcdSnapshot is deleted. Pure.
import { labels } from '../../../crd/labels.ts';
import { isRecord, same } from '../../../values/same.ts';
import { agentSpecIn } from '../../agent-spec.ts';
import { isBeingDeleted } from '../assess/state.ts';
import { keptSettings, settingsIn } from '../desired/kept-settings.ts';
import type { ObservedSnapshot } from '../observed.ts';
import type { SnapshotPlan, SnapshotStep } from '../progress.ts';

export function withKeptSettings(o: ObservedSnapshot, plan: SnapshotPlan): SnapshotPlan {
  const { metadata } = o.keptSettings ?? {};
  const isOfOthers = metadata !== undefined && metadata.labels?.[labels.managedBy] !== 'etcd-operator';
  return isOfOthers ? plan : { ...plan, steps: [...keep(o), ...plan.steps, ...forget(o, plan)] };
}

function keep({ snapshot, cluster, keptSettings: live }: ObservedSnapshot): readonly SnapshotStep[] {
  if (cluster === undefined) return [];
  const wanted = agentSpecIn(cluster.spec);
  if (live === undefined ? isEmpty(wanted) : same(settingsIn(live), wanted)) return [];
  const uid = live?.metadata?.uid;
  return [{ kind: 'KeepSettings', kept: keptSettings(snapshot, cluster.spec), ...(uid === undefined ? {} : { uid }) }];
}

const isEmpty = (value: unknown): boolean => isRecord(value) && Object.values(value).every(isEmpty);

function forget({ snapshot, cluster, keptSettings: live }: ObservedSnapshot, plan: SnapshotPlan): SnapshotStep[] {
  const ends = isBeingDeleted(snapshot) && plan.steps.some((step) => step.kind === 'SetFinalizer' && !step.present);
  const uid = live?.metadata?.uid;
  return ends && cluster === undefined && uid !== undefined ? [{ kind: 'ForgetSettings', uid }] : [];
}
