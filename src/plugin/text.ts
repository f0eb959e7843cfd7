// Texts for a terminal. Pure.
import { printable } from '../values/printable.ts';
import type { Terminal } from './paint.ts';

/** The most characters in a line of text. Longer lines are hard to read, also in a wide terminal. */
const maxLineWidth = 96;

export const textWidthOf = ({ width = 0 }: Terminal): number =>
  width === 0 ? maxLineWidth : Math.min(width, maxLineWidth);

/** The units of `formatAge` with their length in seconds, the largest first. */
const ageUnits = [
  [86_400, 'd'],
  [3_600, 'h'],
  [60, 'm'],
  [1, 's'],
] as const;

/** Formats a duration in one unit, rounded down, as kubectl prints an age: `8d`, `12s`. */
export function formatAge(ms: number): string {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const [size, unit] = ageUnits.find(([size]) => seconds >= size) ?? [1, 's'];
  return `${String(Math.floor(seconds / size))}${unit}`;
}

/**
 * Wraps text to `width` characters. A command between backticks stays on one line, so that it can be copied. Control
 * characters are escaped.
 */
export function wrapText(text: string, width: number): readonly string[] {
  const lines: string[] = [];
  for (const word of (text.match(/(?:`[^`]*`|\S)+/g) ?? []).map(printable)) {
    const last = lines.at(-1);
    if (last === undefined || last.length + 1 + word.length > width) lines.push(word);
    else lines[lines.length - 1] = `${last} ${word}`;
  }
  return lines;
}
