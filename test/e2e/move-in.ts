// Applications move from another etcd to a cluster of the operator, and get no new address. One scenario for each kind of source.
import { openApi } from '../support/e2e/api.ts';
import { startApiserverOver } from '../support/environments/apiserver.ts';
import { siteOf } from '../support/connect/in-namespace.ts';
import { applyCluster, settled } from '../support/e2e/etcdcluster.ts';
import { promise } from '../support/e2e/failures.ts';
import { configMaps } from '../support/e2e/kinds.ts';
import { memberURLs } from '../support/e2e/members.ts';
import type { Scenario, Trial } from '../support/e2e/scenario.ts';
import { throughout, until } from '../support/e2e/wait.ts';
import { outside, type Source } from '../support/move-in/source.ts';
import { likeBitnami, withTLS } from '../support/move-in/statefulsets.ts';
import {
  applyManifest,
  askForSwitch,
  copy,
  etcdc,
  leaveStandby,
  nothingLost,
  readyToSwitch,
  runCommandsIn,
  startClients,
  switched,
} from '../support/move-in/steps.ts';

async function move(
  trial: Trial,
  source: Source,
  createCopy: () => Promise<void>,
  stopSource?: () => Promise<unknown>,
) {
  const clients = await startClients(trial, source);
  await createCopy();
  await readyToSwitch(trial);
  trial.tell(await etcdc(trial, 'status', copy));
  await switched(trial, await askForSwitch(trial), stopSource);
  await leaveStandby(trial);
  await nothingLost(trial, clients);
}

const following = (urls: readonly string[], service: string) => ({
  standby: { endpoints: { urls }, services: [service] },
});

const fromBitnami: Scenario = {
  name: 'move-in-bitnami',
  level: 'full',
  builds: ['etcd-3.5'],
  lane: 'calm',
  onlyLocal: true,
  run: async (trial) => move(trial, await likeBitnami(trial), () => applyManifest(trial)),
};

const fromTLS: Scenario = {
  name: 'move-in-tls',
  level: 'full',
  lane: 'calm',
  onlyLocal: true,
  async run(trial) {
    const source = await withTLS(trial);
    await move(trial, source, async () => {
      const manifest = await etcdc(trial, 'move-in', 'etcd', `--name=${copy}`);
      await runCommandsIn(trial, manifest);
      const asked = /server certificate for (.*)\. Put it into the Secret (\S+)/.exec(
        manifest.replaceAll(/\n# +/g, ' '),
      );
      const [, names = '', secret = ''] = asked ?? [];
      // The writer looks for its writes at each member.
      await source.issue(secret, [...names.split(/, | and /), `*.${copy}-peers.${trial.namespace}.svc`]);
      await applyManifest(trial);
    });
  },
};

const fromOutside: Scenario = {
  name: 'move-in-outside',
  level: 'full',
  builds: ['etcd-3.4'],
  lane: 'calm',
  onlyLocal: true,
  async run(trial) {
    const source = await outside(trial);
    const wish = { size: 3, storage: { size: '5Gi' }, ...following(source.urls, 'etcd') };
    await move(
      trial,
      source,
      () => applyCluster(trial, copy, wish),
      () => source.stop(),
    );
  },
};

/** A kube-apiserver uses the source too. */
const fromOurs: Scenario = {
  name: 'move-in-apiserver',
  level: 'full',
  lane: 'calm',
  onlyLocal: true,
  async run(trial) {
    await applyCluster(trial, 'old', { size: 3 });
    const endpoint = (await settled(trial, 'old')).status?.endpoint ?? '';
    const source = { endpoint, urls: await memberURLs(trial, 'old'), client: {} };
    await using site = siteOf(trial);
    await using ended = new AsyncDisposableStack();
    const server = await startApiserverOver([`--etcd-servers=http://${await site.address('old-client:2379')}`]);
    ended.defer(() => server.stop());
    const wish = { size: 3, ...following([endpoint], 'old-client') };
    await underWatch(trial, server.kubeconfig, () => move(trial, source, () => applyCluster(trial, copy, wish)));
  },
};

/** One watch stays open during the work, and gets each object that the kube-apiserver has acknowledged, in their order. */
async function underWatch(trial: Trial, kubeconfig: string, work: () => Promise<void>): Promise<void> {
  await using api = await openApi(trial.local?.kubectlPath ?? 'kubectl', kubeconfig);
  const [created, seen]: [string[], string[]] = [[], []];
  const end = new AbortController();
  const watching = (async () => {
    for await (const { object } of api.watch(configMaps, { namespace: 'default' }, end.signal))
      seen.push(object.metadata.name);
    promise(end.signal.aborted, `the watch has ended after ${seen.length} objects`);
  })();
  const create = async () => {
    const { metadata } = await api.create(configMaps, { metadata: { namespace: 'default', generateName: 'object-' } });
    created.push(metadata.name);
  };
  try {
    await Promise.race([watching, throughout('writes', work(), () => create().then(() => ({ is: true })))]);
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
  promise(got.join() === created.join(), `the watch has ${got.length} of ${created.length} objects, or another order`);
  trial.tell(`the watch has all ${created.length} objects`);
}

export const moveIn = [fromBitnami, fromTLS, fromOutside, fromOurs];
