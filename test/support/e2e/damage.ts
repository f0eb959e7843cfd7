// Corrupts data for real: changes a value in the database file of a member, which no checksum of etcd detects.
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { compact, leaderOf, put, statusOf, valueOf } from './etcd.ts';
import { assertInvariant } from './failures.ts';
import { memberPods, type MemberPod } from './members.ts';
import type { ScenarioRun } from './scenario.ts';
import { until } from './wait.ts';
import { volumeFolderOf } from './volumes.ts';

const key = 'a-key-that-nobody-else-writes';
const originalValue = 'a value that was written';

/** As long as the right one. Members with another number have other data. */
const corruptedValue = (number: number): string => `a value that was harmed${String(number)}`;

export const putValue = (run: ScenarioRun, member: string): Promise<void> => put(run, member, key, originalValue);

/**
 * In place, so that also a process which has the file in its memory reads the other value from now on. For that, the value has to be in a page
 * that etcd does not write again: write something else after it.
 */
export async function corruptValue(run: ScenarioRun, pod: MemberPod, number = 1): Promise<void> {
  const path = join(await volumeFolderOf(run, pod), 'data/member/snap/db');
  await using file = await open(path, 'r+');
  const data = await file.readFile('latin1');
  let at = data.indexOf(originalValue);
  assertInvariant(at >= 0, `${path} does not have the value`);
  for (; at >= 0; at = data.indexOf(originalValue, at + 1))
    await file.write(Buffer.from(corruptedValue(number)), 0, originalValue.length, at);
  run.logProgress(`changed a value on the disk of ${pod.metadata.name}`);
}

/** etcd itself compacts every five minutes, and keeps ten hashes. The operator asks once a minute. */
const betweenCompactionsMs = 10_000;

/** Compacts repeatedly until the condition holds. The hash of a compaction is compared after the next one. */
export async function compactUntil(run: ScenarioRun, what: string, isSo: () => Promise<boolean>): Promise<void> {
  let compactedAt = 0;
  await until(what, async () => {
    if (await isSo()) return { is: true };
    if (Date.now() - compactedAt >= betweenCompactionsMs) {
      const { name } = (await leaderOf(run, 'etcd')).metadata;
      await compact(run, name, (await statusOf(run, name)).revision);
      compactedAt = Date.now();
    }
    return { seen: 'nothing yet' };
  });
}

export async function expectOriginalValue(run: ScenarioRun): Promise<void> {
  for (const { metadata } of await memberPods(run, 'etcd')) {
    const found = await valueOf(run, metadata.name, key);
    assertInvariant(found === originalValue, `${metadata.name} has the value "${found}"`);
  }
}
