// The screens of an audit: each finding of one cluster, or a row for each of several. Pure.
import { vulnerabilitySources } from '../../etcd/vulnerabilities.ts';
import { printable } from '../../values/printable.ts';
import { formatShortList } from '../../values/sentence.ts';
import { formatTable, indented } from '../../values/table.ts';
import { noColour, type Terminal } from '../paint.ts';
import { textWidthOf, wrapText } from '../text.ts';
import { auditChecks, type ClusterAudit } from './audit.ts';
import { verdicts, type Verdict } from './finding.ts';

const colours = { Unsafe: 'red', Unknown: 'yellow', Weak: 'yellow', OK: 'green' } as const satisfies Record<
  Verdict,
  string
>;

const keyOf = ({ namespace, name }: ClusterAudit): string => `${namespace}/${name}`;

const findingsOf = ({ checks }: ClusterAudit) =>
  auditChecks.flatMap(({ name, heading }) => (checks[name] === undefined ? [] : [{ heading, ...checks[name] }]));

const headingWidth = 16;
const verdictWidth = 9;

export function auditScreen(audit: ClusterAudit, terminal: Terminal = {}): string {
  const { paint = noColour } = terminal;
  const indent = headingWidth + verdictWidth;
  const wrap = (text: string) => wrapText(text, textWidthOf(terminal) - indent);
  const lines = findingsOf(audit).flatMap(({ heading, verdict, value, details, fix }) => {
    const mark = paint(colours[verdict], verdict.toUpperCase().padEnd(verdictWidth));
    const texts = [...details, ...(fix === undefined ? [] : [`Fix: ${fix}`])];
    return [`${heading.padEnd(headingWidth)}${mark}${printable(value)}`, ...indented(texts.flatMap(wrap), indent)];
  });
  const title = `${paint('bold', printable(keyOf(audit)))}  ${paint(colours[audit.verdict], audit.verdict.toUpperCase())}`;
  return `${[title, '', ...lines].join('\n')}\n`;
}

/** Follows a value in the table. */
const marks = { Unsafe: ' !!', Weak: ' !', Unknown: ' ?', OK: '' } as const satisfies Record<Verdict, string>;

export function auditOverview(audits: readonly ClusterAudit[], terminal: Terminal = {}): string {
  const { paint = noColour } = terminal;
  const [heading = '', ...rows] = formatTable([
    ['CLUSTER', 'VERDICT', ...auditChecks.map((each) => each.heading)],
    ...audits.map((audit) => [
      keyOf(audit),
      audit.verdict.toUpperCase(),
      ...findingsOf(audit).map(({ verdict, value }) => (value === '?' ? value : `${value}${marks[verdict]}`)),
    ]),
  ]);
  const legend = `!! unsafe, ! weak, ? unknown. Vulnerabilities are those known on ${vulnerabilitySources.date}. For all details of a cluster, run \`kubectl etcdc audit NAMESPACE/NAME\`.`;
  const lines = [paint('bold', heading), ...rows, '', ...wrapText(legend, textWidthOf(terminal))];
  return `${[...lines, ...fixLines(audits, terminal)].join('\n')}\n`;
}

/** Each fix once, with the clusters that need it, the worst first. */
function fixLines(audits: readonly ClusterAudit[], terminal: Terminal): readonly string[] {
  const { paint = noColour } = terminal;
  const problems = audits
    .flatMap((audit) => findingsOf(audit).map((finding) => ({ ...finding, cluster: keyOf(audit) })))
    .filter(({ verdict }) => verdict !== 'OK')
    .map(({ fix, details, ...rest }) => ({ ...rest, text: fix ?? details.at(-1) ?? '' }))
    .toSorted((a, b) => verdicts.indexOf(a.verdict) - verdicts.indexOf(b.verdict));
  const groups = Map.groupBy(problems, ({ verdict, heading, text }) => `${verdict} ${heading} ${text}`);
  return [...groups.values()].flatMap((group) =>
    group
      .slice(0, 1)
      .flatMap(({ verdict, heading, text }) => [
        '',
        `${paint(colours[verdict], verdict.toUpperCase())} ${heading}: ${printable(formatShortList(group.map(({ cluster }) => cluster)))}`,
        ...indented(wrapText(text, textWidthOf(terminal) - 2)),
      ]),
  );
}
