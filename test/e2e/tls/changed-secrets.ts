// Others rewrite, restore and freeze the Secrets of a cluster, and a person follows the status literally. Only real
// kubelets and handshakes show that its commands work.
import { secretKind, type Secret } from '../../../src/kube/objects.ts';
import { applyCluster, deleteCluster, untilCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, uidsOf, waitUntilPodsGone } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';
import { run as runProgram } from '../../support/move-in/steps.ts';
import { commandsIn } from '../../support/wording.ts';

const spec = { size: 3 };
const names = ['peer-ca', 'client-ca', 'peer-tls', 'server-tls', 'operator-tls', 'client-tls'].map(
  (end) => `etcd-${end}`,
);

export const secretsChanged: Scenario = {
  name: 'secrets-changed',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['WrongSecret', 'TLSFailed', 'QuorumLost'] },
  run: async (run) => {
    await applyCluster(run, 'etcd', spec);
    await waitUntilSettled(run, 'etcd');
    const earlier = await readSecrets(run);
    await adoptWithNewCAs(run);
    await removeMetadata(run);
    await makeImmutable(run);
    await restore(run, earlier);
    const writer = await startWriter(run, 'etcd', { rate: 5 });
    await writer.waitForWrites(10);
    await writer.verify(3);
  },
};

const readSecrets = ({ api, namespace }: ScenarioRun): Promise<Secret[]> =>
  Promise.all(names.map((name) => api.get(secretKind, { namespace, name })));

const patchSecret = (run: ScenarioRun, name: string, patch: object) =>
  run.kubectl([
    'patch',
    '--namespace',
    run.namespace,
    'secret',
    name,
    '--type=merge',
    '--patch',
    JSON.stringify(patch),
  ]);

/** The operator cannot watch Secrets, and an edit saves the five minutes until it reads them again. */
const touchCluster = (run: ScenarioRun) =>
  run.kubectl([
    'annotate',
    '--namespace',
    run.namespace,
    'etcdclusters.etcdoperator.dev/etcd',
    '--overwrite',
    `seen=${Date.now()}`,
  ]);

/** The operator still has the certificate of the earlier CA in its cache. */
async function adoptWithNewCAs(run: ScenarioRun): Promise<void> {
  const pods = await memberPods(run, 'etcd');
  await deleteCluster(run, 'etcd');
  await waitUntilPodsGone(run, 'etcd', pods);
  await run.kubectl(['delete', '--namespace', run.namespace, 'secret', ...names, '--ignore-not-found']);
  await applyCluster(run, 'etcd', { ...spec, bootstrap: { retainedClaims: 'Adopt' } });
  const { status } = await waitUntilSettled(run, 'etcd');
  assertInvariant(
    status?.history?.every(({ reason }) => reason !== 'TLSFailed') === true,
    'TLS has failed for a while',
  );
  assertInvariant(status?.plan?.also?.some(({ reason }) => reason === 'CAReloadDue') === true, 'no word of the new CA');
}

async function removeMetadata(run: ScenarioRun): Promise<void> {
  const state = async () =>
    JSON.stringify([
      uidsOf(await memberPods(run, 'etcd')),
      (await readSecrets(run)).map(({ data }) => data?.['ca.crt']),
    ]);
  const before = await state();
  for (const name of names)
    await patchSecret(run, name, { metadata: { labels: null, annotations: null, ownerReferences: null } });
  await touchCluster(run);
  await until('the operator to take its Secrets back', async () => {
    const left = (await readSecrets(run)).filter(({ metadata }) => !metadata?.labels || !metadata.ownerReferences);
    return left.length === 0 ? { is: true } : { seen: left.map(({ metadata }) => metadata?.name).join() };
  });
  await waitUntilSettled(run, 'etcd');
  assertInvariant((await state()) === before, 'a member has restarted, or a CA has changed');
}

async function makeImmutable(run: ScenarioRun): Promise<void> {
  await patchSecret(run, 'etcd-server-tls', { immutable: true });
  const pods = await memberPods(run, 'etcd');
  await applyCluster(run, 'etcd', { ...spec, tls: { client: { extraNames: ['etcd.example.com'] } } });
  await followStall(run, 'WrongSecret');
  await waitUntilPodsGone(run, 'etcd', pods);
  await waitUntilSettled(run, 'etcd');
}

async function restore(run: ScenarioRun, earlier: readonly Secret[]): Promise<void> {
  for (const { metadata, data } of earlier) await patchSecret(run, metadata?.name ?? '', { data });
  const patchedAt = Date.now();
  await untilCluster(run, 'etcd', 'to leave Healthy', ({ status }) =>
    status?.phase === 'Healthy' ? { seen: 'Healthy' } : { is: true },
  );
  run.logProgress(`Healthy for ${Date.now() - patchedAt} ms after the restore of the Secrets`);
  await followStall(run, 'TLSFailed', 'delete pod');
  await waitUntilSettled(run, 'etcd');
}

async function followStall(run: ScenarioRun, reason: string, word = ''): Promise<void> {
  const plan = await untilCluster(run, 'etcd', `to stall with ${reason}`, ({ status }) =>
    status?.plan?.reason === reason && status.plan.action?.includes(word) === true
      ? { is: status.plan }
      : { seen: JSON.stringify(status?.plan) },
  );
  run.logProgress(`${plan.message} ${plan.action ?? ''}`);
  for (const command of commandsIn(plan)) await runProgram(run, 'bash', ['-c', command]);
}
