// What the operator did about a degraded member, as Pods, Events and etcd's metrics show it. Never reads its status.
import { inQuorumGate } from '../../../src/crd/labels.ts';
import { kubeEventKind } from '../../../src/kube/objects.ts';
import { metricSamples, metricValue } from '../../../src/values/prometheus.ts';
import { assertInvariant } from '../e2e/failures.ts';
import { watchEachObject } from '../e2e/identities.ts';
import { podKind } from '../e2e/kinds.ts';
import { namesOf, type MemberPod } from '../e2e/members.ts';
import type { ScenarioRun } from '../e2e/scenario.ts';
import type { Observation } from '../e2e/wait.ts';

export interface PodChange {
  readonly member: string;
  /** `closed` and `opened`: its readiness gate. `restarted`: its container. */
  readonly kind: 'closed' | 'opened' | 'restarted' | 'deleted' | 'recreated';
}

const isGateOpen = ({ status }: MemberPod): boolean =>
  status?.conditions?.find(({ type }) => type === inQuorumGate)?.status === 'True';

const restartsOf = ({ status }: MemberPod): number => status?.containerStatuses?.[0]?.restartCount ?? 0;

function changesBetween(before: MemberPod, after: MemberPod): PodChange['kind'][] {
  const kinds: PodChange['kind'][] = [];
  if (before.metadata.uid !== after.metadata.uid) kinds.push('recreated');
  if (isGateOpen(before) !== isGateOpen(after)) kinds.push(isGateOpen(after) ? 'opened' : 'closed');
  if (restartsOf(after) > restartsOf(before)) kinds.push('restarted');
  if (!before.metadata.deletionTimestamp && after.metadata.deletionTimestamp) kinds.push('deleted');
  return kinds;
}

/** Returns a list that grows with each change to the Pods of these members, until the scenario ends. */
export function watchPodChanges(run: ScenarioRun, members: readonly MemberPod[]): readonly PodChange[] {
  const startedAt = Date.now();
  const changes: PodChange[] = [];
  const last = new Map(members.map((pod) => [pod.metadata.name, pod]));
  const ended = new AbortController();
  const watching = watchEachObject(run, podKind, ended.signal, (pod) => {
    const member = pod.metadata.name;
    const before = last.get(member);
    if (before === undefined) return;
    last.set(member, pod);
    for (const kind of changesBetween(before, pod)) {
      changes.push({ member, kind });
      run.logProgress(`${member}: ${kind} after ${((Date.now() - startedAt) / 1000).toFixed(0)} s`);
    }
  });
  run.atEnd(() => {
    ended.abort();
    return watching;
  });
  return changes;
}

const metricsOf = ({ api, namespace }: ScenarioRun, { metadata: { name } }: MemberPod): Promise<string> =>
  api.raw('GET', `/api/v1/namespaces/${namespace}/pods/${name}:2381/proxy/metrics`, { deadlineMs: 30_000 });

/** The one of these members that says that it leads. Leave out a stalled one: it says so after it was voted out. */
export async function leaderAmong(run: ScenarioRun, pods: readonly MemberPod[]): Promise<Observation<MemberPod>> {
  for (const pod of pods) if (metricValue(await metricsOf(run, pod), 'etcd_server_is_leader') === 1) return { is: pod };
  return { seen: `none of ${namesOf(pods).join(', ')} leads` };
}

/** How often these members were asked to transfer the leadership. Elections that etcd holds by itself do not count. */
export async function countLeaderMoves(run: ScenarioRun, pods: readonly MemberPod[]): Promise<number> {
  const pages = await Promise.all(pods.map((pod) => metricsOf(run, pod)));
  const calls = metricSamples(pages.join('\n'), 'grpc_server_started_total');
  assertInvariant(calls.length > 0, 'etcd does not count its calls');
  return calls.reduce((sum, { labels, value }) => sum + (labels['grpc_method'] === 'MoveLeader' ? value : 0), 0);
}

/** The time of the first Warning `MemberDegraded` that names this member and its node. */
export async function findVerdict(run: ScenarioRun, { metadata, spec }: MemberPod): Promise<Observation<number>> {
  const warnings = (await run.api.list(kubeEventKind, { namespace: run.namespace })).filter(
    ({ type, regarding }) => type === 'Warning' && regarding?.kind === 'EtcdCluster',
  );
  const verdict = warnings.find(
    ({ reason, note = '' }) =>
      reason === 'MemberDegraded' && note.includes(metadata.name) && note.includes(String(spec?.nodeName)),
  );
  if (verdict === undefined) return { seen: JSON.stringify(warnings.map(({ reason, note }) => `${reason}: ${note}`)) };
  run.logProgress(`reported: ${verdict.note}`);
  return { is: Date.parse(verdict.eventTime) };
}
