// All members of a copy begin with one snapshot of the source.
import { expect, test } from '@jest/globals';
import { standbyBootstrapRule } from '../../../../../../src/controllers/cluster/rules/standby/standby-bootstrap.rule.ts';
import { bootstrapObservations, withSource, withFeederState } from '../../../../../support/loop/standbys.ts';
import { observed } from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';
import { plainHTTP } from '../../desired/example.ts';

const birth = await bootstrapObservations();
const first = withFeederState(birth('CreatingMembers', 'CreateClaim'), { base: undefined });
const birthWithHTTP = await bootstrapObservations({ tls: plainHTTP });
const firstWithHTTP = withFeederState(birthWithHTTP('CreatingMembers', 'CreateClaim'), { base: undefined });
const offered = birth('CreatingMembers', 'CreateClaim');
const begins = { kind: 'act', reason: 'Copying', steps: ['OrderFeeder Begin'] } as const;
const unfit = { kind: 'stalled', reason: 'SourceUnfit', holds: [] } as const;

testRuleTable(standbyBootstrapRule, {
  'a cluster without standby': { given: observed() },
  'a copy that follows': { given: birth('Following') },
  'the feeder takes a snapshot first': { given: first, expected: begins },
  'that takes its time': {
    given: withFeederState(first, { base: { progressPercent: 41.5 } }),
    expected: { kind: 'wait', reason: 'Copying', holds: [] },
  },
  'a snapshot that other members have followed is not used again': {
    given: withFeederState(offered, { copy: { base: 'old', members: [], leaderCheck: '', hasUsers: true } }),
    expected: begins,
  },
  'a newer source': { given: withSource(first, { version: '3.7.0' }), expected: unfit, mentions: ['spec.version'] },
  'a newer patch is no obstacle': { given: withSource(first, { version: '3.6.99' }), expected: begins },
  'a source with users': { given: withSource(first, { hasAuth: true }), expected: begins },
  'a source with users, and members with http': {
    given: withSource(firstWithHTTP, { hasAuth: true }),
    expected: unfit,
    mentions: ['spec.tls.client.mode'],
  },
  'a large source': { given: withSource(first, { size: 2 ** 34 }), expected: unfit, mentions: ['spec.storage.size'] },
  'a wrong password': {
    given: withFeederState(first, {
      source: undefined,
      trouble: { cause: 'LoginRefused', message: 'The source refuses root.' },
    }),
    expected: { kind: 'stalled', reason: 'CannotFollow', holds: [] },
    mentions: ['spec.standby.endpoints.passwordSecret'],
  },
});

function stepsAt(reason: string, step: string) {
  const verdict = standbyBootstrapRule.decide(birth(reason, step));
  return verdict?.kind === 'act' ? verdict.steps : [];
}

test('all members get the same base and as many votes of the feeder as they have themselves, without a jump', () => {
  const commands = stepsAt('Copying', 'CreateRestorePod').map((step) =>
    step.kind === 'CreateRestorePod' ? (step.pod.spec?.initContainers?.[1]?.args ?? []) : [],
  );
  const shared = commands.map((args) => args.filter((arg) => /^--(initial-cluster|bump)/.test(arg)).join(' '));
  expect(shared).toEqual([shared[0], shared[0], shared[0]]);
  expect(shared[0]?.match(/shop-feeder\.prod\.svc\.cluster\.local:\d+/g)).toHaveLength(3);
  expect(shared[0]).toMatch(/--initial-cluster-token=\w+-0000000000000001$/);
});

test('members that start together do not wait for the check at boot, and get it back', () => {
  const [ticket] = stepsAt('StartingMembers', 'RecordBootstrap').flatMap((step) =>
    step.kind === 'WriteTicket' ? step.ticket : [],
  );
  const hasCheck = (data: object = {}) => JSON.stringify(data).includes('InitialCorruptCheck=true');
  expect([ticket?.data, birth('Following').members[0]?.ticket?.data].map(hasCheck)).toEqual([false, true]);
});

test('the snapshot of the source has a progress', () => {
  const taking = withFeederState(first, { base: { progressPercent: 41 } });
  expect(standbyBootstrapRule.decide(withSource(taking, { size: 200 }))).toMatchObject({
    progress: { done: 82, total: 200, unit: 'Bytes' },
  });
});
