// What the operator says about users and authentication.
import { expect, test } from '@jest/globals';
import { rootEntries } from '../../../../../../src/controllers/cluster/assess/auth/auth.ts';
import { managedListChanges } from '../../../../../../src/controllers/cluster/assess/auth/managed-list.ts';
import { authenticationRule } from '../../../../../../src/controllers/cluster/rules/auth/authentication.rule.ts';
import { unusablePasswordWarnings } from '../../../../../../src/controllers/cluster/rules/auth/passwords.ts';
import type { AuthEntry } from '../../../../../../src/etcd/auth.ts';
import {
  latched,
  member,
  members,
  now,
  observed,
  pod,
  voter,
  withSpec,
  withStatus,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import { tlsSpec } from '../../../../../support/loop/certificates.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';
import { authSpec, entriesOfApp } from '../../../../../support/loop/users.ts';

const secure = pod({ tls: { peer: 'Off', client: 'Require', trust: '' } });
const inEtcd =
  (
    entries: readonly AuthEntry[],
    passwords: Readonly<Record<string, string>> = { 'login/password': 'uid/1' },
  ): Modifier =>
  (o) => ({ ...o, auth: { at: now, entries, passwords } });
const recorded =
  (made: readonly AuthEntry[], passwords: Readonly<Record<string, string>> = { app: 'uid/1' }): Modifier =>
  (o) => {
    const owners = [o.cluster.metadata?.uid ?? '', ...o.members.flatMap(({ claim }) => claim?.uid ?? [])];
    return { ...o, authNotes: { uid: 'notes', owners, clusterID: 'c1', made, passwords, trimmed: [] } };
  };

/** The data of a snapshot has replaced that of the etcd cluster c0. */
const restored =
  (made: readonly AuthEntry[], former: readonly AuthEntry[], passwords = {}): Modifier =>
  (o) => {
    const recoveries = [{ clusterID: 'c0', newClusterID: 'c1', time: '2026-01-01T00:00:00Z' }];
    const authNotes = { uid: 'notes', owners: [], clusterID: 'c0', made, former, passwords };
    return { ...withStatus({ recoveries })(o), authNotes };
  };

const listOfApp = managedListChanges(observed(), entriesOfApp).map(({ entry }) => entry);
const all = [...rootEntries, ...entriesOfApp, ...listOfApp];
const wanted = withSpec({ auth: authSpec() });
const https = members(...['a', 'b', 'c'].map((short) => member(short, voter(), secure)));

const later = { kind: 'wait', reason: 'WaitingForAuthentication', holds: [] } as const;

test('a password that is stored without its line break is set so again after a restore', () => {
  const withLineBreak: Modifier = (o) => ({
    ...o,
    auth: {
      at: now,
      entries: all,
      passwords: { 'login/password': 'uid/1' },
      flaws: { 'login/password': ['LineBreak'] },
    },
  });
  const verdict = authenticationRule.decide(
    observed(wanted, https, withLineBreak, restored(entriesOfApp, [], { app: 'uid/1' })),
  );
  expect(verdict).toMatchObject({ steps: [{ kind: 'SetPassword', isTrimmed: true }, { kind: 'NoteAuth' }] });
});

test('a password that cannot be set has its likely cause', () => {
  const inUTF16: Modifier = (o) => ({
    ...o,
    auth: {
      at: now,
      entries: all,
      passwords: { 'login/password': '' },
      flaws: { 'login/password': ['NoText'] },
      hints: { 'login/password': 'Its hint.' },
    },
  });
  expect(unusablePasswordWarnings(observed(wanted, https, inUTF16))[0]?.message).toContain('in UTF-8. Its hint.');
});

testRuleTable(authenticationRule, {
  'a cluster without users': { given: observed() },
  'users that others made': { given: observed(inEtcd([...rootEntries, ...entriesOfApp, { kind: 'Enabled' }])) },
  'etcd does not answer': {
    given: observed(wanted),
    expected: later,
    printed: true,
  },
  'new users are noted first': {
    given: observed(wanted, https, inEtcd([])),
    expected: { kind: 'act', reason: 'ChangingUsers', steps: ['NoteAuth authentication'] },
  },
  'listed users that others made are noted too': {
    given: observed(wanted, https, inEtcd([...rootEntries, ...entriesOfApp]), recorded([])),
    expected: { kind: 'act', reason: 'ChangingUsers', steps: ['NoteAuth authentication'] },
  },
  'then they are created, and their passwords are noted, and etcd gets their list': {
    given: observed(wanted, https, inEtcd(rootEntries), recorded(entriesOfApp, {})),
    expected: {
      kind: 'act',
      reason: 'ChangingUsers',
      steps: [
        ...entriesOfApp.map(() => 'ChangeAuth authentication'),
        'SetPassword authentication',
        'NoteAuth authentication',
        ...listOfApp.map(() => 'ChangeAuth authentication'),
      ],
    },
  },
  'users that the operator had removed are back with a snapshot': {
    given: observed(
      withSpec({ auth: authSpec({ users: [], roles: [] }) }),
      https,
      inEtcd(all),
      restored(rootEntries, entriesOfApp),
    ),
    expected: {
      kind: 'act',
      reason: 'ChangingUsers',
      steps: [
        ...entriesOfApp.map(() => 'ChangeAuth authentication'),
        'NoteAuth authentication',
        'ChangeAuth authentication',
      ],
    },
  },
  'an upgrade comes first': {
    given: observed(
      wanted,
      members(member('a', voter()), member('b', voter(), latched({ version: '3.4.31' })), member('c', voter())),
      inEtcd(all),
      recorded(entriesOfApp, { app: 'uid/0' }),
    ),
    expected: later,
    printed: true,
  },
  'passwords wait until a member accepts https': {
    given: observed(withSpec({ auth: authSpec(), tls: tlsSpec('Allow', 'Disabled') }), inEtcd([])),
    expected: later,
    printed: true,
  },
  'the spec has users, and no client TLS': {
    given: observed(
      withSpec({ auth: authSpec({ enabled: false }) }),
      inEtcd(all),
      recorded(entriesOfApp, { app: 'uid/0' }),
    ),
    expected: { kind: 'stalled', reason: 'PasswordsNeedTLS', holds: [] },
  },
  'a Secret does not exist': {
    given: observed(wanted, inEtcd(all, {}), recorded(entriesOfApp, {})),
    expected: { kind: 'stalled', reason: 'PasswordMissing', holds: [] },
    commands: ['kubectl -n prod create secret generic login --from-literal=password=PASSWORD'],
  },
  'a Secret has no such key': {
    given: observed(
      wanted,
      inEtcd([...all, { kind: 'Enabled' }], { 'login/password': '' }),
      recorded(entriesOfApp, {}),
    ),
    expected: { kind: 'stalled', reason: 'PasswordMissing', holds: [] },
    commands: ['kubectl -n prod patch secret login -p \'{"stringData":{"password":"PASSWORD"}}\''],
  },
  'some members have no TLS yet': {
    given: observed(wanted, withSpec({ tls: tlsSpec('Allow', 'Disabled') }), inEtcd(all), recorded(entriesOfApp)),
    expected: later,
    printed: true,
  },
  'all users exist, and the cluster keeps http': {
    given: observed(wanted, inEtcd(all), recorded(entriesOfApp)),
    expected: { kind: 'stalled', reason: 'PasswordsNeedTLS', holds: [] },
  },
  'authentication was turned on by hand, and auth does not say enabled': {
    given: observed(withSpec({ auth: {} }), https, inEtcd([...rootEntries, { kind: 'Enabled' }]), recorded([], {})),
  },
  'authentication is to be off': {
    given: observed(
      withSpec({ auth: authSpec({ enabled: false }) }),
      https,
      inEtcd([...all, { kind: 'Enabled' }]),
      recorded(entriesOfApp),
    ),
    expected: { kind: 'act', reason: 'SwitchingAuthentication', steps: ['ChangeAuth authentication'] },
  },
  'everything is as the spec says': {
    given: observed(
      wanted,
      https,
      inEtcd([...all, { kind: 'Enabled' }]),
      recorded([...entriesOfApp, { kind: 'Enabled' }]),
    ),
  },
});
