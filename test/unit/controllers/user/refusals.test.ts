// When an EtcdUser gets no login: each cause has its reason, nothing is written meanwhile, and an edit heals it.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { maxUserBytes } from '../../../../src/crd/helpers/accounts.ts';
import type { EtcdUserSpec } from '../../../../src/crd/schema/etcduser.ts';
import { etcdClusters, etcdUsers } from '../../../../src/crd/kinds.ts';
import { annotations } from '../../../../src/crd/labels.ts';
import { namespaceKind, secretKind } from '../../../../src/kube/objects.ts';
import { delegatingAuth } from '../../../support/loop/accounts.ts';
import {
  availableStatus,
  UserControllerHarness,
  grantFor,
  tenantSecret,
  putGrants,
  servingStatus,
} from '../../../support/loop/bindings.ts';
import { editSpec } from '../../../support/loop/lifecycle.ts';
import { at } from '../../../support/loop/loop.ts';

let b: UserControllerHarness;

beforeEach(() => {
  b = new UserControllerHarness();
});

const permissions = [{ access: 'Read' as const, prefix: '/apps/team-a/' }];
const home = { ...at, name: 'app' };
const client = (changes: object) => ({ tls: { client: changes } });

interface Case {
  readonly says: string;
  /** The field that the message names. */
  readonly field: string;
  readonly isAtHome?: true;
  /** The mistake and its correction, in the EtcdUser or in the cluster. */
  readonly user?: readonly [object, object];
  readonly cluster?: readonly [object, object];
}

const outside = [...permissions, { access: 'Read', prefix: '/apps/team-b/' }];
const cases: readonly Case[] = [
  { says: 'NotDelegated', field: 'spec.cluster', user: [{ cluster: { name: 'n'.repeat(50) } }, { cluster: at }] },
  {
    says: 'NotDelegated',
    field: 'auth.delegations',
    cluster: [{ auth: { delegations: [] } }, { auth: delegatingAuth }],
  },
  { says: 'OutsideDelegation', field: 'spec.permissions[1]', user: [{ permissions: outside }, { permissions }] },
  { says: 'NameNotAllowed', field: 'spec.name', user: [{ name: 'mine' }, { name: null }] },
  { says: 'PermissionsMissing', field: 'spec.permissions', user: [{ permissions: [] }, { permissions }] },
  { says: 'NameReserved', field: 'spec.name', isAtHome: true, user: [{ name: 'root' }, { name: 'app' }] },
  { says: 'NameReserved', field: 'name server', isAtHome: true, user: [{ name: 'server' }, { name: 'app' }] },
  {
    says: 'ClusterNotFound',
    field: 'cluster.name',
    isAtHome: true,
    user: [{ cluster: { name: 'a' } }, { cluster: at }],
  },
  {
    says: 'ClusterWithoutTLS',
    field: 'spec.tls.client.mode',
    isAtHome: true,
    cluster: [client({ mode: 'Disabled' }), client({ mode: 'Require' })],
  },
  {
    says: 'ClusterWithoutAuthentication',
    field: 'spec.auth.enabled',
    isAtHome: true,
    cluster: [{ auth: { enabled: false } }, { auth: delegatingAuth }],
  },
  {
    says: 'CertificatesNotAccepted',
    field: 'spec.login',
    cluster: [client({ requireCertificate: false }), client({ requireCertificate: true })],
  },
];

async function make({ user, cluster }: Case, which: 0 | 1): Promise<void> {
  if (user !== undefined) await b.edit(user[which]);
  if (cluster !== undefined) await editSpec(b.env, cluster[which]);
}

describe.each(cases)('$says ($field)', (each) => {
  beforeEach(async () => {
    await b.cluster();
    await b.create({ permissions, login: 'Certificate' }, each.isAtHome === true ? home : undefined);
    await b.grant();
  });

  test('gets no Secret, whatever the notes say, until an edit', async () => {
    await make(each, 0);
    expect(await b.settle()).toBe(`Stalled ${each.says}`);
    expect(b.events).toEqual([{ type: 'Warning', reason: each.says, message: expect.stringContaining(each.field) }]);
    expect(b.events[0]?.message.length).toBeLessThanOrEqual(200);
    expect([await b.secretValues(), (await b.status()).login]).toEqual([undefined, undefined]);
    await make(each, 1);
    await b.grant();
    expect(await b.settle()).toBe('Ready LoginWorks');
  });

  test('gets no renewal and no new login', async () => {
    await b.settle();
    const before = await b.secretValues();
    await make(each, 0);
    await b.edit({}, { annotations: { [annotations.replaceLogin]: 'now' } });
    b.env.now += 80 * 24 * 3_600_000;
    expect(await b.settle()).toBe(`Stalled ${each.says}`);
    expect(await b.secretValues()).toEqual(before);
  });
});

describe('no Secret exists before etcd checks the user', () => {
  beforeEach(async () => {
    await b.cluster();
    await b.create();
  });
  const noted = async (changes: object, id?: string) =>
    putGrants(b.env.others, [{ ...grantFor(await b.user()), ...changes }], id);
  const off = { auth: { enabled: false } };

  test.each<readonly [string, string, () => Promise<unknown>]>([
    ['no notes', 'Reconciling WaitingForCluster', () => Promise.resolve()],
    ['noted, but not given', 'Reconciling WaitingForCluster', () => noted({ given: undefined })],
    ['given before a restore', 'Reconciling WaitingForCluster', () => noted({}, 'earlier')],
    ['given to an earlier EtcdUser', 'Reconciling WaitingForCluster', () => noted({ uid: 'earlier' })],
    ['given under another name', 'Reconciling WaitingForCluster', () => noted({ user: 'other' })],
    [
      'no room in the notes',
      'Stalled TooManyUsers',
      async () => {
        const grant = grantFor(await b.user());
        await putGrants(
          b.env.others,
          Array.from({ length: 250 }, (_, n) => ({ ...grant, uid: `other-${String(n)}` })),
        );
      },
    ],
    ['a name that is taken', 'Stalled NameTaken', () => noted({ given: undefined, taken: 'app' })],
    [
      'somebody has turned it off',
      'Reconciling WaitingForAuthentication',
      () => b.grant().then(() => b.clusterStatus(off)),
    ],
    ['TLS rolls out', 'Reconciling WaitingForTLS', () => b.clusterStatus({ ...off, tls: { clientMode: 'Changing' } })],
    ['no quorum', 'Reconciling ClusterNotAvailable', () => b.clusterStatus(availableStatus('False', 'QuorumLost'))],
    ['paused', 'Deferred ClusterPaused', () => editSpec(b.env, { paused: true })],
    ['hibernated', 'Deferred ClusterHibernated', () => editSpec(b.env, { size: 0 })],
  ])('%s: %s', async (_, says, cause) => {
    await cause();
    expect([await b.settle(), await b.secretValues()]).toEqual([says, undefined]);
    await editSpec(b.env, { paused: false, size: 3 });
    await b.clusterStatus(servingStatus);
    await b.grant();
    expect(await b.settle()).toBe('Ready LoginWorks');
  });
});

test('Ready is about this generation, and about a cluster that serves', async () => {
  await b.ready();
  await b.edit({ permissions });
  expect(await b.settle()).toBe('Reconciling WaitingForCluster');
  await b.grant();
  await b.clusterStatus(availableStatus('False', 'QuorumLost'));
  expect(await b.settle()).toBe('Reconciling ClusterNotAvailable');
  await b.clusterStatus(availableStatus('False', 'NoSpace'));
  expect(await b.settle()).toBe('Ready LoginWorks');
});

test('a user whose Secret is up to date stays Ready while its cluster is hibernated', async () => {
  await b.ready();
  await editSpec(b.env, { size: 0 });
  expect(await b.settle()).toBe('Ready ClusterHibernated');
});

describe('a stranger sees the same, whether the cluster exists or not', () => {
  const closed = { auth: { delegations: [] } };
  async function seenAfter(spec: Partial<EtcdUserSpec>, cause: (each: UserControllerHarness) => Promise<unknown>) {
    const each = new UserControllerHarness();
    await each.cluster();
    await each.create(spec);
    await cause(each);
    const before = { ...each.env.kube.calls };
    await each.settle();
    const reads = (each.env.kube.calls.get ?? 0) - (before.get ?? 0);
    return [await each.status(), each.events, each.writes, each.nextMs, reads];
  }
  const gone = (each: UserControllerHarness) =>
    Promise.resolve(each.env.others.deleteBy(etcdClusters, at, 'Background'));
  const others = [
    {},
    { paused: true },
    { size: 0 },
    client({ requireCertificate: false }),
    client({ mode: 'Disabled' }),
  ];

  test.each<Partial<EtcdUserSpec>>([{}, { login: 'Certificate' }, { name: 'a', permissions }])('%j', async (spec) => {
    const without = await seenAfter(spec, gone);
    for (const more of others)
      expect(await seenAfter(spec, ({ env }) => editSpec(env, { ...closed, ...more }))).toEqual(without);
  });
});

test('a Secret of others stays as it is, also with the labels and the type of ours', async () => {
  await b.cluster();
  await b.create();
  await b.grant();
  const labels = { 'app.kubernetes.io/managed-by': 'etcd-operator', 'etcdoperator.dev/user': 'app' };
  await b.env.others.create(secretKind, { metadata: { ...tenantSecret, labels }, type: 'servicebinding.io/etcd' });
  expect([await b.settle(), await b.secretValues()]).toEqual(['Stalled SecretTaken', {}]);
});

test('nobody is told to delete the Secret of another EtcdUser', async () => {
  await b.cluster();
  await b.create();
  await b.grant();
  const first = { metadata: { ...tenantSecret, name: 'first' }, spec: (await b.user()).spec };
  const { uid = '' } = { ...(await b.env.others.create(etcdUsers, first)).metadata };
  const ownerReferences = [{ apiVersion: etcdUsers.apiVersion, kind: etcdUsers.kind, name: 'first', uid }];
  await b.env.others.create(secretKind, {
    metadata: { ...tenantSecret, ownerReferences },
    type: 'servicebinding.io/etcd',
  });
  expect(await b.settle()).toBe('Stalled SecretTaken');
  expect(b.events.at(-1)?.message).toMatch(/belongs to EtcdUser first\. Set spec.secretName to another name\.$/);
});

test('a namespace that is being deleted gets nothing', async () => {
  await b.cluster();
  await b.create();
  await b.grant();
  await b.env.others.create(namespaceKind, { metadata: { name: 'team-a', finalizers: ['example.com/held'] } });
  b.env.others.deleteBy(namespaceKind, { name: 'team-a' }, 'Background');
  expect([await b.settle(), await b.secretValues()]).toEqual(['Reconciling NamespaceDeleting', undefined]);
});

test('an operator that does not watch the namespace of the cluster says so, and reads nothing there', async () => {
  b = new UserControllerHarness(b.env, undefined, ['team-a']);
  await b.create();
  expect(await b.settle()).toBe('Stalled NamespaceNotWatched');
  expect([...b.env.kube.used]).not.toContain('get EtcdCluster');
});

test('too large EtcdUsers in a namespace stop a new login there, and not one that works', async () => {
  await b.cluster();
  await b.create();
  b.sizes.record(etcdUsers, { namespace: 'team-a', name: 'large' }, maxUserBytes + 1);
  expect(await b.settle()).toBe('Stalled TooManyObjects');
  await b.grant();
  expect(await b.settle()).toMatch(/^Ready/);
});

test('an operator without access to Secrets says so', async () => {
  await b.ready();
  b.env.kube.forbid('get', 'Secret');
  expect(await b.settle()).toBe('Stalled Forbidden');
});
