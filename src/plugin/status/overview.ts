// The status of several clusters: a row for each, with its problems and their remedies below it. Pure.
import { indented, formatTable } from '../../values/table.ts';
import { parseTimeMs } from '../../values/time.ts';
import { freshnessOf } from '../freshness.ts';
import { noColour, type Terminal } from '../paint.ts';
import type { ClusterInContext } from '../read-clusters.ts';
import { formatAge, textWidthOf, wrapText } from '../text.ts';
import { headlineOf } from './headline.ts';
import { statusSummaryOf, type StatusSummary } from './summary.ts';

export function overviewScreen(clusters: readonly ClusterInContext[], terminal: Terminal = {}): string {
  const { paint = noColour } = terminal;
  const entries = clusters.map((each) => ({ ...each, summary: statusSummaryOf(each) }));
  const [heading = '', ...rows] = formatTable([columns, ...entries.map(({ summary, now }) => rowOf(summary, now))]);
  const lines = entries.flatMap((entry, index) => {
    const { colour } = headlineOf(entry.cluster.status, freshnessOf(entry.cluster, entry));
    const row = rows[index] ?? '';
    const problems = problemsOf(entry.summary).flatMap((text) => wrapText(text, textWidthOf(terminal) - 4));
    return [colour === 'green' ? row : paint(colour, row), ...indented(problems, 4)];
  });
  return `${[paint('bold', heading), ...lines].join('\n')}\n`;
}

const columns = ['CLUSTER', 'STATE', 'PHASE', 'READY', 'CAN LOSE', 'VERSION', 'DB', 'BACKUP', 'OBSERVED', 'AGE'];

function rowOf(summary: StatusSummary, now: number): readonly string[] {
  const ageOf = (time: string | undefined) => time && formatAge(now - parseTimeMs(time));
  const { namespace, name, state, phase, membersReady, failuresTolerated, version, dbSize } = summary;
  const figures = [phase, membersReady, failuresTolerated, version, dbSize].map((each) => String(each ?? '-'));
  return [
    `${namespace}/${name}`,
    state,
    ...figures,
    ageOf(summary.lastBackupTime) ?? 'none',
    ageOf(summary.lastObservedTime) ?? 'unknown',
    ageOf(summary.creationTime) ?? '-',
  ];
}

function problemsOf({ cause, plan, actions, backupProblem }: StatusSummary): readonly string[] {
  const remedies = actions.map(({ problem, action }) => (problem === undefined ? action : `${problem} ${action}`));
  const isExplained = actions.some(({ problem }) => problem === cause || problem === plan?.message);
  return [isExplained ? undefined : cause, ...remedies, backupProblem]
    .filter((text) => text !== undefined)
    .map((text) => text.replace(/^(no|the) /, (word) => word.charAt(0).toUpperCase() + word.slice(1)));
}
