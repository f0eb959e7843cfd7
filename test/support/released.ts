// Test data that releases wrote. It never changes: if a test with it fails, users of that release would fail too.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { zstdDecompressSync } from 'node:zlib';

/** 0.5.0. Only its folder has names, commands, CRDs and recorded work. Those of older builds have what they stored. */
export const previousRelease = '15f8212a8';
/** The releases whose fixtures have `pod-hashes.jsonl`. */
export const releasesWithPodHashes = ['d08fb86c', 'e83b45fb', '63d94ddaf', previousRelease] as const;
/** The releases whose fixtures have `notes/`. */
export const releasesWithNotes = ['bc0428a2', '492795a5', ...releasesWithPodHashes] as const;
/** The releases whose fixtures have `samples.yaml`. */
export const releasesWithSamples = ['0.1.0', '63d94ddaf', previousRelease] as const;
/** The name of a release's folder in test/fixtures. */
export type Release = '0.1.0' | (typeof releasesWithNotes)[number];

/** The path of a fixture, by default of the previous release. */
export const releasedPath = (name: string, release: Release = previousRelease): string =>
  join(import.meta.dirname, '../fixtures', release, name);

/** Reads a fixture as text. Decompresses a file whose name ends with `.zst`. */
export function releasedText(name: string, release?: Release): string {
  const content = readFileSync(releasedPath(name, release));
  return String(name.endsWith('.zst') ? zstdDecompressSync(content) : content);
}

export const releasedLines = (name: string, release?: Release): readonly string[] =>
  releasedText(name, release).trim().split('\n');
