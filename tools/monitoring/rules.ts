// What is made from the alerts: the rules for Prometheus, and the page that each alert links to.
import { stringify } from 'yaml';
import type { Alert } from './alert.ts';
import { alerts } from './alerts.ts';

/** The line that marks a file as generated from the alerts. `sign` starts a comment in that file. */
const generatedHeader = (sign: string): string =>
  `${sign} Generated from tools/monitoring/alerts.ts by \`npm run generate\`. Change it there.`;

/** Converts an alert into a Prometheus alerting rule. */
const ruleOf = ({ name, severity, expr, for: duration, summary, impact, diagnosis }: Alert) => ({
  alert: name,
  expr,
  for: duration,
  labels: { severity },
  // Only users know the address of their copy. The chart puts it in.
  annotations: {
    summary,
    description: `${impact} ${withAlertLabels(diagnosis)}`,
    runbook_url: `docs/alerts.md#${name.toLowerCase()}`,
  },
});

/** Replaces NAMESPACE and NAME with the alert's labels, so that the pager shows a command to copy. */
const withAlertLabels = (text: string): string =>
  text.replaceAll('NAMESPACE', '{{ $labels.namespace }}').replaceAll('NAME', '{{ $labels.name }}');

/** The Prometheus rule groups: one, with all alerts. */
const ruleGroups = [{ name: 'etcd-operator', rules: alerts.map(ruleOf) }];

/** Serializes a value as YAML, below the comment that marks the file as generated. */
const yaml = (value: unknown): string => `${generatedHeader('#')}\n${stringify(value, { lineWidth: 0 })}`;

/** The alerts as a file for `rule_files` of Prometheus. */
export const rulesFile = (): string => yaml({ groups: ruleGroups });

/** The alerts as a PrometheusRule, for the Prometheus operator. */
export const prometheusRule = (): string =>
  yaml({
    apiVersion: 'monitoring.coreos.com/v1',
    kind: 'PrometheusRule',
    metadata: {
      name: 'etcd-operator',
      namespace: 'etcd-operator-system',
      labels: { 'app.kubernetes.io/name': 'etcd-operator', 'app.kubernetes.io/instance': 'etcd-operator' },
    },
    spec: { groups: ruleGroups },
  });

/** Generates docs/alerts.md: an overview table, and the runbook of each alert. */
export const alertsPage = (): string => `# Alerts

<!-- ${generatedHeader('').trim()} -->

[Monitoring](monitoring.md) says how to install these alerts. \`critical\` is worth waking somebody, and \`warning\` can wait until the morning.

A hibernated cluster and a standby accept no writes on purpose, so that causes no alert. In a paused cluster, a member that is down causes none while the others accept writes, and the pause itself causes one after a day.

| alert | severity | after | meaning |
| --- | --- | --- | --- |
${alerts.map(row).join('\n')}

${alerts.map(section).join('\n')}`;

/** An alert's row in the overview table of docs/alerts.md. */
const row = ({ name, severity, for: duration, meaning }: Alert): string =>
  `| [${name}](#${name.toLowerCase()}) | ${severity} | ${duration} | ${meaning} |`;

/** An alert's runbook section in docs/alerts.md. */
const section = ({ name, expr, meaning, impact, diagnosis, mitigation }: Alert): string => `## ${name}

${meaning}

**Impact:** ${impact}

**Diagnosis:** ${diagnosis}

**What to do:** ${mitigation}

\`\`\`promql
${expr}
\`\`\`
`;
