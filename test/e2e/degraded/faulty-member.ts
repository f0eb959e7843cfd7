// One member runs, but is slow, stuck or cut off. The operator reports it, and applies the cheapest remedy that helps.
import { versions } from '../../../tools/build/catalog.mjs';
import { injectRow, rowNames, rows, type RowName } from '../../support/degraded/rows.ts';
import { countLeaderMoves, leaderAmong, type PodChange } from '../../support/degraded/signs.ts';
import {
  clientGroups,
  clusterName,
  createSubject,
  expectReported,
  expectSoon,
  expectWell,
  verifyWrites,
  type Subject,
} from '../../support/degraded/subject.ts';
import type { ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdOperations } from '../../support/e2e/kinds.ts';
import type { MemberPod } from '../../support/e2e/members.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { expectStays } from '../../support/e2e/wait.ts';

/** Longer than the operator waits before it restarts a stuck member. */
const restartSeconds = 60;

type Kinds = readonly PodChange['kind'][];

/** Whether exactly these changes have happened to the Pod, and none to another. */
function compareChanges({ changes }: Subject, { metadata: { name } }: MemberPod, kinds: Kinds) {
  const seen = changes.map(({ member, kind }) => (member === name ? kind : `${member} ${kind}`)).join(', ');
  return Promise.resolve(seen === kinds.join(', ') ? { is: true } : { seen: seen || 'no change' });
}

const expectChanges = (subject: Subject, pod: MemberPod, kinds: Kinds) =>
  expectSoon(subject, `${pod.metadata.name} to be ${kinds.join(', ')}`, () => compareChanges(subject, pod, kinds));

const expectNoFurtherChange = (subject: Subject, pod: MemberPod, kinds: Kinds, seconds: number) =>
  expectStays(`"${kinds.join(', ')}" of ${pod.metadata.name}`, seconds, () => compareChanges(subject, pod, kinds));

function expectOtherLeader(subject: Subject, ...unfit: readonly MemberPod[]) {
  const others = subject.members.filter((pod) => !unfit.includes(pod));
  return expectSoon(subject, 'the leadership to move', () => leaderAmong(subject, others));
}

async function expectMoves(subject: Subject, expected: number): Promise<void> {
  const moves = await countLeaderMoves(subject, subject.members);
  assertInvariant(moves === expected, `the leadership was moved ${moves} times instead of ${expected}`);
}

/** Waits until no write fails for the clients that the row's remedy must help. */
async function expectServed(subject: Subject, name: RowName): Promise<void> {
  const { faulty, targets } = rows[name];
  const since = Date.now();
  for (const group of clientGroups.filter((each) => each in targets))
    await expectWell(subject, group, { faulty: subject[faulty], since });
}

async function expectSlowLeaderAvoided(subject: Subject, pod: MemberPod): Promise<void> {
  await expectChanges(subject, pod, ['closed']);
  // The move is the cheaper remedy, so it has happened by now.
  await expectMoves(subject, 1);
  await expectOtherLeader(subject, pod);
}

const expectDeleted = (subject: Subject, pod: MemberPod) => expectChanges(subject, pod, ['closed', 'deleted']);

/** Rows without an entry must only be reported. */
const remedies: Partial<Record<RowName, (subject: Subject, faulty: MemberPod) => Promise<unknown>>> = {
  'slow-leader': expectSlowLeaderAvoided,
  async 'stuck-follower'(subject, pod) {
    // The new Pod has the same disk. It gets no clients, and no second restart.
    await expectChanges(subject, pod, ['closed', 'deleted', 'recreated']);
    await expectNoFurtherChange(subject, pod, ['closed', 'deleted', 'recreated'], restartSeconds);
  },
  'stalled-follower': expectDeleted,
  'stalled-leader': expectDeleted,
  async 'cut-link'(subject, pod) {
    await expectOtherLeader(subject, subject.leader, pod);
    await expectMoves(subject, 1);
  },
  async 'slow-follower'(subject, pod) {
    await expectChanges(subject, pod, ['closed']);
    await expectNoFurtherChange(subject, pod, ['closed'], restartSeconds);
    await expectMoves(subject, 0);
  },
};

const playRow = (name: RowName) => async (subject: Subject) => {
  const faulty = subject[rows[name].faulty];
  const fault = await injectRow(subject, name);
  await remedies[name]?.(subject, faulty);
  await expectServed(subject, name);
  await expectReported(subject, faulty);
  const collateral = subject.changes.filter(({ member }) => member !== faulty.metadata.name);
  assertInvariant(collateral.length === 0, `healthy members were changed: ${JSON.stringify(collateral)}`);
  await fault.end();
};

/** With `Report`, the operator leaves a partial partition alone, but obeys the request that cures it. */
async function playRequestedMove(subject: Subject): Promise<void> {
  const { api, namespace, members, leader, follower } = subject;
  const fault = await injectRow(subject, 'cut-link');
  await expectReported(subject, follower);
  await expectNoFurtherChange(subject, follower, [], 20);
  await expectMoves(subject, 0);
  const member = members.find((pod) => pod !== leader && pod !== follower)?.metadata.name;
  const metadata = { namespace, name: 'move' };
  const operation: object = { metadata, spec: { clusterName, type: 'MoveLeader', member } };
  await api.create(etcdOperations, operation);
  await expectSoon(subject, 'the MoveLeader to succeed', async () => {
    const { status } = await api.get(etcdOperations, metadata);
    return status?.result === 'Succeeded' ? { is: true } : { seen: status?.message ?? 'no status yet' };
  });
  await expectOtherLeader(subject, leader, follower);
  await expectServed(subject, 'cut-link');
  await fault.end();
}

/** A disk is slow three times. The leadership moves once, and the gate opens only after the last time. */
async function playIntermittent(subject: Subject): Promise<void> {
  const { leader } = subject;
  const first = await injectRow(subject, 'slow-leader');
  await expectSlowLeaderAvoided(subject, leader);
  await first.end();
  for (let relapse = 0; relapse < 2; relapse += 1) {
    await expectNoFurtherChange(subject, leader, ['closed'], 20);
    const fault = await injectRow(subject, 'slow-leader');
    await expectNoFurtherChange(subject, leader, ['closed'], 30);
    await fault.end();
  }
  await expectChanges(subject, leader, ['closed', 'opened']);
  await expectMoves(subject, 1);
}

const scenario = (name: string, play: (subject: Subject) => Promise<void>, spec: ClusterSpecInput = {}): Scenario => ({
  name: `degraded-${name}`,
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['ComparisonStalled', 'MemberNotReady'] },
  async run(run) {
    const subject = await createSubject(run, spec);
    await play(subject);
    await verifyWrites(subject);
  },
});

export const degraded: readonly Scenario[] = [
  scenario('intermittent', playIntermittent),
  ...rowNames.map((name) => scenario(name, playRow(name))),
  { ...scenario('stalled-3-4', playRow('stalled-follower'), { version: versions.etcd['3.4'] }), builds: ['etcd-3.4'] },
  scenario('stalled-of-five', playRow('stalled-follower'), { size: 5 }),
  scenario('requested-move', playRequestedMove, { recovery: { onDegradedMember: 'Report' } }),
];
