// Every Pod has the variables of a proxy that refuses the addresses of the cluster. Only backups go through it.
import { put, valueOf } from '../../support/e2e/etcd.ts';
import { applyCluster, waitUntilSettled, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdSnapshots } from '../../support/e2e/kinds.ts';
import { expectPodsRecreated, memberPods, memberURLs, namesOf } from '../../support/e2e/members.ts';
import { operatorNamespace, operatorPodNames } from '../../support/e2e/operator.ts';
import {
  injectProxy,
  proxyVariables,
  startProxy,
  unpackTinyproxy,
  type CompanyProxy,
} from '../../support/e2e/proxy.ts';
import { createS3Credentials, externalAddress, startExternalS3 } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createSnapshot } from '../../support/e2e/snapshots.ts';
import { plainHTTP } from '../../support/e2e/tls-modes.ts';
import { until } from '../../support/e2e/wait.ts';
import { standbyName } from '../../support/move-in/steps.ts';
import { move } from '../standby/migration.ts';

export const proxy: Scenario = {
  name: 'proxy',
  level: 'full',
  needs: ['apt'],
  group: 'namespace',
  onlyLocal: true,
  weight: 2,
  prepare: unpackTinyproxy,
  causes: { stalls: ['Replaced'] },
  async run(run) {
    const server = await startProxy(run, 3128);
    await injectProxy(run, server);
    await Promise.all([migrate(run, server), rollOut(run, server)]);
    assertInvariant(server.requests().length === 0, `the proxy has got ${server.requests().join()}`);
    await overwrite(run, server);
  },
};

/** With the variables from admission. */
async function migrate(run: ScenarioRun, { url }: CompanyProxy): Promise<void> {
  await applyCluster(run, 'old', { size: 3, tls: plainHTTP });
  const endpoint = (await waitUntilSettled(run, 'old')).status?.endpoint ?? '';
  await expectDirect(run, 'old', url);
  const standby = { endpoints: { urls: [endpoint] }, services: ['old-client'] };
  const source = { endpoint, urls: await memberURLs(run, 'old'), client: {} };
  await move(run, source, () => applyCluster(run, standbyName, { size: 3, tls: plainHTTP, standby }));
  await expectDirect(run, standbyName, url);
}

/** With the variables from `pod.env`, first in upper case. Tracing makes the operator list its exceptions. */
async function rollOut(run: ScenarioRun, server: CompanyProxy): Promise<void> {
  const withNames = (pattern: RegExp): ClusterSpecInput => ({
    size: 3,
    pod: { labels: { proxy: 'none' }, env: proxyVariables(server).filter(({ name }) => pattern.test(name)) },
  });
  await applyCluster(run, 'etcd', withNames(/PROXY$/));
  await waitUntilSettled(run, 'etcd');
  await expectDirect(run, 'etcd', server.url);
  const before = await memberPods(run, 'etcd');
  await applyCluster(run, 'etcd', { ...withNames(/proxy$/), etcd: { tracing: { endpoint: 'localhost:4317' } } });
  await waitUntilSettled(run, 'etcd');
  await expectPodsRecreated(run, 'etcd', before);
  await expectDirect(run, 'etcd', server.url);
}

/** Each member has the proxy, and serves the JSON gateway. */
async function expectDirect(run: ScenarioRun, cluster: string, url: string): Promise<void> {
  for (const { metadata, spec } of await memberPods(run, cluster)) {
    assertInvariant(
      spec?.containers[0]?.env?.some(({ value }) => value === url) === true,
      `${metadata.name} has no proxy`,
    );
    await put(run, metadata.name, 'gateway', metadata.name);
    assertInvariant((await valueOf(run, metadata.name, 'gateway')) === metadata.name, 'the gateway has another value');
  }
  assertInvariant(!(await hasWarning(run, cluster)), `${cluster} warns of the proxy`);
}

/** Without the operator's NO_PROXY, the proxy does refuse the gateway, and the status warns. */
async function overwrite(run: ScenarioRun, server: CompanyProxy): Promise<void> {
  await applyCluster(run, 'overwritten', { size: 1, pod: { labels: { proxy: 'overwrite' } } });
  assertInvariant(await hasWarning(run, 'overwritten'), 'the status does not warn of the proxy');
  const [member = ''] = namesOf(await memberPods(run, 'overwritten'));
  const answer = await put(run, member, 'gateway', 'refused').then(() => 'the gateway works', String);
  assertInvariant(answer.includes('403 Filtered'), answer);
  run.logProgress(`the proxy has refused ${server.requests()[0]}`);
}

const hasWarning = async (run: ScenarioRun, cluster: string): Promise<boolean> =>
  (await waitUntilSettled(run, cluster)).status?.plan?.also?.some(({ reason }) => reason === 'NoProxyOverridden') ===
  true;

const deployment = ['deployment/etcd-operator', '--namespace', operatorNamespace];

export const operatorBehindProxy: Scenario = {
  name: 'proxy-operator',
  level: 'full',
  builds: ['versitygw'],
  needs: ['apt'],
  group: 'operator',
  onlyLocal: true,
  prepare: unpackTinyproxy,
  async run(run) {
    const server = await startProxy(run, 3129);
    const variables = proxyVariables(server);
    run.atEnd(() =>
      setOperatorVariables(
        run,
        variables.map(({ name }) => `${name}-`),
      ),
    );
    await Promise.all([
      setOperatorVariables(
        run,
        variables.map(({ name, value }) => `${name}=${value}`),
      ),
      injectProxy(run, server),
      createS3Credentials(run),
    ]);
    // Tinyproxy removes the port 443 from the header Host, which is signed.
    const destination = await startExternalS3(run, 7070);
    await applyCluster(run, 'etcd', { size: 1, tls: { client: { mode: 'Require' }, peer: { mode: 'Require' } } });
    await waitUntilSettled(run, 'etcd');
    await createSnapshot(run, 'first', { destination, verify: 'Restore', deletionPolicy: 'Retain' });
    await until('the snapshot to be verified', async () => {
      const { status } = await run.api.get(etcdSnapshots, { namespace: run.namespace, name: 'first' });
      assertInvariant(status?.lastFailure?.reason !== 'StoreRefused', status?.message ?? '');
      return status?.verified === 'Restore' ? { is: true } : { seen: status?.message ?? 'no status yet' };
    });
    const requests = server.requests();
    for (const method of ['PUT', 'GET'])
      assertInvariant(
        requests.some((line) => line.startsWith(method)),
        `the proxy has got no ${method}`,
      );
    const others = requests.filter((line) => !line.includes(externalAddress));
    assertInvariant(others.length === 0, `the proxy has got ${others.join()}`);
    run.logProgress(`the proxy has got ${requests.length} requests, all for the store`);
  },
};

/** Returns when no replica with the earlier variables is left. */
async function setOperatorVariables(run: ScenarioRun, settings: readonly string[]): Promise<void> {
  const before = await operatorPodNames(run);
  await run.kubectl(['set', 'env', ...deployment, ...settings]);
  await run.kubectl(['rollout', 'status', ...deployment]);
  await until('the earlier replicas to end', async () => {
    const left = (await operatorPodNames(run)).filter((name) => before.includes(name));
    return left.length === 0 ? { is: true } : { seen: left.join() };
  });
}
