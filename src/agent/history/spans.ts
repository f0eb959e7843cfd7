// Set operations on spans of time. A span includes both of its ends, which are whole milliseconds. Pure.
import type { Span } from './names.ts';

export const contains = ({ from, until }: Span, time: number): boolean => from <= time && time <= until;

export const overlap = (a: Span, b: Span): boolean => Math.max(a.from, b.from) <= Math.min(a.until, b.until);

/** Moves both ends outwards. With -1, the result is the span without its ends. */
export const widen = ({ from, until }: Span, ms: number): Span => ({ from: from - ms, until: until + ms });

/** Sorted, and without empty spans. Merges spans that are at most `maxDistanceMs` apart. */
export function union(spans: readonly Span[], maxDistanceMs = 1): readonly Span[] {
  const merged: Span[] = [];
  for (const span of spans.filter(({ from, until }) => from <= until).sort((a, b) => a.from - b.from)) {
    const last = merged.at(-1);
    if (last === undefined || span.from - last.until > maxDistanceMs) merged.push(span);
    else merged[merged.length - 1] = { from: last.from, until: Math.max(last.until, span.until) };
  }
  return merged;
}

export const intersection = (first: readonly Span[], second: readonly Span[]): readonly Span[] =>
  first.flatMap((a) =>
    second
      .filter((b) => overlap(a, b))
      .map((b) => ({ from: Math.max(a.from, b.from), until: Math.min(a.until, b.until) })),
  );

/** What lies between sorted spans. */
export const gapsIn = (spans: readonly Span[]): readonly Span[] =>
  spans.slice(1).map(({ from }, at) => ({ from: (spans[at]?.until ?? from) + 1, until: from - 1 }));

export function difference(spans: readonly Span[], removed: readonly Span[]): readonly Span[] {
  const ends = [-Infinity, Infinity].map((time) => ({ from: time, until: time }));
  return intersection(spans, gapsIn(union([...ends, ...removed])));
}
