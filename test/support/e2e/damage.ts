// Corrupts data for real: changes a value in the database file of a member, which no checksum of etcd detects.
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { checkMembers } from './check.ts';
import { getCluster, waitUntilSettled } from './etcdcluster.ts';
import { compact, leaderOf, put, statusOf, valueOf } from './etcd.ts';
import { assertInvariant } from './failures.ts';
import { isReady, memberPods, namesOf, type MemberPod } from './members.ts';
import type { ScenarioRun } from './scenario.ts';
import { expectThroughout, until } from './wait.ts';
import { volumeFolderOf } from './volumes.ts';

/** The etcd key whose value the corruption tests change on disk. */
export const testKey = 'a-key-that-nobody-else-writes';
/** The value that the corruption tests write to etcd before they change it on disk. */
export const originalValue = 'a value that was written';

/**
 * The value that overwrites the test value on disk, with the same length. Different numbers give members different
 * data.
 */
const corruptedValue = (number: number): string => `a value that was harmed${String(number)}`;

/** Writes the key and value through this member that a corruption test later changes on disk. */
export const putValue = (run: ScenarioRun, member: string): Promise<void> => put(run, member, testKey, originalValue);

/**
 * Overwrites the test value in a member's database file. Does so in place, so that also a process that has mapped the
 * file reads the new value. For that, the value has to be in a page that etcd does not write again: write something
 * else after it.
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

/**
 * The interval at which a corruption test compacts etcd. etcd itself compacts every five minutes, and keeps ten hashes.
 * The operator asks once a minute.
 */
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

/** Asserts that every member returns the uncorrupted value of the test key. */
export async function expectOriginalValue(run: ScenarioRun): Promise<void> {
  for (const { metadata } of await memberPods(run, 'etcd')) {
    const found = await valueOf(run, metadata.name, testKey);
    assertInvariant(found === originalValue, `${metadata.name} has the value "${found}"`);
  }
}

/** Whether the status has this member as a voter. */
export const isMember = async (run: ScenarioRun, { metadata: { name } }: MemberPod): Promise<boolean> =>
  (await getCluster(run, 'etcd')).status?.members?.some((one) => one.name === name && one.role === 'voter') === true;

/** Asserts that a damaged member is replaced, and that its PVC stays, as do those of the `earlier` victims. */
export async function expectReplaced(
  run: ScenarioRun,
  victim: MemberPod,
  earlier: readonly MemberPod[] = [],
): Promise<void> {
  const { name } = victim.metadata;
  const kept = namesOf([...earlier, victim]).sort();
  await until(`${name} to leave`, async () => ((await isMember(run, victim)) ? { seen: 'a member' } : { is: true }));
  const { status } = await waitUntilSettled(run, 'etcd');
  assertInvariant(
    status?.integrity?.keptPVCs?.join() === kept.join(),
    `the status names ${JSON.stringify(status?.integrity)}`,
  );
  const now = await checkMembers(run, 'etcd', { size: 3, kept });
  assertInvariant(!now.includes(name), `${name} is a member again`);
  await expectOriginalValue(run);
}

/** Asserts that no new Pod of a damaged member is Ready while the work runs. */
export const expectNeverReady = <T>(run: ScenarioRun, victim: MemberPod, work: Promise<T>): Promise<T> =>
  expectThroughout('no client reaches the damaged member', work, async () => {
    const { name, uid } = victim.metadata;
    const next = (await memberPods(run, 'etcd')).find(({ metadata }) => metadata.name === name && metadata.uid !== uid);
    return next !== undefined && isReady(next) ? { seen: `${name} is Ready` } : { is: true };
  });
