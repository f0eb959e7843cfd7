// The check of the installed CRDs: what it reports, when it looks again, and when it ends.
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { KubeError } from '../../../src/errors.ts';
import { InstalledCRDs } from '../../../src/process/installed-crds.ts';
import { crdKind, type CustomResourceDefinition } from '../../../src/kube/objects.ts';
import { generatedFiles } from '../../../tools/generate/crds.ts';
import { FakeClock, flushTasks } from '../../support/fakes/clock.ts';
import { FakeKube } from '../../support/fakes/kube.ts';

const advice =
  'This replica does no work until you apply the CRDs of this version: `kubectl apply --server-side --force-conflicts -k manifests/crd`, or `helm upgrade` with crds.enabled.';

/** A CRD of this version. `from` is replaced by `to`. */
function kind(plural: string, from = '', to = ''): CustomResourceDefinition {
  const text = JSON.stringify(parse(generatedFiles().get(`manifests/crd/${plural}.yaml`) ?? ''));
  expect(text).toContain(from);
  return JSON.parse(text.replaceAll(from, to));
}

const clusters = kind('etcdclusters');
const operations = kind('etcdoperations');

/** The CRDs that are installed in every case. */
const others = [kind('etcdsnapshots'), kind('etcdsnapshotschedules'), kind('etcdusers')];

function env(...installed: readonly CustomResourceDefinition[]) {
  const clock = new FakeClock();
  const kube = new FakeKube();
  const stopping = new AbortController();
  const said: string[] = [];
  const counts: number[] = [];
  const say = (level: string, why: string) => said.push(`${level}: ${why}`);
  const kinds = new InstalledCRDs({ kube, clock, say, onObservation: (lacking) => counts.push(lacking) });
  const install = async (...all: readonly CustomResourceDefinition[]) => {
    for (const each of all) await kube.asOther().create(crdKind, each);
  };
  const begin = async () => {
    await install(...installed, ...others);
    const checking = kinds.waitUntilCompatible(stopping.signal);
    await flushTasks();
    return { checking };
  };
  return { clock, kube, kinds, said, counts, install, begin, stop: () => stopping.abort() };
}

test('CRDs of this version match, and are read once', async () => {
  const { begin, kinds, kube, said, counts } = env(clusters, operations);
  expect(await (await begin()).checking).toBe(true);
  expect([kinds.notReadyReason(), said, counts, kube.calls]).toEqual([undefined, [], [0], { get: 5 }]);
});

test.each([
  {
    title: 'a CRD is missing',
    installed: [clusters],
    says: 'the CRD etcdoperations.etcdoperator.dev is not installed',
  },
  {
    title: 'both CRDs are missing',
    installed: [],
    says: 'the CRD etcdclusters.etcdoperator.dev is not installed; the CRD etcdoperations.etcdoperator.dev is not installed',
  },
  {
    title: 'a CRD has only another version',
    installed: [kind('etcdclusters', '"v1alpha1"', '"v1alpha0"'), operations],
    says: 'the CRD etcdclusters.etcdoperator.dev does not serve v1alpha1',
  },
  {
    title: 'a CRD no longer serves this version',
    installed: [kind('etcdclusters', '"served":true', '"served":false'), operations],
    says: 'the CRD etcdclusters.etcdoperator.dev does not serve v1alpha1',
  },
  {
    title: 'an older CRD lacks a field and all fields inside',
    installed: [kind('etcdclusters', '"maintenance":', '"upkeep":'), operations],
    says: 'the CRD etcdclusters.etcdoperator.dev is older than this operator (missing: spec.maintenance)',
  },
  {
    title: 'an older CRD lacks several fields',
    installed: [kind('etcdclusters', '"reason":', '"because":'), operations],
    says: 'the CRD etcdclusters.etcdoperator.dev is older than this operator (missing: status.failedJoins.reason and 5 more)',
  },
  {
    title: 'an older CRD refuses a value',
    installed: [clusters, kind('etcdoperations', '"Restore",', '')],
    says: 'the CRD etcdoperations.etcdoperator.dev is older than this operator (missing: spec.type=Restore)',
  },
])('$title: the check says so and what to do, until the CRDs match', async ({ installed, says }) => {
  const { begin, clock, kube, kinds, said, counts, install } = env(...installed);
  const { checking } = await begin();
  const why = `${says}. ${advice}`;
  expect([kinds.notReadyReason(), said]).toEqual([why, [`warn: ${why}`]]);
  await clock.advance(10_000);
  expect([said.length, await Promise.race([checking, Promise.resolve('waits')])]).toEqual([1, 'waits']);
  for (const { metadata: { name = '' } = {} } of installed) kube.asOther().remove(crdKind, { name });
  await install(clusters, operations);
  await clock.advance(2_000);
  expect(await checking).toBe(true);
  expect([kinds.notReadyReason(), said.length, counts.at(0), counts.at(-1)]).toEqual([
    undefined,
    1,
    says.split(';').length,
    0,
  ]);
});

test('a newer CRD matches', async () => {
  const newer = kind('etcdclusters', '"properties":{', '"properties":{"newer":{"type":"string"},');
  const { begin, kinds } = env(newer, operations);
  expect(await (await begin()).checking).toBe(true);
  expect(kinds.notReadyReason()).toBeUndefined();
});

test('without the permission to read CRDs, the check says so once and ends', async () => {
  const { begin, kube, kinds, said, counts } = env(clusters, operations);
  kube.forbid('get', 'CustomResourceDefinition');
  expect(await (await begin()).checking).toBe(true);
  expect([kinds.notReadyReason(), said.length, counts]).toEqual([undefined, 1, []]);
  expect(said[0]).toMatch(/^info: the operator is not allowed to read them: .*forbidden/);
});

test('while the API server is down, the operator waits and says why', async () => {
  const { begin, clock, kube, kinds, counts } = env(clusters, operations);
  kube.fail({ verb: 'get', error: new KubeError('Unavailable', 'away') });
  const { checking } = await begin();
  expect([kinds.notReadyReason(), counts]).toEqual(['the operator waits until it can read its CRDs: away', []]);
  await clock.advance(2_000);
  expect(await checking).toBe(true);
  expect(counts).toEqual([0]);
});

test('a 401 does not end the check', async () => {
  const { begin, clock, kube, counts } = env(clusters, operations);
  kube.fail({ verb: 'get', error: new KubeError('Forbidden', 'get CustomResourceDefinition a: Unauthorized') });
  const { checking } = await begin();
  await clock.advance(2_000);
  expect([await checking, counts]).toEqual([true, [0]]);
});

test('before the first answer, the replica is not ready', () => {
  expect(env().kinds.notReadyReason()).toBe('the operator has not read its CRDs yet');
});

test('an operator that stops while it waits never begins to work', async () => {
  const { begin, stop } = env();
  const { checking } = await begin();
  stop();
  expect(await checking).toBe(false);
});
