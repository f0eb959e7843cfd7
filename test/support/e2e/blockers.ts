// Finds what no wait can end: a Pod that cannot start, and an object that is `Stalled`. A scenario fails after a minute
// with such a blocker, unless its field `causes` declares it.
import { setTimeout as sleep } from 'node:timers/promises';
import { ticketName } from '../../../src/controllers/cluster/desired/names.ts';
import { overdueReason } from '../../../src/crd/health.ts';
import type { Condition } from '../../../src/crd/schema/status.ts';
import type { Kind, KubeObject, Pod } from '../../../src/kube/objects.ts';
import { slowStartVolume } from '../../../tools/cluster/cloud/slow-starts.ts';
import type { Stored } from './api.ts';
import { Blocked } from './failures.ts';
import {
  configMapKind,
  etcdClusters,
  etcdOperations,
  etcdSnapshots,
  etcdSnapshotSchedules,
  etcdUsers,
  podKind,
  secretKind,
} from './kinds.ts';
import { allowsStall, type ExpectedDisruptions, type ScenarioRun } from './scenario.ts';

const maxBlockedMs = 60_000;
const pollIntervalMs = 5_000;

/** An object of one of the operator's kinds. */
type OurObject = KubeObject & {
  readonly status?: { readonly conditions?: readonly Condition[]; readonly result?: string } | undefined;
};

export interface NamespaceContent {
  readonly ours: readonly Stored<OurObject>[];
  readonly pods: readonly Stored<Pod>[];
  /** Each as `Secret NAME` or `ConfigMap NAME`. */
  readonly mountable: ReadonlySet<string>;
}

export interface Blocker {
  /** Stays the same for as long as the same cause blocks the same object. */
  readonly key: string;
  readonly description: string;
}

/** Polls the namespace until the signal aborts. Throws `Blocked` when a blocker has lasted for a minute. */
export async function failIfBlocked(run: ScenarioRun, causes: ExpectedDisruptions, signal: AbortSignal): Promise<void> {
  const timer = new BlockerTimer();
  while (await sleep(pollIntervalMs, true, { signal }).catch(() => false)) {
    // Scenarios stop the API server. Nothing is known to last meanwhile, so each minute begins again.
    const content = await readNamespace(run).catch(() => undefined);
    const lasting = timer.lasting(content === undefined ? [] : unexpectedBlockers(content, causes), performance.now());
    if (lasting.length > 0)
      throw new Blocked(`for ${maxBlockedMs / 1000} s, ${lasting.map(({ description }) => description).join('; ')}`);
  }
}

async function readNamespace({ api, namespace }: ScenarioRun): Promise<NamespaceContent> {
  const kinds: readonly Kind<OurObject>[] = [
    etcdClusters,
    etcdOperations,
    etcdSnapshots,
    etcdSnapshotSchedules,
    etcdUsers,
  ];
  const namesOf = async (kind: Kind<KubeObject>) =>
    (await api.list(kind, { namespace })).map(({ metadata }) => `${kind.kind} ${metadata.name}`);
  const ours = await Promise.all(kinds.map((kind) => api.list(kind, { namespace })));
  const pods = await api.list(podKind, { namespace });
  const mountable = pods.some(isPending) ? await Promise.all([secretKind, configMapKind].map(namesOf)) : [];
  return { ours: ours.flat(), pods, mountable: new Set(mountable.flat()) };
}

/** Remembers since when each blocker has been seen without a break. */
export class BlockerTimer {
  #since = new Map<string, number>();

  /** Takes the blockers of one poll, and returns those that have lasted for a minute. */
  lasting(blockers: readonly Blocker[], nowMs: number): readonly Blocker[] {
    const since = new Map(blockers.map(({ key }) => [key, this.#since.get(key) ?? nowMs]));
    this.#since = since;
    return blockers.filter(({ key }) => nowMs - (since.get(key) ?? nowMs) >= maxBlockedMs);
  }
}

export function unexpectedBlockers(
  { ours, pods, mountable }: NamespaceContent,
  causes: ExpectedDisruptions,
): readonly Blocker[] {
  const stalled = ours.flatMap((object) => {
    const { name, uid, generation } = object.metadata;
    const stall = stallOf(object);
    if (stall === undefined || allowsStall(causes, stall.reason)) return [];
    const description = `${object.kind} ${name} is Stalled with ${stall.reason}: ${stall.message}`;
    return { key: `${uid} ${generation} ${stall.reason}`, description };
  });
  const unstartable = (causes.unstartablePods ? [] : pods).flatMap((pod) => {
    const { name, uid, deletionTimestamp } = pod.metadata;
    const problem = containerProblemOf(pod) ?? missingVolumeSourceOf(pod, mountable);
    if (problem === undefined || deletionTimestamp !== undefined) return [];
    return { key: uid, description: `Pod ${name} cannot start: ${problem}` };
  });
  return [...stalled, ...unstartable];
}

/**
 * The condition `Stalled` of the current generation. An object with a result has ended, and the scenario judges that.
 * An overdue wait can still end by itself.
 */
function stallOf({ metadata, status }: OurObject): Condition | undefined {
  const stalled = status?.conditions?.find((each) => each.type === 'Stalled' && each.status === 'True');
  const isCurrent = stalled?.observedGeneration === metadata?.generation && status?.result === undefined;
  return isCurrent && stalled?.reason !== overdueReason ? stalled : undefined;
}

/** Not `CrashLoopBackOff`: members restart until their peers or their data are back. */
const fatalWaitingReasons = [
  'CreateContainerConfigError',
  'CreateContainerError',
  'ErrImageNeverPull',
  'ErrImagePull',
  'ImagePullBackOff',
  'InvalidImageName',
];

/** A member that waits for its ticket has no problem: the operator creates that when the member may start. */
function containerProblemOf({ metadata, status }: Stored<Pod>): string | undefined {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])]
    .map(({ state }) => ({ reason: '', message: '', ...state?.waiting }))
    .filter(
      ({ reason, message }) => fatalWaitingReasons.includes(reason) && !message.includes(ticketName(metadata.name)),
    )
    .map(({ reason, message }) => `${reason}: ${message}`)
    .at(0);
}

const isPending = ({ status }: Pod): boolean => status?.phase === 'Pending';

/** The status of a Pod only says `ContainerCreating` while the source of a volume is missing. */
function missingVolumeSourceOf(pod: Pod, mountable: ReadonlySet<string>): string | undefined {
  if (!isPending(pod)) return undefined;
  const missing = (pod.spec?.volumes ?? [])
    .filter(({ name }) => name !== slowStartVolume)
    .flatMap(({ secret, configMap, projected }) => [
      { secret: secret && { ...secret, name: secret.secretName }, configMap },
      ...(projected?.sources ?? []),
    ])
    .flatMap(({ secret, configMap }) => [
      ...(secret === undefined || secret.optional === true ? [] : [`Secret ${secret.name}`]),
      ...(configMap === undefined || configMap.optional === true ? [] : [`ConfigMap ${configMap.name}`]),
    ])
    .find((source) => !mountable.has(source));
  return missing && `${missing} does not exist`;
}
