// One, several or all members do not work: they are down, hang, are unreachable, or their node is down.
import { nodeKind, podKind } from '../../../src/kube/objects.ts';
import type { Scene } from './scene.ts';
import type { Situation } from './situation.ts';

/** The termination state of a container that was killed for exceeding its memory limit. */
const oomKilledExit = { message: '', exitCode: 137, reason: 'OOMKilled' };
/** A sample fatal log line of etcd, for a peer port that is already in use. */
const fatalLogLine = JSON.stringify({
  level: 'fatal',
  ts: '2026-01-01T00:00:00Z',
  msg: 'failed to start etcd',
  error: 'listen tcp 0.0.0.0:2380: bind: address already in use',
});

/** Crashes the first `count` members of the simulated cluster as OOMKilled. */
const crashMembers = async (s: Scene, count: number): Promise<void> => {
  for (const name of (await s.members()).slice(0, count)) s.env.kubelet.crash(name, oomKilledExit);
};

/** Calls a function with the address of each member of the simulated cluster. */
const forEachMemberHost = async (s: Scene, does: (host: string) => void): Promise<void> => {
  for (const name of await s.members()) does(s.host(name));
};

/** The name of the Kubernetes node of a follower in the simulated cluster. */
const nodeOfFollower = async (s: Scene): Promise<string> => s.env.kubelet.nodeOf(await s.follower());

/** Status test cases in which members crash, hang or are unreachable, or their nodes are down or cordoned. */
export const outageSituations: readonly Situation[] = [
  {
    title: 'a follower is killed for its memory limit',
    happens: async (s) => s.env.kubelet.crash(await s.follower(), oomKilledExit),
    until: 'MemberDown',
  },
  {
    title: 'a follower crashes with an error',
    happens: async (s) => s.env.kubelet.crash(await s.follower(), { message: fatalLogLine }),
    until: 'MemberDown',
  },
  {
    title: 'a follower crashes, and the spec forbids replacements',
    spec: { recovery: { replaceAfter: 'Never' } },
    happens: async (s) => s.env.kubelet.crash(await s.follower(), { message: fatalLogLine }),
    until: 'MemberDown',
  },
  { title: 'two of three are down', happens: (s) => crashMembers(s, 2), until: 'QuorumLost' },
  { title: 'all three are down', happens: (s) => crashMembers(s, 3), until: 'QuorumLost' },
  {
    title: 'the only member is down',
    spec: { size: 1 },
    happens: (s) => crashMembers(s, 1),
    until: 'QuorumLost',
  },
  { title: 'all Pods are deleted', happens: (s) => s.env.deletePods(), until: 'WaitingForQuorum', passes: true },
  {
    title: 'a follower hangs',
    happens: async (s) => s.env.etcd.cutOff(s.host(await s.follower())),
    until: 'MemberDown',
  },
  {
    title: 'a follower hangs and its probes fail',
    async happens(s) {
      s.env.etcd.cutOff(s.host(await s.follower()));
      s.env.kubelet.failProbes(await s.follower());
    },
  },
  { title: 'all hang', happens: (s) => forEachMemberHost(s, (host) => s.env.etcd.cutOff(host)), until: 'Unreachable' },
  {
    title: 'the operator cannot reach one member',
    happens: async (s) => s.env.etcd.hide(s.host(await s.follower())),
    until: 'MemberDown',
  },
  {
    title: 'the operator cannot reach any member',
    happens: (s) => forEachMemberHost(s, (host) => s.env.etcd.hide(host)),
    until: 'Unreachable',
  },
  {
    title: 'the node of a follower is down',
    happens: async (s) => s.env.kubelet.loseNode(await nodeOfFollower(s)),
    until: 'MemberDown',
  },
  {
    title: 'the node of the leader is down',
    happens: async (s) => s.env.kubelet.loseNode(s.env.kubelet.nodeOf(await s.leader())),
    until: 'MemberDown',
  },
  {
    title: 'a follower is down, and its replacement is created',
    async happens(s) {
      await s.env.kubelet.loseNode(await nodeOfFollower(s));
      await s.advanceMinutes(5);
    },
    until: 'WaitingForReplacement',
    passes: true,
  },
  {
    title: 'a follower is down, and its replacement finds no node',
    async happens(s) {
      await s.env.kubelet.loseNode(await nodeOfFollower(s));
      s.env.kubelet.breakNew({ unschedulable: noNodeMessage });
      await s.advanceMinutes(6);
    },
    until: 'WaitingForReplacement',
  },
  {
    title: 'a Pod stays in Terminating on a node that is down',
    async happens(s) {
      await s.env.kubelet.loseNode(await nodeOfFollower(s));
      await s.remove(podKind, await s.follower());
    },
    until: 'WaitingForDeletedPods',
  },
  {
    title: 'the Pod of a member that was replaced stays in Terminating',
    async happens(s) {
      await s.env.kubelet.loseNode(await nodeOfFollower(s));
      await s.advanceMinutes(6);
    },
    until: 'WaitingForRemovedPod',
  },
  {
    title: 'the Node of a member is deleted',
    async happens(s) {
      const node = await nodeOfFollower(s);
      await s.env.kubelet.loseNode(node);
      await s.remove(nodeKind, node);
    },
    until: 'MemberDown',
  },
  {
    title: 'two of three nodes are down',
    async happens(s) {
      await s.env.kubelet.loseNode('node-1');
      await s.env.kubelet.loseNode('node-2');
    },
    until: 'QuorumLost',
  },
  {
    title: 'the node of a follower is cordoned',
    happens: async (s) => cordon(s, await nodeOfFollower(s)),
  },
  {
    title: 'the node of the only member is cordoned',
    spec: { size: 1 },
    happens: async (s) => cordon(s, s.env.kubelet.nodeOf(await s.leader())),
    until: 'WaitingForReplacement',
    passes: true,
  },
];

/** The scheduler's message for a Pod that fits on no node for lack of memory. */
export const noNodeMessage = '0/3 nodes are available: 3 Insufficient memory. preemption: 0/3 nodes are available.';

/** Marks a node of the simulated cluster as unschedulable. */
async function cordon(s: Scene, name: string): Promise<void> {
  const unschedulable = { metadata: {}, spec: { unschedulable: true } };
  await s.env.others.patch(nodeKind, { name }, unschedulable);
}
