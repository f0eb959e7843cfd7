// Mistakes in an EtcdUser. Each has its message, nothing is granted meanwhile, and an edit heals it.
import { etcdUsers } from '../../../src/crd/kinds.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { namespaces, secretKind } from '../../support/e2e/kinds.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { plainHTTP } from '../../support/e2e/tls-modes.ts';
import {
  applyUser,
  asRoot,
  expectMatch,
  tenantClientOf,
  prefixOf,
  readyOf,
  requireTLS,
  authDelegatingTo,
  tenantNamespace,
  untilUser,
  expectCanWrite,
  type ObjectRef,
} from '../../support/tenants/scenario.ts';

interface Mistake extends ObjectRef {
  readonly wrong: object;
  readonly reason: string;
  readonly words: RegExp;
  /** Default: a spec with only the cluster. */
  readonly right?: object;
}

const within = (namespace: string) => ({ permissions: [{ access: 'ReadWrite', prefix: prefixOf(namespace) }] });

function ofTenant(namespace: string, home: string): readonly Mistake[] {
  const own = prefixOf(namespace);
  const outside = (name: string, keys: object): Mistake => ({
    namespace,
    name,
    wrong: { permissions: [...within(namespace).permissions, { access: 'Read', ...keys }] },
    reason: 'OutsideDelegation',
    words: new RegExp(String.raw`^spec\.permissions\[1\] .*${own}`),
  });
  const elsewhere = (name: string, cluster: string): Mistake => ({
    namespace,
    name,
    wrong: { cluster: { namespace: home, name: cluster } },
    reason: 'NotDelegated',
    words: /Correct spec\.cluster/,
  });
  return [
    outside('everything', { prefix: '' }),
    outside('without-slash', { prefix: own.slice(0, -1) }),
    outside('ends-outside', { key: `${own}a`, rangeEnd: `${own.slice(0, -1)}00` }),
    { namespace, name: 'named', wrong: { name: 'client' }, reason: 'NameNotAllowed', words: /Remove spec\.name/ },
    elsewhere('to-none', 'typo'),
    elsewhere('to-plain', 'plain'),
  ];
}

const ofOwner = (namespace: string): readonly Mistake[] =>
  [
    { name: 'taken', wrong: { name: 'billing' }, reason: 'NameTaken', words: /billing.*spec\.name/ },
    { name: 'reserved', wrong: { name: 'client' }, reason: 'NameReserved', words: /client.*spec\.name/ },
    { name: 'to-none', wrong: { cluster: { name: 'typo' } }, reason: 'ClusterNotFound', words: /spec\.cluster\.name/ },
    {
      name: 'to-plain',
      wrong: { cluster: { name: 'plain' } },
      reason: 'ClusterWithoutTLS',
      words: /tls\.client\.mode/,
    },
  ].map(({ name, wrong, reason, words }) => {
    const right = within(namespace);
    return { namespace, name, wrong: { ...right, ...wrong }, reason, words, right };
  });

function withBilling(...tenants: readonly string[]) {
  const auth = authDelegatingTo(...tenants);
  return { ...auth, users: [...(auth.users ?? []), { name: 'billing' }] };
}

export const tenantsMistakes: Scenario = {
  name: 'tenants-mistakes',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['NameTaken', 'NameReserved', 'ClusterNotFound', 'ClusterWithoutTLS'] },
  run: async (run) => {
    const shop = await tenantNamespace(run, 'shop');
    const stranger = await tenantNamespace(run, 'stranger');
    await applyCluster(run, 'etcd', { size: 1, tls: requireTLS, auth: withBilling(shop) });
    await applyCluster(run, 'plain', { size: 1, paused: true, tls: plainHTTP });
    await waitUntilSettled(run, 'etcd');
    const before = await accounts(run);

    const mistakes = [...ofTenant(shop, run.namespace), ...ofOwner(run.namespace)];
    for (const { namespace, name, wrong } of mistakes) await applyUser(run, { namespace, name }, wrong);
    for (const mistake of mistakes) await isRefused(run, mistake);
    await learnsNoName(run, stranger);
    assertInvariant((await accounts(run)) === before, `etcd has got something: ${await accounts(run)}`);

    for (const { namespace, name, right } of mistakes) await applyUser(run, { namespace, name }, right);
    for (const mistake of mistakes) await expectCanWrite(await tenantClientOf(run, mistake));
    await applyCluster(run, 'etcd', { size: 1, tls: requireTLS, auth: withBilling(shop, stranger) });
    await expectCanWrite(await tenantClientOf(run, { namespace: stranger, name: 'to-etcd' }));
    await inEndingNamespace(run, stranger);
  },
};

/** All users and roles, and what the user of the spec can do. */
async function accounts(run: ScenarioRun): Promise<string> {
  const root = await asRoot(run);
  const questions = [
    ['user', 'list'],
    ['role', 'list'],
    ['user', 'get', 'client', '--detail'],
  ];
  const said = (await Promise.all(questions.map((args) => root(args)))).join('\n');
  expectMatch(said, /^User: client$/m);
  return said;
}

async function isRefused(run: ScenarioRun, { namespace, name, reason, words }: Mistake): Promise<void> {
  const { message = '' } = { ...readyOf(await untilUser(run, { namespace, name }, reason)) };
  run.logProgress(`${name}: ${message}`);
  expectMatch(message, words);
  const found = await run.api.list(secretKind, { namespace });
  assertInvariant(!found.some(({ metadata }) => metadata.name === `${name}-etcd`), `${name} has a Secret`);
}

/** The whole status is the same for a cluster that exists, and for one that does not. */
async function learnsNoName(run: ScenarioRun, namespace: string): Promise<void> {
  const answers = ['etcd', 'typo'].map(async (name) => {
    const at = { namespace, name: `to-${name}` };
    await applyUser(run, at, { cluster: { namespace: run.namespace, name } });
    const { status } = await untilUser(run, at, 'NotDelegated');
    return JSON.stringify(status)
      .replaceAll(`/${name} `, '/NAME ')
      .replaceAll(/"lastTransitionTime":"[^"]*"/g, '');
  });
  const [ofOne, ofNone] = await Promise.all(answers);
  assertInvariant(ofOne === ofNone, `the answers differ:\n${ofOne ?? ''}\n${ofNone ?? ''}`);
}

/** A finalizer of others keeps the EtcdUser. Its correction comes too late. */
async function inEndingNamespace(run: ScenarioRun, namespace: string): Promise<void> {
  const late = { namespace, name: 'to-typo' };
  await run.api.patch(etcdUsers, late, { metadata: { finalizers: ['example.com/kept'] } });
  await run.api.delete(namespaces, { name: namespace });
  await run.api.patch(etcdUsers, late, { spec: { cluster: { name: 'etcd' } } });
  expectMatch(await applyUser(run, { namespace, name: 'new' }).then(() => 'created', String), /being terminated/);
  // When a later EtcdUser is ready, the operator has seen this one.
  const later = { namespace: run.namespace, name: 'later' };
  await applyUser(run, later, within(run.namespace));
  await untilUser(run, later);
  const said = await accounts(run);
  await run.api.patch(etcdUsers, late, { metadata: { finalizers: [] } });
  assertInvariant(!said.includes(`${namespace}_to-typo`), `the namespace has got a user while it ends: ${said}`);
}
