// One history through all that machines do: a volume goes back in time, the recorder's node dies, and its certificate is renewed. Then all Pods
// and volumes are lost under writes, and `quorumLoss.policy: Snapshot` brings the cluster back without a person.
import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { agentContainer, memberFolder } from '../../src/agent/protocol/task.ts';
import { tlsNames } from '../../src/crd/tls-names.ts';
import { decode } from '../../src/pki/secret-data.ts';
import { applyCluster, getCluster, settled, untilCluster } from '../support/e2e/etcdcluster.ts';
import { promise } from '../support/e2e/failures.ts';
import { aimAt, backedUp, besideKeys, changeByHand, lacksOnlyLast } from '../support/e2e/histories.ts';
import { putAsAdmin, recorded, secure } from '../support/e2e/histories.ts';
import { pods, secrets } from '../support/e2e/kinds.ts';
import { memberPods, type MemberPod } from '../support/e2e/members.ts';
import { cut, expendableNode, setCordoned, steadyNode } from '../support/e2e/nodes.ts';
import { createKeys, createSecret, startS3 } from '../support/e2e/s3.ts';
import type { Scenario, Trial } from '../support/e2e/scenario.ts';
import { folderOf, loseClaim } from '../support/e2e/volumes.ts';
import { until } from '../support/e2e/wait.ts';
import { startWriter } from '../support/e2e/writer.ts';

const recovery = { quorumLoss: { policy: 'Snapshot', after: '10s' } };

/** The next recorder has this name, while the first one hangs on its dead node. */
const successor = 'etcd-recorder-2';

export const historyNodes: Scenario = {
  name: 'history-nodes',
  level: 'full',
  lane: 'nodes',
  run: async (trial) => {
    const node = await expendableNode(trial);
    trial.atEnd(() => setCordoned(trial, false));
    await setCordoned(trial, true, node);
    await Promise.all([createKeys(trial), createSecret(trial, 'login', { password: 'the-password' })]);
    const destination = await startS3(trial);
    await applyCluster(trial, 'etcd', { ...secure, recovery });
    await settled(trial, 'etcd');
    const [member] = await memberPods(trial, 'etcd');
    promise(member !== undefined, 'the cluster has no member');
    await setCordoned(trial, false, node);
    await allowAgents(trial, node);
    const backup = { destination, history: { interval: '1s' }, agent: { nodeSelector: { [forAgents]: 'yes' } } };
    await applyCluster(trial, 'etcd', { ...secure, recovery, backup });
    await backedUp(trial, 'True HistoryOnTime');
    await backInTime(trial, member);

    await allowAgents(trial, steadyNode);
    const writer = await startWriter(trial, 'etcd', { node: steadyNode });
    await cut(trial, node);
    await changeByHand(trial);
    await aimAt(trial, successor, agentContainer);
    await renewCertificate(trial, member);
    const { interruptions } = await recorded(trial, successor);
    promise(interruptions.length === 1, `the history has ${JSON.stringify(interruptions)}`);

    const [original, { status: before }] = [await besideKeys(trial, 'etcd'), await getCluster(trial, 'etcd')];
    await writer.writes(100);
    const all = [await aimAt(trial, successor, agentContainer), await aimAt(trial, member.metadata.name, 'etcd')];
    for (const send of all) send('SIGSTOP');
    await trial.api.delete(pods, { namespace: trial.namespace, name: successor }, { gracePeriodSeconds: 1 });
    await loseClaim(trial, member);
    for (const send of all) send('SIGKILL');
    const writes = await writer.giveUp();
    await untilCluster(trial, 'etcd', 'to have other data', ({ status }) =>
      [undefined, before?.clusterID].includes(status?.clusterID) ? { seen: status?.plan?.message ?? '' } : { is: true },
    );
    await settled(trial, 'etcd');
    await lacksOnlyLast(trial, writes);
    const restored = await besideKeys(trial, 'etcd');
    promise(restored === original, `the restored cluster has ${restored}\ninstead of ${original}`);
  },
};

const forAgents = 'etcdoperator.dev/e2e-agents';

async function allowAgents(trial: Trial, node: string): Promise<void> {
  trial.atEnd(async () => void (await trial.kubectl(['label', 'node', node, `${forAgents}-`])));
  await trial.kubectl(['label', 'node', node, `${forAgents}=yes`]);
}

/** The member then counts the same revisions again, with other writes. The recorder sees nothing until it has passed the old ones. */
async function backInTime(trial: Trial, member: MemberPod): Promise<void> {
  const folder = await folderOf(trial, member);
  const [data, old] = [join(folder, 'data'), join(folder, 'old')];
  const send = await aimAt(trial, member.metadata.name, 'etcd');
  send('SIGSTOP');
  await cp(data, old, { recursive: true });
  send('SIGCONT');
  const revision = await putAsAdmin(trial, '/shop/forgotten', 'of the first history');
  const recorder = await aimAt(trial, 'etcd-recorder', agentContainer);
  await recorded(trial);
  for (const each of [recorder, send]) each('SIGSTOP');
  // Onto the files that exist, so that their owner stays.
  await cp(old, data, { recursive: true });
  await rm(old, { recursive: true });
  send('SIGKILL');
  const again = await until('a write', async () => ({
    is: await putAsAdmin(trial, '/shop/kept', 'of the second one'),
  }));
  promise(again === revision, `the volume did not go back: revision ${again} follows ${revision}`);
  recorder('SIGCONT');
  await untilCluster(trial, 'etcd', 'to have the interruption Diverged behind it', ({ status }) => {
    const [first] = status?.backup?.interruptions ?? [];
    return first?.cause === 'Diverged' && first.until !== undefined
      ? { is: true }
      : { seen: JSON.stringify(status?.backup) };
  });
  trial.tell('the history has the interruption Diverged, and a new base');
}

/** The same process connects again, when it has only the new certificate. */
async function renewCertificate(trial: Trial, member: MemberPod): Promise<void> {
  const { api, namespace } = trial;
  const secret = { namespace, name: tlsNames('etcd').operator };
  const old = decode((await api.get(secrets, secret)).data, 'tls.crt');
  await api.delete(secrets, secret);
  const print = `process.stdout.write(fs.readFileSync('${memberFolder}/tls.crt'))`;
  await until('the recorder to have another certificate', async () => {
    // The kubelet renews the files when the Pod changes, and otherwise after a minute.
    await trial.kubectl(['annotate', '--namespace', namespace, '--overwrite', 'pod', successor, `at=${Date.now()}`]);
    const mounted = await trial.kubectl([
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
  (await aimAt(trial, member.metadata.name, 'etcd'))('SIGKILL');
  await until('a write', async () => ({ is: await putAsAdmin(trial, '/shop/renewed', 'yes') }));
  const { status } = await api.get(pods, { namespace, name: successor });
  promise(status?.containerStatuses?.[0]?.restartCount === 0, 'the recorder has restarted');
  trial.tell('the recorder has a new certificate');
}
