// After a long idle time, members and a replica fail. The figures say how long the operator needs to notice, and to act.
import { setTimeout as sleep } from 'node:timers/promises';
import { tableIn } from '../../../src/kube/sharding/share-table.ts';
import { pods } from '../../../test/support/e2e/kinds.ts';
import { operatorLease, operatorNamespace, podOf } from '../../../test/support/e2e/operator.ts';
import { exec } from '../../cluster/exec.ts';
import { total } from '../idle.ts';
import { keyOf, type At } from './api.ts';
import type { Fleet } from './fleet.ts';
import { sampleOf } from './layout.ts';
import { checkShares, pagesOf, shareOf } from './replicas.ts';

/** Of each kind. */
const faults = 6;

/** Staggers the faults, so that they fall on different points between two polls of the operator. */
const betweenFaultsMs = 700;

const isEven = (n: number): boolean => n % 2 === 0;

export async function measureNotice(fleet: Fleet): Promise<void> {
  const { clusters, namespaces, note } = fleet;
  const sample = sampleOf(namespaces, 2 * faults);
  const times = await Promise.all(
    sample.map(async (namespace, n) => {
      await sleep(n * betweenFaultsMs);
      const member = clusters.member(namespace, n % 4 < 2 ? 'follower' : 'leader');
      return isEven(n) ? killMember(fleet, member) : hangMember(fleet, member);
    }),
  );
  note({ title: 'the status names a killed member, s', values: times.filter((_, n) => isEven(n)), most: 5 });
  note({ title: 'the status names a hanging member, s', values: times.filter((_, n) => !isEven(n)), most: 15 });
  await clusters.settle(sample);
}

const named = ({ clusters }: Fleet, member: At): Promise<number> =>
  clusters.secondsUntil(`the status to name ${keyOf(member)}`, [member.namespace], () => !clusters.isHealthy(member));

async function killMember(fleet: Fleet, member: At): Promise<number> {
  fleet.kubelet.kill(member);
  const seconds = await named(fleet, member);
  await newPod(fleet, member);
  return seconds;
}

/** No packet reaches the member, and its kubelet reports nothing: only the operator's own calls can tell. */
async function hangMember(fleet: Fleet, member: At): Promise<number> {
  const { kubelet, members } = fleet;
  const host = kubelet.addressOf(member);
  const route = ['blackhole', host, 'table', 'local'];
  await exec('ip', ['route', 'add', ...route]);
  members.cutOff(member.namespace, host);
  const seconds = await named(fleet, member);
  members.reconnect(member.namespace, host);
  await exec('ip', ['route', 'del', ...route]);
  return seconds;
}

/** Deletes the Pod. Resolves to the seconds until the operator has created the next one. */
async function newPod({ api, clusters, kubelet }: Fleet, member: At): Promise<number> {
  const without = [kubelet.uidOf(member), undefined];
  const created = () => !without.includes(kubelet.uidOf(member));
  const waiting = clusters.secondsUntil(`a new Pod ${keyOf(member)}`, [member.namespace], created);
  const [seconds] = await Promise.all([waiting, api.delete(pods, member)]);
  return seconds;
}

const afterKillMs = 45_000;

/** Resolves to the seconds until these processes own no shard. */
async function replaced(fleet: Fleet, killed: readonly string[]): Promise<number> {
  const from = performance.now();
  while ((await ownersIn(fleet)).some((owner) => killed.includes(owner))) await sleep(200);
  return (performance.now() - from) / 1000;
}

const ownersIn = async (fleet: Fleet): Promise<readonly string[]> => tableIn(await operatorLease(fleet))?.owners ?? [];

/** Kills the replica with the most clusters. At the same moment, some of them lose a Pod: half of these were unwell before. */
export async function measureKill(fleet: Fleet): Promise<void> {
  const { api, local, clusters, kubelet, note } = fleet;
  const pages = await pagesOf(api);
  checkShares(pages, fleet.namespaces);
  const shares = [...pages].map(([name, page]) => ({ name, share: shareOf(page).sort() }));
  const [{ name, share } = { name: '', share: [] }] = shares.sort((a, b) => b.share.length - a.share.length);
  const sample = sampleOf(share, 2 * faults).map((namespace) => clusters.member(namespace, 'follower'));
  const unwell = sample.filter((_, n) => isEven(n));
  for (const member of unwell) kubelet.kill(member);
  await Promise.all(unwell.map((member) => named(fleet, member)));
  const signal = await local.aimAtPod({ namespace: operatorNamespace, name });
  const before = await pagesOf(api);
  const killed = (await ownersIn(fleet)).filter((owner) => podOf(owner) === name);
  signal('SIGKILL');
  const from = performance.now();
  const repairs = Promise.all(sample.map((member) => newPod(fleet, member)));
  const [times, takeover] = await Promise.all([repairs, replaced(fleet, killed), sleep(afterKillMs)]);
  const title = 'killed replica';
  note({ title: `${title}: others have its clusters, s`, values: [takeover], most: 15 });
  note({
    title: `${title}: first repair in a cluster that was unwell, s`,
    values: times.filter((_, n) => isEven(n)),
    most: 15,
  });
  note({
    title: `${title}: first repair in a cluster that was healthy, s`,
    values: times.filter((_, n) => !isEven(n)),
  });
  const cpu = (page = '') => total(page, 'process_cpu_seconds_total');
  const used = [...(await pagesOf(api))].map(([pod, page]) => cpu(page) - (pod === name ? 0 : cpu(before.get(pod))));
  const seconds = (performance.now() - from) / 1000;
  const values = used.map((each) => (each / seconds) * 100);
  note({ title: `${title}: CPU of each replica in the next ${seconds.toFixed(0)} s, % of a core`, values });
}
