// What a member's ticket says of raft snapshots and the WAL: they must fit the volume, and 3.7 needs a raft snapshot of
// each member of 3.6.
import { expect, test } from '@jest/globals';
import { podFacts } from '../../../../../src/controllers/cluster/observed/pod.ts';
import { snapshotCountOf, ticketOptions } from '../../../../../src/controllers/cluster/steps/ticket.ts';
import { latched, member, observed, pod, withSpec } from '../../../../support/builders/observed.ts';
import { onVolume, sized, wantsSize } from '../../../../support/builders/on-volumes.ts';
import { allAt, wantsVersion } from '../../../../support/builders/versions.ts';
import { exampleSpec } from '../desired/example.ts';

const count = 'ETCD_SNAPSHOT_COUNT';
const of = (version: string) => member('a', latched({ version }));
const started = (data: Readonly<Record<string, string>>) =>
  member('a', (m) => ({ ...m, ticket: { uid: 'ticket-a', voided: true, data } }));

test.each([
  ['3.6.16', '3.7.3', '1000'],
  ['3.6.16', '3.6.16', '4096'],
  ['3.5.35', '3.7.3', '4096'],
  ['3.7.3', '3.7.3', '4096'],
])('%s on the way to %s', (version, target, expected) => {
  const o = observed(allAt('3.5.35'), wantsVersion(target));
  expect(ticketOptions(o, of(version))[count]).toBe(expected);
});

test('a count of the spec holds for every version', () => {
  const o = observed(
    allAt('3.5.35'),
    withSpec({ version: '3.7.3', etcd: { ...exampleSpec().etcd, snapshotCount: 20_000 } }),
  );
  expect(ticketOptions(o, of('3.6.16'))).not.toHaveProperty(count);
  expect(snapshotCountOf(o, of('3.6.16'))).toBe(20_000);
});

test('entries are counted by what the ticket says', () => {
  const o = observed(allAt('3.6.16'), wantsVersion('3.7.3'));
  expect(snapshotCountOf(o, of('3.6.16'))).toBe(10_000);
  expect(snapshotCountOf(o, started({ [count]: '1000' }))).toBe(1000);
});

test('the defaults fit the volume that the member has, not the one that it waits for', () => {
  const options = ticketOptions(observed(wantsSize('8Gi')), onVolume('a', sized('1Gi')));
  expect(options).toMatchObject({ [count]: '512', ETCD_MAX_WALS: '2' });
});

test.each([
  ['--snapshot-count=20000', count, 'ETCD_MAX_WALS'],
  ['--max-wals=9', 'ETCD_MAX_WALS', count],
])('a Pod that still has %s gets no variable for it', (arg, dropped, kept) => {
  const { walFlags = [] } = podFacts({ spec: { containers: [{ name: 'etcd', args: [arg] }] } });
  const options = ticketOptions(observed(wantsSize('1Gi')), onVolume('a', pod({ walFlags })));
  expect(options).not.toHaveProperty(dropped);
  expect(options).toHaveProperty(kept);
});
