// Runs inside the local cluster, where Pods can be dialled. The probe does one thing to an etcd cluster, and prints how
// long that took. It asks every member of etcd itself, and never looks at the status of the operator.
import { setTimeout as sleep } from 'node:timers/promises';
import { tlsNames } from '../../src/crd/tls-names.ts';
import { openApi, type Api } from '../../test/support/e2e/api.ts';
import { etcdClusters, podKind, serviceKind } from '../../test/support/e2e/kinds.ts';
import { isReady, clusterSelector, namesOf, uidsOf, type MemberPod } from '../../test/support/e2e/members.ts';
import { runByHand } from './by-hand.ts';
import { Gateway, retryUntilSuccess } from './gateway.ts';
import { loseVolume } from './lose-volume.ts';
import { clusterName, manualTLSSecret } from './manifests.ts';
import type { ProbeAction, ProbeResult, ProbeTask, MemberRole, Voters } from './probing.ts';

/** The action that this benchmark probe performs and times, parsed from its command line. */
const task: ProbeTask = JSON.parse(process.argv[2] ?? '');
const { namespace, by, act, recordsVoters = false } = task;
/** The error that makes the probe's retry loop try again while the cluster is not in the expected state. */
const notYetError = new Error('not yet');
await using api = await openApi('kubectl', process.env['KUBECONFIG'] ?? '');
const gateway = new Gateway(api, { namespace, name: by === 'hand' ? manualTLSSecret : tlsNames(clusterName).client });
console.log(JSON.stringify(await probe(api)));

/**
 * Performs the task's action on the etcd cluster, and times how long until every voter serves. Then waits until all
 * Pods are Ready.
 */
async function probe(api: Api): Promise<ProbeResult> {
  const before = await membersOf(api);
  const voters = 'size' in act ? act.size : before.length;
  const chosen = 'who' in act ? await chooseMember(before, act.who) : [];
  const replaced = act.kind === 'newArgument' ? uidsOf(before) : [];
  const [leader] = recordsVoters ? await chooseMember(before, 'leader') : [];
  const from = Date.now();
  const served = new AbortController();
  const changes = leader === undefined ? Promise.resolve([]) : recordVoters(before, leader, served.signal);
  await (by === 'hand' ? runByHand({ api, gateway, namespace, before }, act, chosen) : runByOperator(api, act, chosen));
  const firstWriteMs = act.kind === 'restore' ? firstWrite(api).then(() => Date.now() - from) : undefined;
  await retryUntilSuccess(`${namespace}: ${voters} serving voters`, async () => {
    const found = await membersOf(api);
    if (found.length !== voters || found.some(({ metadata }) => replaced.includes(metadata.uid))) throw notYetError;
    await Promise.all(found.map((pod) => assertServes(pod, found)));
  });
  const ms = Date.now() - from;
  served.abort();
  const podsGoneMs = voters < before.length ? await podsGone(api).then(() => Date.now() - from) : undefined;
  await retryUntilSuccess(`${namespace}: ${voters} Ready Pods`, async () => {
    const found = await membersOf(api);
    if (found.length !== voters || !found.every(isReady)) throw notYetError;
  });
  return { from, ms, podsGoneMs, firstWriteMs: await firstWriteMs, voters: await changes };
}

/**
 * Lists the voters every 50 ms, and once more after the signal. Asks the leader, and after an error the next member.
 */
async function recordVoters(before: MemberPod[], leader: string, signal: AbortSignal): Promise<Voters[]> {
  const changes = [{ time: Date.now(), names: namesOf(before) }];
  let asked = before.findIndex(({ metadata }) => metadata.name === leader);
  const list = () =>
    gateway.listMembers(before[asked]?.status?.podIP ?? '').catch((error: unknown) => {
      asked = (asked + 1) % before.length;
      throw error;
    });
  for (let isLast = false; !isLast; await sleep(50)) {
    isLast = signal.aborted;
    const listed = await retryUntilSuccess('the voters', list);
    const names = listed.flatMap(({ name = '', isLearner }) => (isLearner === true ? [] : [name])).sort();
    if (names.join() !== changes.at(-1)?.names.join()) changes.push({ time: Date.now(), names });
  }
  return changes;
}

/**
 * Retries a put until the client Service acknowledges it. Dials the Service's IP address, because DNS remembers a
 * missing name.
 */
async function firstWrite(api: Api): Promise<void> {
  const { spec } = await retryUntilSuccess('the client Service', () =>
    api.get(serviceKind, { namespace, name: 'etcd-client' }),
  );
  await retryUntilSuccess('a write', () => gateway.call(spec?.clusterIP ?? '', 'kv/put', { key: btoa('first') }));
}

function allMemberPods(api: Api): Promise<readonly MemberPod[]> {
  return api.list(podKind, { namespace, labels: `${clusterSelector(clusterName)},etcdoperator.dev/member` });
}

/** The member Pods that are not terminating. */
async function membersOf(api: Api): Promise<MemberPod[]> {
  return (await allMemberPods(api)).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
}

function podsGone(api: Api): Promise<void> {
  return retryUntilSuccess(`${namespace}: no terminating Pod`, async () => {
    if ((await allMemberPods(api)).some(({ metadata }) => metadata.deletionTimestamp !== undefined)) throw notYetError;
  });
}

/** Picks the leader or a follower among the member Pods, and resolves to a list with its name. */
async function chooseMember(found: readonly MemberPod[], who: MemberRole): Promise<readonly string[]> {
  const leading = await Promise.all(found.map(({ status }) => gateway.isLeader(status?.podIP ?? '')));
  const chosen = found.find((_, index) => leading[index] === (who === 'leader'));
  if (chosen === undefined) throw new Error(`${namespace} has no ${who}`);
  return [chosen.metadata.name];
}

/** Starts a benchmark action for the operator to handle: applies the EtcdCluster, or deletes a Pod or a volume. */
async function runByOperator(api: Api, act: ProbeAction, chosen: readonly string[]): Promise<void> {
  const apply = async (spec: object): Promise<void> => {
    const cluster: object = {
      metadata: { name: clusterName, namespace },
      spec: { storage: { size: '1Gi' }, ...spec },
    };
    await api.apply(etcdClusters, cluster);
  };
  switch (act.kind) {
    case 'resize':
      return apply({ size: act.size });
    case 'restore': {
      const { size, snapshotName } = act;
      const storage = { size: '2Gi', retention: { whenDeleted: 'Delete' } };
      return apply({ size, storage, bootstrap: { restore: { source: 'Snapshot', snapshotName } } });
    }
    case 'newArgument':
      // Another value each time.
      return apply({ size: 3, etcd: { snapshotCount: 10_000 + (Date.now() % 10_000) } });
    case 'deletePod':
      await Promise.all(chosen.map((name) => api.delete(podKind, { namespace, name })));
      return;
    case 'loseVolume':
      await Promise.all(chosen.map((name) => loseVolume(api, { namespace, name })));
  }
}

/** Throws unless the member lists exactly these Pods, all as voters, and answers a read. Both need a quorum. */
async function assertServes({ status }: MemberPod, found: readonly MemberPod[]): Promise<void> {
  const address = status?.podIP;
  if (address === undefined) throw notYetError;
  const listed = await gateway.listMembers(address);
  const voters = listed.map(({ name = '', isLearner }) => (isLearner === true ? 'a learner' : name));
  const names = found.map(({ metadata }) => metadata.name);
  if (voters.sort().join() !== names.sort().join()) throw notYetError;
  await gateway.readKey(address);
}
