// One history through all that machines do: a volume goes back in time, the recorder's node dies, and its certificate
// is renewed. Then all Pods and volumes are lost under writes, and `quorumLoss.policy: Snapshot` brings the cluster
// back without a person.
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { agentContainer, memberCertificateFolder } from '../../../src/agent/protocol/task.ts';
import { tlsNames } from '../../../src/crd/tls-names.ts';
import { secretFieldText } from '../../../src/pki/secret-data.ts';
import { applyCluster, getCluster, waitUntilSettled, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import {
  containerSignaller,
  waitForBackedUp,
  readLeasesAndAuth,
  changeByHand,
  expectLossWithinRPO,
} from '../../support/e2e/histories.ts';
import { putAsAdmin, waitUntilRecorded, secureSpec } from '../../support/e2e/histories.ts';
import { podKind, secretKind } from '../../support/e2e/kinds.ts';
import { memberPods, type MemberPod } from '../../support/e2e/members.ts';
import { partitionNode, expendableNode, setCordoned, infrastructureNode } from '../../support/e2e/nodes.ts';
import { createS3Credentials, createSecret, startS3 } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { volumeFolderOf, loseClaim } from '../../support/e2e/volumes.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';

const recovery = { quorumLoss: { policy: 'Snapshot', after: '10s' } };

/** The next recorder has this name, while the first one hangs on its dead node. */
const successor = 'etcd-recorder-2';

export const historyNodes: Scenario = {
  name: 'history-nodes',
  level: 'full',
  group: 'nodes',
  causes: { stalls: ['QuorumLost'] },
  run: async (run) => {
    const node = await expendableNode(run);
    run.atEnd(() => setCordoned(run, false));
    await setCordoned(run, true, node);
    await Promise.all([createS3Credentials(run), createSecret(run, 'login', { password: 'the-password' })]);
    const destination = await startS3(run);
    await applyCluster(run, 'etcd', { ...secureSpec, recovery });
    await waitUntilSettled(run, 'etcd');
    const [member] = await memberPods(run, 'etcd');
    assertInvariant(member !== undefined, 'the cluster has no member');
    await setCordoned(run, false, node);
    await allowAgents(run, node);
    const backup = { destination, history: { interval: '1s' }, agent: { nodeSelector: { [forAgents]: 'yes' } } };
    await applyCluster(run, 'etcd', { ...secureSpec, recovery, backup });
    await waitForBackedUp(run, 'True HistoryOnTime');
    await backInTime(run, member);

    await allowAgents(run, infrastructureNode);
    const writer = await startWriter(run, 'etcd', { node: infrastructureNode });
    await partitionNode(run, node);
    await changeByHand(run);
    await containerSignaller(run, successor, agentContainer);
    await renewCertificate(run, member);
    const { interruptions } = await waitUntilRecorded(run, successor);
    assertInvariant(interruptions.length === 1, `the history has ${JSON.stringify(interruptions)}`);

    const original = await readLeasesAndAuth(run, 'etcd');
    const { status: before } = await getCluster(run, 'etcd');
    await writer.waitForWrites(100);
    const all = [
      await containerSignaller(run, successor, agentContainer),
      await containerSignaller(run, member.metadata.name, 'etcd'),
    ];
    for (const send of all) send('SIGSTOP');
    await run.api.delete(podKind, { namespace: run.namespace, name: successor }, { gracePeriodSeconds: 1 });
    await loseClaim(run, member);
    for (const send of all) send('SIGKILL');
    const writes = await writer.stopUnverified();
    await untilCluster(run, 'etcd', 'to have other data', ({ status }) =>
      [undefined, before?.clusterID].includes(status?.clusterID) ? { seen: status?.plan?.message ?? '' } : { is: true },
    );
    await waitUntilSettled(run, 'etcd');
    await expectLossWithinRPO(run, writes);
    const restored = await readLeasesAndAuth(run, 'etcd');
    assertInvariant(restored === original, `the restored cluster has ${restored}\ninstead of ${original}`);
  },
};

const forAgents = 'etcdoperator.dev/e2e-agents';

async function allowAgents(run: ScenarioRun, node: string): Promise<void> {
  run.atEnd(async () => {
    await run.kubectl(['label', 'node', node, `${forAgents}-`]);
  });
  await run.kubectl(['label', 'node', node, `${forAgents}=yes`]);
}

/**
 * The member then counts the same revisions again, with other writes. The recorder sees nothing until it has passed the
 * old ones.
 */
async function backInTime(run: ScenarioRun, member: MemberPod): Promise<void> {
  const folder = await volumeFolderOf(run, member);
  const data = join(folder, 'data');
  const old = join(folder, 'old');
  const send = await containerSignaller(run, member.metadata.name, 'etcd');
  send('SIGSTOP');
  await cp(data, old, { recursive: true });
  send('SIGCONT');
  const revision = await putAsAdmin(run, '/shop/forgotten', 'of the first history');
  const recorder = await containerSignaller(run, 'etcd-recorder', agentContainer);
  await waitUntilRecorded(run);
  for (const each of [recorder, send]) each('SIGSTOP');
  // Onto the files that exist, so that their owner stays.
  await cp(old, data, { recursive: true });
  await rm(old, { recursive: true });
  send('SIGKILL');
  const again = await until('a write', async () => ({
    is: await putAsAdmin(run, '/shop/kept', 'of the second one'),
  }));
  assertInvariant(again === revision, `the volume did not go back: revision ${again} follows ${revision}`);
  recorder('SIGCONT');
  await untilCluster(run, 'etcd', 'to have the interruption Diverged behind it', ({ status }) => {
    const [first] = status?.backup?.interruptions ?? [];
    return first?.cause === 'Diverged' && first.until !== undefined
      ? { is: true }
      : { seen: JSON.stringify(status?.backup) };
  });
  run.logProgress('the history has the interruption Diverged, and a new base');
}

/** The same process connects again, when it has only the new certificate. */
async function renewCertificate(run: ScenarioRun, member: MemberPod): Promise<void> {
  const { api, namespace } = run;
  const secret = { namespace, name: tlsNames('etcd').operator };
  const old = secretFieldText((await api.get(secretKind, secret)).data, 'tls.crt');
  await api.delete(secretKind, secret);
  const print = `process.stdout.write(fs.readFileSync('${memberCertificateFolder}/tls.crt'))`;
  await until('the recorder to have another certificate', async () => {
    // The kubelet renews the files when the Pod changes, and otherwise after a minute.
    await run.kubectl(['annotate', '--namespace', namespace, '--overwrite', 'pod', successor, `at=${Date.now()}`]);
    const mounted = await run.kubectl([
      'exec',
      '--namespace',
      namespace,
      successor,
      '--',
      '/nodejs/bin/node',
      '-e',
      print,
    ]);
    return mounted.includes('CERTIFICATE') && mounted !== old ? { is: true } : { seen: 'the old one' };
  });
  (await containerSignaller(run, member.metadata.name, 'etcd'))('SIGKILL');
  await until('a write', async () => ({ is: await putAsAdmin(run, '/shop/renewed', 'yes') }));
  const { status } = await api.get(podKind, { namespace, name: successor });
  assertInvariant(status?.containerStatuses?.[0]?.restartCount === 0, 'the recorder has restarted');
  run.logProgress('the recorder has a new certificate');
}
