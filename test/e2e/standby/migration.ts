// Applications move from another etcd to a cluster of the operator, and get no new address. One scenario for each kind
// of source.
import { openApi } from '../../support/e2e/api.ts';
import { startApiserverOver } from '../../support/environments/apiserver.ts';
import { siteOf } from '../../support/connect/in-namespace.ts';
import { peerFiles } from '../../support/builders/company-pki.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import {
  applyCluster,
  conditionOf,
  getCluster,
  waitUntilSettled,
  type ClusterSpecInput,
} from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { configMapKind } from '../../support/e2e/kinds.ts';
import { memberURLs } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { plainHTTP } from '../../support/e2e/tls-modes.ts';
import { expectThroughout, until } from '../../support/e2e/wait.ts';
import { startExternalEtcd, type Source } from '../../support/move-in/source.ts';
import { installLikeBitnami, installWithTLS } from '../../support/move-in/statefulsets.ts';
import {
  applyManifest,
  requestSwitch,
  standbyName,
  etcdc,
  leaveStandby,
  expectNothingLost,
  waitUntilReadyToSwitch,
  runCommandsIn,
  phaseOf,
  startClients,
  untilMigration,
  waitForSwitch,
} from '../../support/move-in/steps.ts';

export async function move(
  run: ScenarioRun,
  source: Source,
  createCopy: () => Promise<void>,
  stopSource?: () => Promise<unknown>,
) {
  const clients = await startClients(run, source);
  await createCopy();
  await waitUntilReadyToSwitch(run);
  run.logProgress(await etcdc(run, 'status', standbyName));
  await waitForSwitch(run, await requestSwitch(run), stopSource);
  await leaveStandby(run);
  await expectNothingLost(run, clients);
}

const following = (urls: readonly string[], service: string) => ({
  standby: { endpoints: { urls }, services: [service] },
});

const fromBitnami: Scenario = {
  name: 'move-in-bitnami',
  level: 'extended',
  builds: ['etcd-3.5'],
  group: 'namespace',
  onlyLocal: true,
  run: async (run) => move(run, await installLikeBitnami(run), () => applyManifest(run)),
};

const fromTLS: Scenario = {
  name: 'move-in-tls',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  async run(run) {
    const source = await installWithTLS(run);
    await move(run, source, async () => {
      const manifest = await etcdc(run, 'move-in', 'etcd', `--name=${standbyName}`);
      await runCommandsIn(run, manifest);
      const asked = /server certificate for (.*)\. Put it into the Secret (\S+)/.exec(
        manifest.replaceAll(/\n# +/g, ' '),
      );
      const [, names = '', secret = ''] = asked ?? [];
      // The writer looks for its writes at each member.
      await source.issue(secret, [...names.split(/, | and /), `*.${standbyName}-peers.${run.namespace}.svc`]);
      await applyManifest(run);
    });
  },
};

/** Applies a standby without `tls`, which would refuse the clients, and then does what ReadyToSwitch says. */
async function applyAndAllowHTTP(run: ScenarioRun, spec: ClusterSpecInput): Promise<void> {
  await applyCluster(run, standbyName, spec);
  await untilMigration(run, 'members that follow', (cluster) => phaseOf(cluster) === 'Following');
  const { reason, message = '' } = conditionOf(await getCluster(run, standbyName), 'ReadyToSwitch') ?? {};
  assertInvariant(
    reason === 'SchemeDiffers' && message.includes('spec.tls.client.mode to Allow'),
    `ReadyToSwitch has the reason ${reason}: ${message}`,
  );
  await applyCluster(run, standbyName, { ...spec, tls: { client: { mode: 'Allow' } } });
}

const fromOutside: Scenario = {
  name: 'move-in-outside',
  level: 'full',
  builds: ['etcd-3.4'],
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['SourceStillAnswers'] },
  async run(run) {
    const source = await startExternalEtcd(run);
    const spec = { size: 3, storage: { size: '5Gi' }, ...following(source.urls, 'etcd') };
    await move(
      run,
      source,
      () => applyAndAllowHTTP(run, spec),
      () => source.stop(),
    );
  },
};

/** The feeder is a peer of the members, so it needs their certificate and its CA. */
const withPeerIssuer: Scenario = {
  name: 'move-in-peer-secret',
  level: 'full',
  builds: ['etcd-3.4'],
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['SourceStillAnswers'] },
  async run(run) {
    const source = await startExternalEtcd(run, 23780);
    await createSecret(run, 'theirs', peerFiles(standbyName, run.namespace));
    const peer = { issuer: { type: 'Secret', secretName: 'theirs' } } as const;
    const spec = { size: 3, storage: { size: '5Gi' }, tls: { ...plainHTTP, peer }, ...following(source.urls, 'etcd') };
    await move(
      run,
      source,
      () => applyCluster(run, standbyName, spec),
      () => source.stop(),
    );
  },
};

/** A kube-apiserver uses the source too. */
const fromOurs: Scenario = {
  name: 'move-in-apiserver',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['Replaced'] },
  async run(run) {
    await applyCluster(run, 'old', { size: 3, tls: plainHTTP });
    const endpoint = (await waitUntilSettled(run, 'old')).status?.endpoint ?? '';
    const source = { endpoint, urls: await memberURLs(run, 'old'), client: {} };
    await using site = siteOf(run);
    await using ended = new AsyncDisposableStack();
    const server = await startApiserverOver([`--etcd-servers=http://${await site.address('old-client:2379')}`]);
    ended.defer(() => server.stop());
    const spec = { size: 3, tls: plainHTTP, ...following([endpoint], 'old-client') };
    await underWatch(run, server.kubeconfig, () => move(run, source, () => applyCluster(run, standbyName, spec)));
  },
};

/**
 * One watch stays open during the work, and gets each object that the kube-apiserver has acknowledged, in their order.
 */
async function underWatch(run: ScenarioRun, kubeconfig: string, work: () => Promise<void>): Promise<void> {
  await using api = await openApi(run.local?.kubectlPath ?? 'kubectl', kubeconfig);
  const created: string[] = [];
  const seen: string[] = [];
  const end = new AbortController();
  const watching = (async () => {
    for await (const { object } of api.watch(configMapKind, { namespace: 'default' }, end.signal))
      seen.push(object.metadata.name);
    assertInvariant(end.signal.aborted, `the watch has ended after ${seen.length} objects`);
  })();
  const create = async () => {
    const { metadata } = await api.create(configMapKind, {
      metadata: { namespace: 'default', generateName: 'object-' },
    });
    created.push(metadata.name);
  };
  try {
    await Promise.race([watching, expectThroughout('writes', work(), () => create().then(() => ({ is: true })))]);
    await create();
    await until(
      'the last object',
      () => Promise.resolve(seen.includes(created.at(-1) ?? '') ? { is: true } : { seen: `${seen.length} objects` }),
      60,
    );
  } finally {
    end.abort();
  }
  await watching;
  const got = seen.filter((name) => created.includes(name));
  assertInvariant(
    got.join() === created.join(),
    `the watch has ${got.length} of ${created.length} objects, or another order`,
  );
  run.logProgress(`the watch has all ${created.length} objects`);
}

export const moveIn = [fromBitnami, fromTLS, fromOutside, withPeerIssuer, fromOurs];
