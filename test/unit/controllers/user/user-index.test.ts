// Which EtcdUsers get a pass after a change, and what a pass costs.
import { expect, test } from '@jest/globals';
import { UserIndex } from '../../../../src/controllers/user/user-index.ts';
import { reconcileUser } from '../../../../src/controllers/user/controller.ts';
import { createUserSources } from '../../../../src/controllers/user/offer.ts';
import type { EtcdCluster } from '../../../../src/crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../../../../src/crd/schema/etcduser.ts';
import { grantsKey, type Grant } from '../../../../src/crd/helpers/grants.ts';
import { delegatingAuth } from '../../../support/loop/accounts.ts';
import { UserControllerHarness, grantFor } from '../../../support/loop/bindings.ts';
import { tlsSpec } from '../../../support/loop/certificates.ts';
import { at } from '../../../support/loop/loop.ts';
import { exampleSpec } from '../cluster/desired/example.ts';

const userIn = (namespace: string): EtcdUser => ({
  metadata: { namespace, name: 'app', uid: namespace },
  spec: { cluster: at },
});
const a = userIn('team-a');
const b = userIn('team-b');
const refused = {
  type: 'Ready',
  status: 'False',
  reason: 'NotDelegated',
  message: '',
  lastTransitionTime: '',
} as const;
const stranger: EtcdUser = { ...userIn('other'), status: { observedGeneration: 1, conditions: [refused] } };
const grantsRecord = (clusterID: string, ...grants: Grant[]) => ({
  data: { [grantsKey]: JSON.stringify({ clusterID, grants }) },
});

function watching(): UserIndex {
  const concerned = new UserIndex();
  for (const user of [a, b, stranger]) concerned.onUserChange(`${user.metadata?.namespace ?? ''}/app`, user);
  return concerned;
}

test('a change of the notes concerns only the users whose entry has changed', () => {
  const concerned = watching();
  const after = (next: ReturnType<typeof grantsRecord> | undefined) =>
    concerned.onGrantsChange('prod/shop-grants', next);
  expect(after(grantsRecord('1', grantFor(a)))).toEqual(['team-a/app']);
  expect(after(grantsRecord('1', grantFor(a), grantFor(b)))).toEqual(['team-b/app']);
  expect(after(grantsRecord('1', grantFor(a, { generation: 2 }), grantFor(b)))).toEqual(['team-a/app']);
  expect(after(grantsRecord('2', grantFor(a, { generation: 2 }), grantFor(b)))).toEqual(['team-a/app', 'team-b/app']);
  expect(after({ data: { [grantsKey]: 'no JSON' } })).toEqual(['team-a/app', 'team-b/app']);
  expect(after(undefined)).toEqual([]);
});

test('a change of the cluster concerns its users if it changes their answer, and never a stranger', () => {
  const concerned = watching();
  const spec = exampleSpec({ tls: tlsSpec('Require', 'Require'), auth: delegatingAuth });
  const after = (next: EtcdCluster | undefined) => concerned.onClusterChange('prod/shop', next);
  const both = ['team-a/app', 'team-b/app'];
  expect(after({ spec })).toEqual(both);
  expect(after({ spec, status: { observedGeneration: 1, dbSize: '1Gi' } })).toEqual([]);
  const plan = { kind: 'Settled', reason: 'Settled', message: '', sinceTime: '' } as const;
  const also = [{ reason: 'CAReloadDue', message: '' }];
  expect(after({ spec, status: { observedGeneration: 1, plan: { ...plan, also } } })).toEqual(both);
  expect(after({ spec: { ...spec, paused: true } })).toEqual(both);
  expect(after(undefined)).toEqual(both);
});

test('a change of the status alone concerns nobody', () => {
  const concerned = watching();
  const annotated = { ...a, metadata: { ...a.metadata, annotations: { 'etcdoperator.dev/replace-login': '1' } } };
  expect(concerned.onUserChange('team-a/app', { ...a, status: { observedGeneration: 1 } })).toEqual([]);
  expect(concerned.onUserChange('team-a/app', annotated)).toEqual(['team-a/app']);
});

test('at rest, a user costs one read, and all share the reads of the cluster', async () => {
  const bindings = new UserControllerHarness();
  await bindings.ready();
  const { kube, now } = bindings.env;
  const sources = createUserSources({ kube, now: () => now, namespaces: [], onGone: () => undefined });
  const ports = { sources, kube, mayWrite: () => undefined, later: () => undefined, recordEvent: () => undefined };
  const before = kube.calls.get ?? 0;
  const writes = kube.writes.length;
  for (let n = 0; n < 20; n += 1) await reconcileUser(ports, 'team-a/app', await bindings.user());
  expect([kube.calls.get, kube.writes.length]).toEqual([before + 20 + 4, writes]);
});
