// What is made from the alerts: the rules for Prometheus, and the page that each alert links to.
import { stringify } from 'yaml';
import { alerts, type Alert } from './alerts.ts';

const generatedHeader = (sign: string): string =>
  `${sign} Generated from tools/monitoring/alerts.ts by \`npm run check -- --write\`. Change it there.`;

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

const groups = [{ name: 'etcd-operator', rules: alerts.map(ruleOf) }];

const yaml = (value: unknown): string => `${generatedHeader('#')}\n${stringify(value, { lineWidth: 0 })}`;

/** The alerts as a file for `rule_files` of Prometheus. */
export const rulesFile = (): string => yaml({ groups });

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
    spec: { groups },
  });

export const alertsPage = (): string => `# Alerts

<!-- ${generatedHeader('').trim()} -->

[Monitoring](monitoring.md) says how to install these alerts. \`critical\` is worth waking somebody, and \`warning\` can wait until the morning.
Hibernated clusters are silent, and so are copies that follow. Paused clusters are silent as long as they accept writes, and for one day.

| alert | severity | after | meaning |
| --- | --- | --- | --- |
${alerts.map(row).join('\n')}

${alerts.map(section).join('\n')}`;

const row = ({ name, severity, for: duration, meaning }: Alert): string =>
  `| [${name}](#${name.toLowerCase()}) | ${severity} | ${duration} | ${meaning} |`;

const section = ({ name, expr, meaning, impact, diagnosis, mitigation }: Alert): string => `## ${name}

${meaning}

**Impact:** ${impact}

**Diagnosis:** ${diagnosis}

**What to do:** ${mitigation}

\`\`\`promql
${expr}
\`\`\`
`;
