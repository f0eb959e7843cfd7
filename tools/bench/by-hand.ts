// The baseline: the quickest script that does the same as the operator. The script knows at once what happened, and
// waits only for etcd.
import { randomUUID } from 'node:crypto';
import { issueAuthority, issueLeaf } from '../../src/pki/issue.ts';
import { encodeSecretData } from '../../src/pki/secret-data.ts';
import type { Api } from '../../test/support/e2e/api.ts';
import {
  disruptionBudgetKind,
  claimKind,
  configMapKind,
  podKind,
  secretKind,
  serviceKind,
} from '../../test/support/e2e/kinds.ts';
import type { MemberPod } from '../../test/support/e2e/members.ts';
import { retryUntilSuccess, type Gateway } from './gateway.ts';
import { loseVolume } from './lose-volume.ts';
import {
  budget,
  clientService,
  host,
  manualTLSSecret,
  memberClaim,
  memberPod,
  memberService,
  peerURL,
  type ManualPodOptions,
  withRestore,
} from './manifests.ts';
import type { ProbeAction } from './probing.ts';

/**
 * What the benchmark's baseline script works with in place of the operator: API client, namespace, and the member Pods
 * before the change.
 */
interface ScriptContext {
  readonly api: Api;
  readonly gateway: Gateway;
  readonly namespace: string;
  /** The members before the act. */
  readonly before: readonly MemberPod[];
}

/**
 * Performs a benchmark action by script, without the operator, as the baseline. Resolves when nothing is left to do.
 * `chosen`: the affected members.
 */
export async function runByHand(script: ScriptContext, act: ProbeAction, chosen: readonly string[]): Promise<void> {
  const { api, gateway, namespace } = script;
  const names = await leaderLast(script);
  switch (act.kind) {
    case 'resize': {
      const members = newNames(act.size - names.length);
      if (names.length === 0) return createCluster(script, { state: 'new', members });
      return members.length > 0 ? addMembers(script, members, names) : removeMembers(script, names.slice(0, -act.size));
    }
    case 'restore':
      return createCluster(script, { state: 'new', members: newNames(act.size), snapshot: act.file });
    case 'deletePod':
      await Promise.all(chosen.map((name) => replacePod(script, name)));
      return;
    case 'loseVolume':
      await Promise.all(chosen.map((name) => loseVolume(api, { namespace, name })));
      await Promise.all([
        removeMembers(script, chosen),
        addMembers(script, newNames(chosen.length), namesExcept(names, chosen)),
      ]);
      return;
    case 'newArgument':
      for (const name of names) {
        await replacePod(script, name, ['--snapshot-count=20000']);
        await retryUntilSuccess(`${name} serves`, async () => gateway.readKey(await addressOf(script, name)));
      }
  }
}

/** The member names without those in `some`. */
const namesExcept = (names: readonly string[], some: readonly string[]): readonly string[] =>
  names.filter((name) => !some.includes(name));

/** Random member names. No name is used twice, because DNS can remember the address of an old Service. */
const newNames = (count: number): readonly string[] =>
  Array.from({ length: Math.max(0, count) }, () => `etcd-${randomUUID().slice(0, 5)}`);

/** Creates the baseline etcd cluster without the operator: certificate, client Service, PodDisruptionBudget and first members. */
async function createCluster(script: ScriptContext, pod: ManualPodOptions): Promise<void> {
  const { api, namespace } = script;
  await issueCertificate(script);
  await Promise.all([
    api.create(serviceKind, clientService(namespace)),
    api.create(disruptionBudgetKind, budget(namespace)),
    makeMembers(script, pod.members, pod),
  ]);
}

/** Issues a CA, and one certificate for all members and clients. It replaces that of an earlier cluster. */
async function issueCertificate({ api, namespace }: ScriptContext): Promise<void> {
  const lifetime = { startsAt: Date.now() - 3_600_000, endsAt: Date.now() + 86_400_000 };
  const authority = await issueAuthority('by hand', lifetime);
  const names = [host({ namespace, name: '*' }), 'localhost'];
  const { certificate, key } = await issueLeaf(authority, { ...lifetime, commonName: 'etcd', names });
  const data = encodeSecretData({ 'ca.crt': authority.certificate, 'tls.crt': certificate, 'tls.key': key });
  await api.apply(secretKind, { metadata: { namespace, name: manualTLSSecret }, data });
}

/** Creates a Service, a PVC and a Pod for each named member of the baseline cluster. */
async function makeMembers(
  { api, namespace }: ScriptContext,
  names: readonly string[],
  pod: ManualPodOptions,
): Promise<void> {
  const objects = names.flatMap((name) => [
    api.create(serviceKind, memberService({ namespace, name })),
    api.create(claimKind, memberClaim({ namespace, name })),
    api.create(podKind, withRestore(memberPod({ namespace, name }, pod), pod.snapshot)),
  ]);
  await Promise.all(objects);
}

/**
 * Adds members to the baseline cluster, one learner at a time, and promotes each as soon as etcd accepts that.
 * All Pods and volumes are prepared at once, as the operator does it.
 */
async function addMembers(script: ScriptContext, added: readonly string[], others: readonly string[]): Promise<void> {
  const { api, namespace } = script;
  await Promise.all(
    added.map((name, index) => {
      const members = [...others, ...added.slice(0, index + 1)];
      return makeMembers(script, [name], { state: 'existing', members, waits: index > 0 });
    }),
  );
  // Members that are asked for a name too early get no address from DNS for 30 s. Volumes take longer than DNS.
  await retryUntilSuccess('a volume', async () => {
    const { spec } = await api.get(podKind, { namespace, name: added[0] ?? '' });
    if (spec?.nodeName === undefined) throw new Error('the Pod has no node');
  });
  const address = await addressOf(script, others[0] ?? '');
  for (const [index, name] of added.entries()) {
    const id = await retryUntilSuccess(`${name} joins`, () =>
      addLearner(script, address, peerURL({ namespace, name })),
    );
    if (index > 0) await startWaitingPod(script, name);
    await retryUntilSuccess(`${name} votes`, () => promote(script, address, id));
  }
}

/** Creates the ConfigMap that a Pod waits for. A change of the Pod makes the kubelet try again at once. */
async function startWaitingPod({ api, namespace }: ScriptContext, name: string): Promise<void> {
  await api.create(configMapKind, { metadata: { namespace, name } });
  await api.patch(podKind, { namespace, name }, { metadata: { annotations: { joined: 'true' } } });
}

/** Adds a learner unless it is listed already: the response to an earlier try can be lost. */
async function addLearner({ gateway }: ScriptContext, address: string, url: string): Promise<string> {
  const listed = (await gateway.listMembers(address)).find(({ peerURLs }) => peerURLs.includes(url));
  if (listed !== undefined) return listed.ID;
  const added: { member: { ID: string } } = JSON.parse(
    await gateway.call(address, 'cluster/member/add', { peerURLs: [url], isLearner: true }),
  );
  return added.member.ID;
}

/** Promotes an etcd learner to a voter, unless it is one already. */
async function promote({ gateway }: ScriptContext, address: string, ID: string): Promise<void> {
  const listed = (await gateway.listMembers(address)).find((one) => one.ID === ID);
  if (listed?.isLearner === true) await gateway.call(address, 'cluster/member/promote', { ID });
}

/** Removes each named member from the baseline cluster's etcd, and then deletes its Pod. */
async function removeMembers(script: ScriptContext, names: readonly string[]): Promise<void> {
  const { api, gateway, namespace, before } = script;
  const stays = before.find(({ metadata }) => !names.includes(metadata.name));
  for (const name of names) {
    await retryUntilSuccess(`${name} leaves`, async () => {
      const address = stays?.status?.podIP ?? '';
      const listed = (await gateway.listMembers(address)).find((one) => one.name === name);
      if (listed !== undefined) await gateway.call(address, 'cluster/member/remove', { ID: listed.ID });
    });
    await api.delete(podKind, { namespace, name });
  }
}

/** Deletes and recreates a Pod, as `kubectl replace --force` does: the name is free when the old Pod is deleted. */
async function replacePod(script: ScriptContext, name: string, args: readonly string[] = []): Promise<void> {
  const { api, namespace, before } = script;
  const members = before.map(({ metadata }) => metadata.name);
  await api.delete(podKind, { namespace, name });
  const pod = memberPod({ namespace, name }, { state: 'existing', members, args });
  await retryUntilSuccess(`a new Pod ${name}`, () => api.create(podKind, pod));
}

/** The IP address of a member's Pod. Throws if it has none yet. */
async function addressOf({ api, namespace }: ScriptContext, name: string): Promise<string> {
  const { status } = await api.get(podKind, { namespace, name });
  if (status?.podIP === undefined) throw new Error(`${name} has no address`);
  return status.podIP;
}

/** The member names with the leader last, so that a script disturbs it last or not at all. */
async function leaderLast({ gateway, before }: ScriptContext): Promise<readonly string[]> {
  const leading = await Promise.all(before.map(({ status }) => gateway.isLeader(status?.podIP ?? '')));
  const names = (leader: boolean) => before.filter((_, index) => leading[index] === leader);
  return [...names(false), ...names(true)].map(({ metadata }) => metadata.name);
}
