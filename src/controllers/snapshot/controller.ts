// The controller of EtcdSnapshots. It starts the agents that store, verify and delete the data.
import { settingsAt } from '../../crd/helpers/agent-settings.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { etcdSnapshots } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import type { Told } from '../../kube/events.ts';
import { pods } from '../../kube/objects.ts';
import type { Change } from '../../kube/watcher.ts';
import { keyOf, type Controller, type ControllerOptions } from '../runtime/loop.ts';
import { startController, type SmallController } from '../runtime/passes.ts';
import { actOnSnapshot } from './act.ts';
import { keepsSettingsLater } from './assess/state.ts';
import { agentAppName } from './desired/agent-pod.ts';
import { observeSnapshot, type SnapshotSources } from './observe.ts';
import type { ObservedSnapshot } from './observed.ts';
import { paced, planSnapshot, rests } from './plan.ts';
import type { SnapshotPlan } from './progress.ts';
import { reportSnapshot } from './report.ts';
import { notCreated } from './rules/attempt.ts';

export const snapshotController: SmallController<'snapshot', ObservedSnapshot, SnapshotPlan, SnapshotSources> = {
  subject: 'snapshot',
  kind: etcdSnapshots,
  related: [{ kind: pods, labels: { [labels.name]: agentAppName }, nameLabel: labels.snapshot }],
  paced,
  observe: observeSnapshot,
  plan: planSnapshot,
  report: reportSnapshot,
  event: snapshotEvent,
  act: actOnSnapshot,
  // Without its Pod, this attempt has failed. The pauses between attempts are the back-off.
  afterRefusal: (o, { steps }, { message }) =>
    steps.some(({ kind }) => kind === 'CreateAgent') ? { plan: notCreated(o, message), fails: false } : undefined,
  nextPassMs: (_, { againMs }) => againMs,
};

export type SnapshotOptions = ControllerOptions & Pick<SnapshotSources, 'agents'>;

export function startSnapshots(options: SnapshotOptions): Controller {
  const sources = { kube: options.kube, agents: options.agents, now: () => Date.now() };
  /** The snapshots of a cluster share their kept settings. So when a watch begins, one reconcile serves them all. */
  const kept = new Set<string>();
  const restsMs = (snapshot: EtcdSnapshot, change: Change): number => {
    if (!rests(snapshot)) return 0;
    const key = keyOf({ metadata: settingsAt(snapshot) });
    if (change === 'DELETED') kept.delete(key);
    if (!keepsSettingsLater(snapshot) || change === 'DELETED' || (change === 'ADDED' && kept.has(key))) return Infinity;
    kept.add(key);
    return 0;
  };
  return startController(options, { ...snapshotController, restsMs }, sources);
}

function snapshotEvent({ progress, data }: SnapshotPlan): Told | undefined {
  const news = progress ?? data;
  if (news === undefined) return undefined;
  const { kind, reason, message } = news;
  return { type: kind === 'stalled' || kind === 'failed' ? 'Warning' : 'Normal', reason, message };
}
