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

/** Those of `sorted` that overlap the span. `sorted`: as `union` returns it. A history can have 10,000 spans, so this is a binary search. */
export function overlapping(sorted: readonly Span[], span: Span): readonly Span[] {
  const firstWhere = (isSo: (each: Span) => boolean): number => {
    let low = 0;
    let high = sorted.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (isSo(sorted[middle] ?? span)) high = middle;
      else low = middle + 1;
    }
    return low;
  };
  const found = sorted.slice(
    firstWhere(({ until }) => until >= span.from),
    firstWhere(({ from }) => from > span.until),
  );
  return found.filter((each) => overlap(each, span));
}

/** The parts of `spans` that lie in `within`. Each keeps its other fields. */
export function intersection<T extends Span>(spans: readonly T[], within: readonly Span[]): readonly T[] {
  const sorted = union(within);
  return spans.flatMap((span) =>
    overlapping(sorted, span).map(({ from, until }) => ({
      ...span,
      from: Math.max(span.from, from),
      until: Math.min(span.until, until),
    })),
  );
}

/** What lies between sorted spans. */
export const gapsIn = (spans: readonly Span[]): readonly Span[] =>
  spans.slice(1).map(({ from }, at) => ({ from: (spans[at]?.until ?? from) + 1, until: from - 1 }));

export function difference(spans: readonly Span[], removed: readonly Span[]): readonly Span[] {
  const ends = [-Infinity, Infinity].map((time) => ({ from: time, until: time }));
  return intersection(spans, gapsIn(union([...ends, ...removed])));
}
