// Which settings the next Pod of a member gets, and where they come from.
import { expect, test } from '@jest/globals';
import { specHashOf } from '../../../../../src/controllers/cluster/assess/rollout/canary.ts';
import { settingsFor } from '../../../../../src/controllers/cluster/assess/settings.ts';
import {
  pickPodSpecFields,
  podSettingsHashOf,
} from '../../../../../src/controllers/cluster/observed/last-good-spec.ts';
import { planCluster } from '../../../../../src/controllers/cluster/plan.ts';
import { clusterStatusOf } from '../../../../../src/controllers/cluster/report/status.ts';
import { dumpOf } from '../../../../../src/explain/dump.ts';
import { explainEdit } from '../../../../support/edit-preview.ts';
import {
  claim,
  latched,
  members,
  nameOf,
  noPod,
  observed,
  withSpec,
  withStatus,
  type Modifier,
} from '../../../../support/builders/observed.ts';
import { specChanged, upToDate } from '../../../../support/builders/rollouts.ts';

const before = observed().cluster.spec;
const edited = [
  members(upToDate('a'), upToDate('b'), upToDate('c', noPod())),
  withStatus({ lastSettings: JSON.stringify(pickPodSpecFields(before)) }),
  specChanged,
];
const canaryIsC: Modifier = (o) => withStatus({ trial: { member: nameOf('c'), specHash: specHashOf(o) } })(o);
const deferred: Modifier = (o) => withStatus({ deferredSpecHash: podSettingsHashOf(o.cluster.spec) })(o);
const editedAgain = withSpec({ etcd: { ...before.etcd, snapshotCount: 20_000 } });

test.each<[string, readonly Modifier[], string, string, 'edit' | 'last settings']>([
  ['an edit', [], 'a', 'spec', 'edit'],
  ['the canary', [canaryIsC], 'c', 'spec', 'edit'],
  ['a member beside the canary', [canaryIsC], 'a', 'canary', 'last settings'],
  ['a new member beside the canary', [canaryIsC], 'd', 'canary', 'last settings'],
  ['an edit that a restore defers', [deferred], 'a', 'deferred', 'last settings'],
  ['another edit after a deferred one', [deferred, editedAgain], 'a', 'spec', 'edit'],
  [
    'another type of auth token',
    [withSpec({ etcd: { ...before.etcd, extraArgs: { 'auth-token': 'jwt' } } })],
    'a',
    'authToken',
    'last settings',
  ],
])('%s', (_, modifiers, short, origin, gets) => {
  const o = observed(...edited, ...modifiers);
  const m = o.members.find(({ name }) => name === nameOf(short));
  const found = settingsFor(o, m);
  const { resources } = gets === 'edit' ? o.cluster.spec : before;
  expect([found.origin, found.spec.resources]).toEqual([origin, resources]);
});

test('a new member gets the grown size, and one with a smaller volume keeps its size', () => {
  const small = upToDate('a', claim({ capacity: 2 ** 33 }));
  const o = { ...observed(members(small)), grownSize: '64Gi' };
  const sizes = [undefined, small].map((m) => settingsFor(o, m).spec.storage.size);
  expect(sizes).toEqual(['64Gi', String(2 ** 33)]);
});

test('the status keeps a deferral until another edit', () => {
  const recorded = [observed(...edited, deferred), observed(...edited, deferred, editedAgain)].map(
    (o) => clusterStatusOf(o, planCluster(o)).deferredSpecHash,
  );
  expect(recorded).toEqual([expect.any(String), undefined]);
});

test('the forecast of an edit compares what the user wrote, also after the volumes have grown', () => {
  const grown = upToDate('a', claim({ capacity: 2 ** 36 }), latched({ grownSize: '64Gi' }));
  const o = { ...observed(members(grown)), grownSize: '64Gi' };
  const spec = { ...before, storage: { ...before.storage, size: '32Gi' } };
  expect(explainEdit(dumpOf(o), { ...o.cluster, spec })).toMatch(/spec\.storage\.size +8Gi +-> +32Gi/);
});
