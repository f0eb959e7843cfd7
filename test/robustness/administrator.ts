// The person on call: runs the command that a stalled status names, and knows nothing else.
import { setInterval } from 'node:timers/promises';
import type { PlanStatus } from '../../src/crd/schema/status.ts';
import { etcdClusters } from '../support/e2e/kinds.ts';
import { run } from '../support/move-in/steps.ts';
import { faultNames } from './schedule.ts';
import type { Subject } from './subject.ts';

const reactionMs = 5000;
const repeatAfterMs = 60_000;

/** The first command in the text that changes something. */
export const commandIn = (action: string): string | undefined =>
  /`((?:echo '[^`]*' \| )?kubectl (?:-n \S+ )?(?:create|delete|patch|annotate|label) [^`]*)`/.exec(action)?.[1];

/** Acts on a command that it has seen twice. It waits out faults: members that still run must not be given up. */
export async function followAdvice(subject: Subject, signal: AbortSignal): Promise<void> {
  const lastRuns = new Map<string, number>();
  let before: readonly string[] = [];
  for await (const _ of setInterval(reactionMs)) {
    if (signal.aborted) return;
    const commands = await advisedCommands(subject);
    const isDue = (command: string) =>
      before.includes(command) && Date.now() - (lastRuns.get(command) ?? 0) > repeatAfterMs;
    for (const command of commands.filter(isDue)) {
      lastRuns.set(command, Date.now());
      subject.logProgress(`ran ${command}: ${(await run(subject, 'bash', ['-c', command]).catch(String)).trim()}`);
    }
    before = commands;
  }
}

/**
 * The command of a stalled plan, unless it would hide a fault. Each cluster of a run has a backup, so none needs to be
 * deleted. And each restore asks for data that was offered, so it must succeed unless its snapshot was deleted.
 * Faults end, so a retry must help before the last resort, which gives up data.
 */
export function commandToFollow({ kind, reason, action = '' }: Partial<PlanStatus> = {}): string | undefined {
  const command = kind === 'Stalled' ? commandIn(action.replace(/Only if nothing helps.*/s, '')) : undefined;
  if (command === undefined || command.includes(' delete etcdclusters')) return undefined;
  return action.includes(`To change the restore, run \`${command}\``) && reason !== 'SnapshotNotFound'
    ? undefined
    : command;
}

/**
 * The edit that the status asks for after a downgrade by two minors. Without it, the invalid spec would hold up the
 * rest of the schedule.
 */
export function versionCorrection(
  namespace: string,
  name: string,
  { action = '' }: Partial<PlanStatus> = {},
): string | undefined {
  const version = /Choose (\d+\.\d+\.\d+) first/.exec(action)?.[1];
  return (
    version &&
    `kubectl -n ${namespace} patch etcdclusters ${name} --type=merge -p '${JSON.stringify({ spec: { version } })}'`
  );
}

async function advisedCommands({ api, namespace, running }: Subject): Promise<readonly string[]> {
  if ([...running].some((step) => faultNames.some((name) => name === step.do))) return [];
  // The API server can stop during the call.
  const clusters = await api.list(etcdClusters, { namespace }).catch(() => []);
  // The source of a migration is paused. It stays, because its Secrets are still in use.
  return clusters
    .filter(({ spec }) => !spec.paused)
    .flatMap(
      ({ metadata, status }) =>
        commandToFollow(status?.plan) ?? versionCorrection(namespace, metadata.name, status?.plan) ?? [],
    );
}
