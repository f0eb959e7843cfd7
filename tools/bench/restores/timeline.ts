// What has happened to the Pods and EtcdClusters of a namespace, and when. Pure.
import type { Pod } from '../../../src/kube/objects.ts';
import type { Span } from '../../../test/support/e2e/client-impact.ts';

/** A change of an object. Its time is when a watch reported it: the times in a status have only seconds. */
export interface TimelineEntry {
  /** Milliseconds since the epoch. */
  readonly time: number;
  readonly name: string;
  readonly uid: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly event: string;
}

/**
 * The events that a Pod in this state has behind it. It has `started` when its volumes and its sandbox are set up, even
 * if etcd then waits for its ticket. A short Pod can end before the kubelet has reported the condition for that.
 */
export function podEvents({ metadata, spec, status }: Pod): readonly string[] {
  const isTrue = (wanted: string) => status?.conditions?.find(({ type }) => type === wanted)?.status === 'True';
  const ofContainers = containerEvents(status);
  return [
    'created',
    ...(spec?.nodeName === undefined ? [] : [`scheduled on ${spec.nodeName}`]),
    ...(isTrue('PodReadyToStartContainers') || ofContainers.length > 0 ? ['started'] : []),
    ...ofContainers,
    ...(isTrue('Ready') ? ['Ready'] : []),
    ...(metadata?.deletionTimestamp === undefined ? [] : ['terminating']),
  ];
}

function containerEvents({ initContainerStatuses = [], containerStatuses = [] }: Pod['status'] = {}): string[] {
  return [...initContainerStatuses, ...containerStatuses].flatMap(({ name, state }) => {
    if (state?.terminated !== undefined) return [`${name} ended`];
    return state?.running === undefined ? [] : [`${name} runs`];
  });
}

/** A line for each entry in the span and for each mark, with the milliseconds since the start of the span. */
export function formatTimeline(
  entries: readonly TimelineEntry[],
  { from, to }: Span,
  marks: Readonly<Record<string, number>> = {},
): string {
  return [
    ...entries
      .filter(({ time }) => from <= time && time <= to)
      .map(({ time, name, event }) => ({ time, text: `${name}: ${event}` })),
    ...Object.entries(marks).map(([text, time]) => ({ time, text })),
  ]
    .sort((a, b) => a.time - b.time)
    .map(({ time, text }) => `${(time - from).toFixed(0).padStart(8)}  ${text}`)
    .join('\n');
}
