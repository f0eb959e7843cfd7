// Why a copy does not follow, and which field corrects that.
import { expect, test } from '@jest/globals';
import type { FeederErrorCause } from '../../../../../../src/agent/protocol/feed-task.ts';
import { warningsOf } from '../../../../../../src/controllers/cluster/report/warnings.ts';
import { followingRule } from '../../../../../../src/controllers/cluster/rules/standby/following.rule.ts';
import { rfc3339 } from '../../../../../../src/values/time.ts';
import {
  advancedBy,
  bootstrapObservations,
  withSource,
  withStandby,
  withFeederState,
} from '../../../../../support/loop/standbys.ts';
import { observed } from '../../../../../support/builders/observed.ts';
import { testRuleTable, type RuleCase } from '../../../../../support/rule-table.ts';

const follows = (await bootstrapObservations())('Following');
const held = (kind: 'wait' | 'stalled', reason: string) => ({ kind, reason, holds: [] });
const troubled = (cause: FeederErrorCause) =>
  withFeederState(follows, { trouble: { cause, message: 'The words of the feeder.' } });
const newFeeder = withFeederState(follows, { copy: undefined });
const withoutPod = {
  ...follows,
  members: follows.members.map(({ pod, ...m }, i) => (i === 0 || !pod ? m : { ...m, pod })),
};

const fields: readonly (readonly [FeederErrorCause, string])[] = [
  ['NotEtcd', 'endpoints.urls'],
  ['NeedsHTTPS', 'endpoints.urls'],
  ['NeedsHTTP', 'endpoints.urls'],
  ['SeveralClusters', 'endpoints.urls'],
  ['NameNotInCertificate', 'endpoints.urls'],
  ['TLSSecretUnusable', 'endpoints.tlsSecret'],
  ['SourceNotTrusted', 'endpoints.tlsSecret'],
  ['CertificateRefused', 'endpoints.tlsSecret'],
  ['PasswordMissing', 'endpoints.passwordSecret'],
  ['LoginRefused', 'endpoints.username'],
  ['PermissionDenied', 'endpoints.tlsSecret'],
  ['CopyNeedsTLS', 'spec.tls.client.mode'],
  ['DiskFull', 'spec.backup.agent'],
];

const ofField = ([cause, field]: (typeof fields)[number]): [string, RuleCase] => [
  `${cause} leads to ${field}`,
  { given: troubled(cause), expected: held('stalled', 'CannotFollow'), mentions: [field, 'words of the feeder'] },
];

testRuleTable(followingRule, {
  'a cluster without standby': { given: observed() },
  'a copy that follows': { given: follows },
  'a new feeder learns the members': {
    given: newFeeder,
    expected: { kind: 'act', reason: 'Copying', steps: ['OrderFeeder Follow'] },
  },
  'during a switch, only its orders count': { given: withStandby(newFeeder, { phase: 'TakingOver' }) },
  'a copy that is behind': {
    given: withFeederState(follows, { time: rfc3339(follows.now + 11_000) }),
    expected: held('wait', 'CopyBehind'),
  },
  'a member without a Pod': {
    given: withoutPod,
    expected: held('wait', 'CopyInterrupted'),
    printed: true,
  },
  'for five minutes': { given: advancedBy(withoutPod, 300_000), expected: held('stalled', 'CannotFollow') },
  'a source that possibly restarts': {
    given: troubled('SourceUnreachable'),
    expected: held('wait', 'CopyInterrupted'),
    mentions: ['endpoints.urls'],
  },
  'but not for five minutes': {
    given: advancedBy(troubled('SourceUnreachable'), 300_000),
    expected: held('stalled', 'CannotFollow'),
  },
  'members that the feeder does not reach': {
    given: troubled('MembersUnreachable'),
    expected: held('wait', 'CopyInterrupted'),
    mentions: ['NetworkPolicy'],
  },
  'another source': {
    given: withFeederState(follows, { halt: { cause: 'OtherCluster', message: 'The source has the cluster ID def.' } }),
    expected: held('stalled', 'SourceChanged'),
  },
  ...Object.fromEntries(fields.map(ofField)),
});

test('the status says that a password travels over http', () => {
  expect(warningsOf(follows)).toEqual([]);
  expect(warningsOf(withSource(follows, { isPasswordPlain: true }))).toMatchObject([{ reason: 'PasswordUnencrypted' }]);
});

test('a copy that is behind counts the revisions since its snapshot', () => {
  const revision = String(Number(follows.standby?.state?.source?.revision) + 50);
  const behind = withSource(withFeederState(follows, { time: rfc3339(follows.now + 11_000) }), { revision });
  expect(followingRule.decide(behind)).toMatchObject({ progress: { done: 0, total: 50, unit: 'Revisions' } });
});
