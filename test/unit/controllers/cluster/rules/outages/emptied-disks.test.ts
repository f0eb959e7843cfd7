// Two of three disks were emptied. Their members crash again and again, and run for a moment each time. They stay lost
// meanwhile, so that `recovery.quorumLoss.after` comes to its end.
import { expect, test } from '@jest/globals';
import type { ObservedMember } from '../../../../../../src/controllers/cluster/observed/member.ts';
import type { Observed } from '../../../../../../src/controllers/cluster/observed/observed.ts';
import { quorumLossStatusOf } from '../../../../../../src/controllers/cluster/rules/outages/quorum-loss.report.ts';
import {
  down,
  containerEndFor,
  member,
  members,
  nameOf,
  observed,
  pod,
  running,
  unreachable,
  voter,
  withoutQuorum,
  withStatus,
  type MemberModifier,
} from '../../../../../support/builders/observed.ts';

const survivor = member('a', voter(), running({ linearizable: false, linearizableError: 'no leader' }));
const emptied = (short: string): ObservedMember => member(short, voter(), down('etcd ended with code 1', 'EmptyDisk'));

/** The kubelet has started etcd again. */
const startsAgain: MemberModifier = (m) =>
  pod({ container: { state: 'running', message: '', end: containerEndFor('EmptyDisk') }, containersReady: false })(
    unreachable('the connection was refused', { refused: true })(m),
  );

const sinceTime = '2025-12-31T23:00:00Z';
const lost = { survivors: [{ name: nameOf('a') }], away: [], lost: [nameOf('b'), nameOf('c')], sinceTime };

const cluster = (...all: readonly ObservedMember[]): Observed =>
  observed(members(survivor, ...all), withoutQuorum, withStatus({ quorumLoss: lost }));

test('the time goes on while one of them runs for a moment', () => {
  expect(quorumLossStatusOf(cluster(emptied('b'), emptied('c')))).toMatchObject({ lost: lost.lost, sinceTime });
  expect(quorumLossStatusOf(cluster(startsAgain(emptied('b')), emptied('c')))).toMatchObject({
    lost: lost.lost,
    sinceTime,
  });
});

test('a member that is ready has data, and no longer counts as lost', () => {
  const back = pod({ containersReady: true })(startsAgain(emptied('b')));
  expect(quorumLossStatusOf(cluster(back, emptied('c')))?.lost ?? []).not.toContain(back.name);
});

test('a member that the status does not name is not lost because of an earlier start', () => {
  const o = observed(members(survivor, startsAgain(emptied('b')), emptied('c')), withoutQuorum);
  expect(quorumLossStatusOf(o)?.lost ?? []).not.toContain(nameOf('b'));
});
