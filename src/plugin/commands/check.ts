// Starts a CheckPerformance, shows it while it runs, and ends with its result.
import type { CheckStatus, Fault } from '../../crd/schema/check.ts';
import { printableLines } from '../../values/printable.ts';
import { formatTable } from '../../values/table.ts';
import { namedOrOnlyCluster, printIfPaused, type Invocation, type Command } from '../command.ts';
import { CliError } from '../kubectl.ts';
import { isDryRun, show } from '../output.ts';
import { timeoutOption } from '../wait.ts';
import { resultOutputOption, runOperation } from './follow.ts';
import { printOperation } from './tasks.ts';

export const checkCommand: Command = {
  kind: 'creates',
  group: 'Maintain',
  usage: '[NAME]',
  does: 'Writes to a cluster for a minute, and says how fast it is',
  examples: [{ does: 'Measure what clients notice when the leader is evicted', line: 'check shop --stop-leader' }],
  argCount: [0, 1],
  options: {
    'writes-per-second': { type: 'string', does: 'from 1 to 1000. Default: 150' },
    duration: { type: 'string', does: 'from 10s to 10m. Default: 1m' },
    'stop-leader': { type: 'boolean', does: 'meanwhile, evict the leader as a drain does' },
    'kill-leader': { type: 'boolean', does: 'meanwhile, kill the leader as when its node dies' },
    'ignore-window': { type: 'boolean', does: 'end the leader also outside of the maintenance windows' },
    ...resultOutputOption,
    ...timeoutOption,
  },
  async run(call) {
    const asked = { check: parseCheckOptions(call), ignoreWindow: call.options['ignore-window'] === true };
    const cluster = await namedOrOnlyCluster(call);
    const task = { type: 'CheckPerformance', ...asked, ttlAfterFinished: '7d' } as const;
    const generateName = 'check-';
    if (isDryRun(call)) return printOperation(call, cluster, generateName, task);
    printIfPaused(call, cluster);
    const result = await runOperation(call, cluster, task, {
      generateName,
      workName: 'The test',
      resultOf: (status) => (status.check?.verdict === undefined ? undefined : status.check),
    });
    show(call, result, () => checkScreen(result));
    return result.verdict === 'Good' ? 0 : 1;
  },
};

/**
 * Builds a performance test's settings (write rate, duration, injected faults) from the options of
 * `kubectl etcdc check`. Kubernetes validates the ranges.
 */
function parseCheckOptions({ options }: Invocation) {
  const { 'writes-per-second': rate = '150', duration = '1m' } = options;
  if (!/^\d{1,9}$/.test(String(rate))) throw new CliError('--writes-per-second must be a whole number from 1 to 1000.');
  const faults: Fault[] = [
    ...(options['stop-leader'] === true ? (['StopLeader'] as const) : []),
    ...(options['kill-leader'] === true ? (['KillLeader'] as const) : []),
  ];
  return { writesPerSecond: Number(rate), duration: String(duration), ...(faults.length === 0 ? {} : { faults }) };
}

export function checkScreen({
  verdict = 'Unclear',
  summary = '',
  advice,
  members = [],
  ...numbers
}: CheckStatus): string {
  const { acknowledged, unanswered = 0, p50 = '', faults = [] } = numbers;
  const writes = `${String(acknowledged)} writes acknowledged, half of them within ${p50}. ${String(unanswered)} without an answer.`;
  const disks = members.map(({ name, fsyncP99 = '?', commitP99 = '?' }) => [name, fsyncP99, commitP99]);
  const lines = [
    '',
    `${verdict}: ${summary}`,
    ...(advice === undefined ? [] : [advice]),
    ...(acknowledged === undefined ? [] : ['', writes]),
    ...faults.map(({ type, member }) => `${type} ended ${member}.`),
    ...(disks.length === 0 ? [] : ['', ...formatTable([['MEMBER', 'FSYNC P99', 'COMMIT P99'], ...disks])]),
  ];
  return printableLines(lines);
}
