// All generated files for monitoring, by path from the top of the checkout. The chart has copies, because Helm reads
// only its own folder.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkout } from '../build/catalog.mjs';
import { alertsPage, prometheusRule, rulesFile } from './rules.ts';
import { scrapeFile } from './scrape.ts';

/** The folder of the monitoring manifests. */
const manifestsFolder = 'manifests/monitoring';
/** The folder in the Helm chart that gets copies of the alert rules and dashboards. */
const chartFilesFolder = 'charts/etcd-operator/files';

/**
 * The Grafana dashboards, each with its file name and JSON. The JSON in manifests/monitoring is the source: change a
 * dashboard there.
 */
export const dashboards = ['etcd-fleet.json', 'etcd-cluster.json'].map((file) => ({
  file,
  json: readFileSync(join(checkout, manifestsFolder, file), 'utf8'),
}));

/**
 * The path and content of each generated monitoring file: alert rules, scrape configuration, dashboard copies and
 * docs/alerts.md.
 */
export const monitoringFiles = (): readonly (readonly [string, string])[] => [
  [`${manifestsFolder}/prometheusrule.yaml`, prometheusRule()],
  [`${manifestsFolder}/rules.yaml`, rulesFile()],
  [`${chartFilesFolder}/rules.yaml`, rulesFile()],
  [`${manifestsFolder}/scrape.yaml`, scrapeFile()],
  ...dashboards.map(({ file, json }) => [`${chartFilesFolder}/${file}`, json] as const),
  ['docs/alerts.md', alertsPage()],
];
