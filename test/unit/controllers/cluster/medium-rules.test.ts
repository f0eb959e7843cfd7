// A cluster with members on volumes and members in memory: what the rules do.
import { describe, expect, test } from '@jest/globals';
import type { Observed } from '../../../../src/controllers/cluster/observed/observed.ts';
import type { Member } from '../../../../src/controllers/cluster/observed/member.ts';
import { bootstrap } from '../../../../src/controllers/cluster/rules/startup/bootstrap.ts';
import { finalizer } from '../../../../src/controllers/cluster/rules/objects/finalizer.ts';
import { unstartedLearner } from '../../../../src/controllers/cluster/rules/members/unstarted-learner.ts';
import { leadership } from '../../../../src/controllers/cluster/rules/members/leadership.ts';
import { leftovers } from '../../../../src/controllers/cluster/rules/members/leftovers.ts';
import { quorum } from '../../../../src/controllers/cluster/rules/quorum/quorum.ts';
import { scale } from '../../../../src/controllers/cluster/rules/members/scale.ts';
import { connectedTo, since } from '../../../support/builders/fates.ts';
import {
  firstMembers,
  added,
  beingBorn,
  down,
  held,
  inMemory,
  member,
  members,
  nameOf,
  noClaim,
  observed,
  pod,
  unreachable,
  voter,
  withoutQuorum,
  withSpec,
  withStatus,
  type MemberModifier,
  type Modifier,
} from '../../../support/builders/observed.ts';
import { lookedFor, memory, mixed, onDisk, to } from '../../../support/builders/media.ts';
import { said } from '../../../support/rule-table.ts';

const d = nameOf('d');

describe('a new member', () => {
  const inMemoryHeld = member('d', inMemory(), held());

  test('is deleted if the spec asks for another medium by now', () => {
    expect(
      said(scale, observed(to('Disk'), members(memory('a'), memory('b'), memory('c'), inMemoryHeld))),
    ).toMatchObject({
      reason: 'RemovingSpareMembers',
      steps: [`DeletePod ${d}`, `DeleteService ${d}`],
    });
  });

  test('in memory is not a leftover of a member that lost its PVC', () => {
    expect(
      said(leftovers, observed(to('Memory'), members(onDisk('a'), onDisk('b'), onDisk('c'), lookedFor(inMemoryHeld)))),
    ).toBeUndefined();
  });

  test('in memory needs its Pod, and on a volume its PVC', () => {
    const three = [onDisk('a'), onDisk('b'), onDisk('c')];
    const pending = member('d', inMemory(), held(), added());
    expect(said(unstartedLearner, observed(to('Memory'), members(...three, pending)))).toMatchObject({
      reason: 'StartingLearner',
    });
    const gone = lookedFor(member('d', pod({ medium: 'Disk' }), noClaim(), held(), added()));
    expect(said(unstartedLearner, observed(to('Memory'), members(...three, gone)))).toMatchObject({
      reason: 'RemovingLearner',
    });
  });

  test('has its medium noted on its ticket before it starts', () => {
    const o = observed(
      to('Memory'),
      members(onDisk('a'), onDisk('b'), onDisk('c'), member('d', inMemory(), held(), added())),
    );
    const verdict = unstartedLearner.decide(o);
    const [written] = verdict?.kind === 'act' ? verdict.steps.filter((step) => step.kind === 'WriteTicket') : [];
    expect(written?.ticket.metadata?.annotations).toEqual({ 'etcdoperator.dev/medium': 'Memory' });
  });
});

test('first members that possibly run keep their medium if the spec changes', () => {
  const first = (medium: MemberModifier) => ['a', 'b', 'c'].map((short) => member(short, medium, held()));
  const born = (medium: MemberModifier, spec: Modifier) =>
    said(bootstrap, observed(beingBorn(...first(medium)), withStatus({ bootstrap: record }), spec));
  expect(born(inMemory(), to('Disk'))).toMatchObject({ reason: 'StartingMembers' });
  expect(born(pod({ medium: 'Disk' }), to('Memory'))).toMatchObject({ reason: 'StartingMembers' });
});

const startTime = '2026-01-01T00:00:00Z';
const record = { ...firstMembers, size: 3, members: ['a', 'b', 'c'].map(nameOf), startTime };

test('no member in memory restarts to repair a connection', () => {
  const both = members(member('a', voter(), connectedTo()), member('b', voter(), inMemory(), connectedTo()));
  const refused = (o: Observed) => ({ ...o, refused: { plan: 'AddingLearner', message: 'unhealthy cluster' } });
  expect(said(leadership, observed(to('Disk'), both, refused, since('apart a1 b1', 30_000)))).toBeUndefined();
});

test('the finalizer stays while the cluster has PVCs', () => {
  const deletes = withSpec({ storage: { medium: 'Memory', updatePolicy: 'Replace', retention: gone } });
  const finalized: Modifier = (o) => ({
    ...o,
    cluster: { ...o.cluster, metadata: { ...o.cluster.metadata, finalizers: ['etcdoperator.dev/retention'] } },
  });
  expect(said(finalizer, observed(deletes, finalized, mixed))).toBeUndefined();
  expect(said(finalizer, observed(deletes, finalized, members(memory('a'))))).toMatchObject({
    reason: 'RemovingFinalizer',
  });
});

const gone = { whenDeleted: 'Delete', whenScaled: 'Delete', whenReplaced: 'Delete' } as const;

test('without quorum, only members in memory need a warning not to delete Pods', () => {
  const actionFor = (...all: readonly Member[]) =>
    quorum.decide(observed(to('Disk'), members(...all), withoutQuorum))?.action;
  const silent = unreachable();
  expect(actionFor(onDisk('a', down()), memory('b', down()), onDisk('c', silent))).toMatchSnapshot('in memory');
  expect(actionFor(onDisk('a', down()), onDisk('b', down()), onDisk('c', silent))).toMatchSnapshot('on disks');
});
