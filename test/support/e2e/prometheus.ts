// A real Prometheus on a node of the local cluster. Each second it scrapes the Pods that
// manifests/monitoring/scrape.yaml selects.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { debianPrograms } from '../../../tools/build/debian.ts';
import { nodeNamed } from '../../../tools/cluster/layout.ts';
import { rulesFile } from '../../../tools/monitoring/rules.ts';
import { scrapeConfigs, type ScrapeConfig } from '../../../tools/monitoring/scrape.ts';
import type { Pod } from '../../../src/kube/objects.ts';
import type { Stored } from './api.ts';
import { assertInvariant } from './failures.ts';
import { podKind } from './kinds.ts';
import type { ScenarioRun } from './scenario.ts';
import { until } from './wait.ts';

/** One sample of a Prometheus instant query: its labels, time and value. */
export interface QueryResult {
  readonly metric: Readonly<Record<string, string>>;
  /** A time, and the value. */
  readonly value: readonly [number, string];
}

/** A client for the Prometheus server that a scenario has started. */
export interface Prometheus {
  /** The answer of now. */
  query(expr: string): Promise<readonly QueryResult[]>;
  /** Any path of its API. */
  callApi(path: string, parameters: Readonly<Record<string, string>>): Promise<string>;
}

/** The node in whose network Prometheus runs. */
const node = nodeNamed('node1');
/** The port on which Prometheus listens. */
const port = 9090;

/** Starts a real Prometheus with our scrape configuration and alert rules on a local node, until the scenario ends. */
export async function startPrometheus(run: ScenarioRun): Promise<Prometheus> {
  const { local, api } = run;
  assertInvariant(local !== undefined, 'the nodes are not ours');
  const program = join(await debianPrograms('prometheus'), 'prometheus');
  const folder = await mkdtemp(join(tmpdir(), 'prometheus-'));
  await writeFile(join(folder, 'prometheus.yaml'), JSON.stringify(await prometheusConfiguration(run)));
  await writeFile(join(folder, 'rules.yaml'), rulesWithoutDelay());
  const options = [`--config.file=${folder}/prometheus.yaml`, `--storage.tsdb.path=${folder}/data`];
  const command = [program, ...options, `--web.listen-address=:${String(port)}`, '--log.level=warn'];
  const running = local.run(['nsenter', `--net=${node.netns}`, ...command], { stdio: 'ignore' });
  run.atEnd(async () => {
    running.kill('SIGTERM');
    await running.exited;
    await rm(folder, { recursive: true });
  });
  const ask: Prometheus['callApi'] = (path, parameters) => {
    const query = new URLSearchParams(parameters).toString();
    return api.raw('GET', `/api/v1/nodes/${node.name}:${String(port)}/proxy${path}?${query}`);
  };
  await until('Prometheus to be ready', async () => {
    assertInvariant(running.child.exitCode === null, 'Prometheus has ended');
    return { is: await ask('/-/ready', {}) };
  });
  return {
    callApi: ask,
    async query(expr) {
      const { data }: { data: { result: readonly QueryResult[] } } = JSON.parse(
        await ask('/api/v1/query', { query: expr }),
      );
      return data.result;
    },
  };
}

/** The content of prometheus.yaml: our scrape jobs and rules, run every second. */
async function prometheusConfiguration(run: ScenarioRun): Promise<object> {
  return {
    global: { scrape_interval: '1s', evaluation_interval: '1s' },
    rule_files: ['rules.yaml'],
    scrape_configs: await Promise.all(scrapeConfigs().map((each) => withTargets(run, each))),
  };
}

/**
 * Replaces a scrape job's Kubernetes service discovery with static targets, because Debian's Prometheus cannot ask
 * Kubernetes for Pods.
 */
async function withTargets({ api }: ScenarioRun, { kubernetes_sd_configs: [search], ...others }: ScrapeConfig) {
  const [namespace] = search.namespaces?.names ?? [];
  const found = await api.list(podKind, { namespace, labels: search.selectors[0].label });
  return { ...others, static_configs: found.flatMap(targetsOf) };
}

/**
 * A Prometheus scrape target for each port of a Pod, with the labels that Kubernetes service discovery would give it.
 */
function targetsOf({ metadata, spec, status }: Stored<Pod>): readonly object[] {
  const { name, namespace = '', labels = {} } = metadata;
  const ports = spec?.containers.flatMap((container) => container.ports ?? []) ?? [];
  const own = Object.entries(labels).map(([label, value]) => [`pod_label_${label.replaceAll(/\W/g, '_')}`, value]);
  return ports.map((port) => {
    const known = { namespace, pod_name: name, pod_phase: status?.phase, pod_container_port_name: port.name };
    const found = [...Object.entries(known), ...own].map(([label, value]) => [`__meta_kubernetes_${label}`, value]);
    return { targets: [`${status?.podIP ?? ''}:${String(port.containerPort)}`], labels: Object.fromEntries(found) };
  });
}

/**
 * The Prometheus rules without their `for:` durations, so that alerts fire at once. The durations are tested with
 * `promtool`.
 */
const rulesWithoutDelay = (): string => rulesFile().replaceAll(/^ +for: .*\n/gm, '');
