// The guides of docs/integrations.md with their own samples, and with the Secrets as the operator writes them.
// A new CA takes the operator twenty minutes, so test/contract/etcd/connect.test.ts has that.
import { etcdUsers } from '../../../src/crd/kinds.ts';
import { tlsNames } from '../../../src/crd/tls-names.ts';
import { containerWithEvents } from '../../support/connect/containers.ts';
import { startControlPlane } from '../../support/connect/control-plane.ts';
import { guides, type Guide } from '../../support/connect/guides.ts';
import { siteOf } from '../../support/connect/in-namespace.ts';
import {
  clusterOf,
  clusterSample,
  operatorSampleOf,
  secretOf,
  type ClusterSample,
} from '../../support/connect/page.ts';
import { etcdctl, waitUntilWorking, type Files, type Site } from '../../support/connect/site.ts';
import { waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdClusters, secretKind } from '../../support/e2e/kinds.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { until } from '../../support/e2e/wait.ts';

export const connect: Scenario = {
  name: 'connect',
  level: 'full',
  builds: ['etcd-3.5'],
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['WrongSecret'] },
  run: async (run) => {
    const samples = [...guides.map(({ title }) => clusterOf(title)), clusterSample('events')];
    const clusters = new Map(samples.map((sample) => [sample.metadata.name, sample]));
    for (const sample of clusters.values()) await applySmall(run, sample);
    for (const { title } of guides) await applyUser(run, title);
    for (const name of clusters.keys()) await waitUntilSettled(run, name);
    await using site = siteOf(run);
    await keepEventsApart(run, site);
    for (const guide of guides) await follow(run, site, guide);
  },
};

/** With one member that requests little. */
async function applySmall({ api, namespace }: ScenarioRun, { metadata, spec }: ClusterSample): Promise<void> {
  const here: object = JSON.parse(JSON.stringify(spec).replaceAll('.default.svc', `.${namespace}.svc`));
  const small = { ...here, size: 1, resources: undefined, deletionProtection: undefined };
  const object: object = { metadata: { ...metadata, namespace }, spec: small };
  await api.apply(etcdClusters, object);
}

async function applyUser({ api, namespace }: ScenarioRun, guide: string): Promise<void> {
  const sample = operatorSampleOf(guide);
  const object: object = { ...sample, metadata: { ...sample.metadata, namespace } };
  if (sample.kind === 'EtcdUser') await api.apply(etcdUsers, object);
}

/** Waits for the Secret, with another login than this one. */
const written = (site: Site, name: string, before: Files = {}): Promise<Files> =>
  until(`the Secret ${name}`, async () => {
    const files = await site.secret(name);
    return files['tls.crt'] === before['tls.crt'] ? { seen: 'the old certificate' } : { is: files };
  });

async function replace({ api, namespace }: ScenarioRun, site: Site, name: string): Promise<Files> {
  const before = await site.secret(name);
  await api.delete(secretKind, { namespace, name });
  return written(site, name, before);
}

async function follow(run: ScenarioRun, site: Site, guide: Guide): Promise<void> {
  const sample = operatorSampleOf(guide.title);
  const secret = sample.kind === 'EtcdUser' ? secretOf(sample) : tlsNames(sample.metadata.name).user('admin');
  await written(site, secret);
  await using application = await guide.start(site);
  await waitUntilWorking(application, `for ${guide.title}`);
  await replace(run, site, secret);
  await application.refreshMounts();
  await application.use();
  if (guide.certificateNeedsRestart) {
    await application.restart();
    await waitUntilWorking(application, `for ${guide.title}, with a new login`);
  }
  run.logProgress(`${guide.title} works, also after its Secret was replaced`);
}

async function keepEventsApart(run: ScenarioRun, site: Site): Promise<void> {
  await written(site, 'kube-apiserver-etcd');
  const renewed = await replace(run, site, tlsNames('control-plane').server);
  await until('events to show the new certificate of control-plane', async () => {
    const shown = await site.secret(tlsNames('events').server);
    return shown['tls.crt'] === renewed['tls.crt'] ? { is: true } : { seen: 'another certificate' };
  });
  await using server = await startControlPlane(site, containerWithEvents(site));
  await waitUntilWorking(server, 'with Events in memory');
  const eventsIn = async (cluster: string, secret = 'kube-apiserver-etcd') => {
    const get = ['get', '--prefix', '--keys-only', '/registry/events/'];
    return etcdctl(await site.address(`${cluster}-client:2379`), await written(site, secret), ...get);
  };
  assertInvariant((await eventsIn('events')) !== '', 'events has no Event');
  assertInvariant((await eventsIn('control-plane')) === '', 'control-plane has Events');
  const ofOthers = await eventsIn('events', 'kcp-etcd').catch(String);
  assertInvariant(ofOthers.includes('permission denied'), `another user of control-plane reads: ${ofOthers}`);
  run.logProgress('the Events are in memory, and only kube-apiserver reads them');
}
