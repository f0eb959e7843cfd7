// Reads the metrics of each member twice, and from its node how often its CPU limit has stopped it.
import { setTimeout as delay } from 'node:timers/promises';
import { labels } from '../../crd/labels.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { metricsPort } from '../../etcd/arguments.ts';
import { fetchPage } from '../../etcd/member-metrics.ts';
import type { Pod } from '../../kube/objects.ts';
import { splitFamilies } from '../../values/prometheus.ts';
import { parseQuantity } from '../../values/quantity.ts';
import { namespaceFlagOf } from '../command.ts';
import { KubectlError, type Kubectl } from '../kubectl.ts';
import { withPortForward } from '../port-forward.ts';
import { measure, throttledShareOf, type LatencyReport, type MemberLatency, type Scrape } from './latency.ts';

const windowSeconds = 5;

/** A member that lacks CPU needs seconds for its metrics too. */
const scrapeTimeoutMs = 20_000;

export async function readLatency(kubectl: Kubectl, cluster: EtcdCluster): Promise<LatencyReport> {
  const selector = `--selector=${labels.cluster}=${cluster.metadata?.name ?? ''},${labels.member}`;
  const { items } = await kubectl.json<{ items: readonly Pod[] }>(['get', 'pods', namespaceFlagOf(cluster), selector]);
  return { seconds: windowSeconds, members: await Promise.all(items.map((pod) => readMember(kubectl, pod))) };
}

async function readMember(kubectl: Kubectl, pod: Pod): Promise<MemberLatency> {
  const { metadata: { namespace = '', name = '' } = {}, spec } = pod;
  const { state, containerID = '' } = etcdStatusOf(pod) ?? {};
  const cpuLimitMillicores = cpuLimitOf(pod);
  const cadvisor = `--raw=/api/v1/nodes/${encodeURIComponent(spec?.nodeName ?? '')}/proxy/metrics/cadvisor`;
  const [measurement, ofNode = ''] = await Promise.all([
    state?.running && measureMember(kubectl, namespace, name),
    cpuLimitMillicores === undefined ? undefined : kubectl.tryRead(['get', cadvisor]),
  ]);
  return { name, measurement, cpuLimitMillicores, throttledShare: throttledShareOf(ofNode, containerID) };
}

const etcdStatusOf = ({ status }: Pod) => status?.containerStatuses?.find(({ name }) => name === 'etcd');

/** In millicores. During a resize, only the status has the limit that applies. */
function cpuLimitOf(pod: Pod): number | undefined {
  const resources = etcdStatusOf(pod)?.resources ?? pod.spec?.containers.find(({ name }) => name === 'etcd')?.resources;
  const limit = parseQuantity(resources?.limits?.['cpu'] ?? '');
  return limit === undefined ? undefined : Number(limit / 1_000_000n);
}

function measureMember(kubectl: Kubectl, namespace: string, pod: string) {
  return withPortForward(kubectl, { namespace, pod, port: metricsPort }, async (port) => {
    const before = await scrape(port);
    if (before === undefined) return undefined;
    await delay(windowSeconds * 1000);
    const after = await scrape(port);
    return after && measure(before, after);
  }).catch((error: unknown) => {
    // kubectl has said why, and the other members can still be measured.
    if (error instanceof KubectlError) return undefined;
    throw error;
  });
}

async function scrape(port: number): Promise<Scrape | undefined> {
  const at = performance.now();
  const request = { at: { host: '127.0.0.1', serverName: '' }, port, path: '/metrics' };
  // The screen names each member that gives no metrics, whatever the cause.
  const page = await fetchPage(request, scrapeTimeoutMs).catch(() => undefined);
  return page === undefined ? undefined : { at, page: splitFamilies(page) };
}
