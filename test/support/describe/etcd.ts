// Alarms, different data, and changes of the membership by other tools.
import { fromHex } from '../../../src/etcd/endpoint.ts';
import type { Endpoint, MemberListEntry } from '../../../src/etcd/etcd.ts';
import { FakeDisk } from '../fakes/raft-log.ts';
import { corruptDisk } from '../loop/corrupt.ts';
import type { Scene } from './scene.ts';
import type { Situation } from './situation.ts';

/** The fatal log line of etcd when its initial corruption check finds that its data differs from its peers'. */
const inconsistencyLogLine = JSON.stringify({
  level: 'fatal',
  ts: '2026-01-01T00:00:00Z',
  msg: 'checkInitialHashKV failed',
  error: '8e9e05c52164694d found data inconsistency with peers',
});

/** The endpoint of the leader of the simulated cluster. */
async function leaderAt(s: Scene): Promise<Endpoint> {
  const host = s.host(await s.leader());
  return { host, serverName: host };
}

/** The etcd member ID of the named member, from the EtcdCluster's status. */
const idOf = async (s: Scene, name: string): Promise<bigint> =>
  fromHex((await s.status()).members?.find((m) => m.name === name)?.id ?? '0');

/** Raises an etcd alarm of this type for a follower of the simulated cluster. */
async function raiseAlarmOnFollower(s: Scene, type: 'NOSPACE' | 'CORRUPT' | 'UNKNOWN'): Promise<void> {
  const name = await s.follower();
  s.env.etcd.raiseAlarm(s.host(name), { memberID: await idOf(s, name), type });
}

/** Corrupts the data of these simulated members, each in a different way, and then deletes all Pods. */
async function damageAndRestart(s: Scene, members: readonly string[]): Promise<void> {
  for (const name of members) await corruptDisk(s.env, name, `a value of ${name}`);
  await s.env.deletePods();
}

/** The peer URL of a test member that the operator did not create. */
const foreignPeerURL = 'http://10.9.9.9:2380';

/** Adds a learner to the simulated etcd without the operator, as `etcdctl member add` would. */
async function addByHand(s: Scene): Promise<MemberListEntry> {
  const { member } = await s.env.etcd.addLearner(await leaderAt(s), foreignPeerURL);
  return member;
}

/** Starts the simulated etcd process of a member that was added without the operator. */
async function startForeignMember(s: Scene, { id }: MemberListEntry): Promise<void> {
  const at = await leaderAt(s);
  const list = await s.env.etcd.members(at);
  const initialCluster = list.map((m) => `${m.id === id ? 'stranger' : m.name}=${m.peerURLs.join()}`).join();
  const start = {
    host: '10.9.9.9',
    name: 'stranger',
    peerURL: foreignPeerURL,
    initialCluster,
    token: '',
    version: '3.6.16',
  };
  s.env.etcd.start({ ...start, state: 'existing', disk: new FakeDisk() });
  s.env.etcd.tick(3);
}

/** Scales the simulated cluster from one member to three, waits until a learner runs, and calls `does` to stall it. */
async function holdLearner(s: Scene, does: (host: string) => void): Promise<void> {
  await s.edit({ size: 3 });
  while ((await s.learner()) === '' || !s.env.etcd.isRunning(s.host(await s.learner()))) await s.tick();
  does(s.host(await s.learner()));
}

/**
 * Status test cases about etcd itself: alarms, inconsistent data, stalled learners, and membership changes by other
 * tools.
 */
export const etcdSituations: readonly Situation[] = [
  {
    title: 'NOSPACE',
    async happens(s) {
      s.env.etcd.fill(s.host(await s.follower()), { live: 3_600_000_000, old: 0 });
      await raiseAlarmOnFollower(s, 'NOSPACE');
    },
    until: 'NoSpace',
  },
  {
    title: 'a database is full of old values',
    async happens(s) {
      s.env.etcd.bloat(s.host(await s.follower()));
      await raiseAlarmOnFollower(s, 'NOSPACE');
    },
    until: 'FreeingSpace',
    passes: true,
  },
  {
    title: 'a person defragments a member',
    async happens(s) {
      s.env.etcd.space.ticks = 20;
      const host = s.host(await s.follower());
      await s.env.etcd.defragment({ host, serverName: host });
    },
    until: 'Defragmenting',
  },
  {
    title: 'the alarm CORRUPT is false',
    happens: (s) => raiseAlarmOnFollower(s, 'CORRUPT'),
    until: 'FalseAlarm',
    passes: true,
  },
  {
    title: 'an alarm that the operator does not know',
    happens: (s) => raiseAlarmOnFollower(s, 'UNKNOWN'),
    until: 'UnknownAlarm',
  },
  {
    title: 'the check at the start finds different data',
    happens: async (s) => s.env.kubelet.crash(await s.follower(), { message: inconsistencyLogLine }),
    until: 'ReplacingCorrupt',
    passes: true,
  },
  {
    title: 'all Pods are deleted, and the data of a member differs',
    happens: async (s) => damageAndRestart(s, [await s.follower()]),
    until: 'ReplacingCorrupt',
    passes: true,
  },
  {
    title: 'the data of a member differs, and the operator only reports that',
    spec: { integrity: { checkAtBoot: true, onCorruption: 'Report' } },
    happens: async (s) => damageAndRestart(s, [await s.follower()]),
    until: 'Corrupt',
    passes: true,
  },
  {
    title: 'no majority has the same data',
    happens: async (s) => damageAndRestart(s, [await s.follower(), await s.leader()]),
    until: 'Corrupt',
  },
  {
    title: 'membership lists differ',
    async happens(s) {
      const list = await s.env.etcd.members(await leaderAt(s));
      s.env.etcd.lie(s.host(await s.follower()), list.slice(0, 2));
    },
    until: 'MembershipDiverged',
  },
  {
    title: 'a voter that another tool added',
    async happens(s) {
      const stranger = await addByHand(s);
      await startForeignMember(s, stranger);
      await s.env.etcd.promote(await leaderAt(s), stranger.id);
      // The operator connects only to Pods. It knows other members only from the list.
      s.env.etcd.hide('10.9.9.9');
    },
    until: 'ForeignMember',
  },
  {
    title: 'a learner that another tool added',
    happens: async (s) => {
      await addByHand(s);
    },
    until: 'ForeignLearner',
  },
  {
    title: 'a member is removed with etcdctl',
    async happens(s) {
      const id = await idOf(s, await s.follower());
      await s.env.etcd.removeMember(await leaderAt(s), id);
    },
    passes: true,
  },
  {
    title: 'a learner has much to catch up',
    spec: { size: 1 },
    async happens(s) {
      await holdLearner(s, (host) => s.env.etcd.holdBack(host, 10_000));
      const at = await leaderAt(s);
      for (let i = 0; i < 1_234; i += 1) await s.env.etcd.write(at, `more-${String(i)}`);
    },
    until: 'LearnerCatchingUp',
    passes: true,
  },
  {
    title: 'a learner does not answer',
    spec: { size: 1 },
    async happens(s) {
      await holdLearner(s, (host) => s.env.etcd.cutOff(host));
      await s.ticks(10);
    },
    until: 'WaitingForLearner',
  },
  {
    title: 'a learner that makes no progress is removed',
    spec: { size: 1 },
    async happens(s) {
      await holdLearner(s, (host) => s.env.etcd.cutOff(host));
      await s.advanceMinutes(4.5);
    },
    until: 'RemovingLearner',
    passes: true,
  },
];
