// When the operator last observed each cluster of a namespace. It is an annotation of the namespace's Lease, which is
// renewed anyway: a time in each status would cost a write for each cluster. Pure.
import { isRecord } from '../../values/deep-equal.ts';
import { tryParseJSON } from '../../values/json.ts';
import type { Lease } from '../objects.ts';

/** The value is the `renewTime` of the Lease, a space, and a JSON object with the age in seconds by cluster name. */
const annotation = 'etcdoperator.dev/observed';

/** Keeps the annotation far below the limit of Kubernetes. The oldest observations stay. */
const maxClusters = 2_000;

/** By cluster name, in milliseconds. */
export type ObservationAges = ReadonlyMap<string, number>;

/** The annotations for the merge patch of a renewal. */
export function observationAnnotations(ages: ObservationAges, renewTime: string): Record<string, string | null> {
  const seconds = [...ages]
    .toSorted(([, a], [, b]) => b - a)
    .slice(0, maxClusters)
    .map(([name, ms]) => [name, Math.ceil(ms / 1000)]);
  return { [annotation]: ages.size === 0 ? null : `${renewTime} ${JSON.stringify(Object.fromEntries(seconds))}` };
}

/** The ages at the last renewal. Empty after a renewal that did not write them. */
export function observationAgesOf({ metadata, spec }: Lease): ObservationAges {
  const [time, json = ''] = metadata?.annotations?.[annotation]?.split(/ (.*)/s) ?? [];
  const seconds = time === spec?.renewTime ? tryParseJSON(json) : undefined;
  const entries = isRecord(seconds) ? Object.entries(seconds) : [];
  return new Map(entries.flatMap(([name, age]) => (isAge(age) ? [[name, age * 1000]] : [])));
}

/** Everybody with `edit` in the namespace can write the Lease, so an entry can be any value. */
const isAge = (value: unknown): value is number => typeof value === 'number' && value >= 0 && value < 2 ** 31;
