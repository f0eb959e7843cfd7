// Injectors and schedulers act on labels and annotations only when a Pod is created. So a patch of them cannot repair a
// member, and one that stays without clients gets a new Pod.
import { expect, test } from '@jest/globals';
import { annotations } from '../../../../../../src/crd/labels.ts';
import { podKind, type Pod } from '../../../../../../src/kube/objects.ts';
import { mutating } from '../../../../../support/fakes/admission.ts';
import type { PodFault } from '../../../../../support/fakes/pod-faults.ts';
import { createSettled, editSpec, listAll } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const key = 'example.com/inject';
const withValue = (value: string | null) => ({ pod: { annotations: { [key]: value } } });
const closedWindow = { maintenance: { windows: [{ schedule: '0 2 * * *', duration: '1h' }] } };

const injectsAgent = mutating(podKind, ({ metadata, spec }, { old }) => {
  if (old === undefined && metadata?.annotations?.[key] === 'true')
    spec?.containers.push({ name: 'agent', image: 'agent:1' });
});
const hasAgent = ({ spec }: Pod): boolean => spec?.containers.some(({ name }) => name === 'agent') === true;

const uidsOf = async (env: TestEnv) => (await listAll(env, podKind)).map(({ metadata }) => metadata?.uid);
const notesOf = async (env: TestEnv) =>
  (await listAll(env, podKind)).flatMap(({ metadata }) => metadata?.annotations?.[annotations.metadataChangedAt] ?? []);

async function runFor(env: TestEnv, operator: TestOperator, seconds: number): Promise<void> {
  for (const end = env.now + seconds * 1000; env.now < end; env.now += 3_000) {
    await operator.pass();
    await env.moves();
  }
}

/** The annotation has reached all Pods in place, and one member has got a new Pod since. */
async function withOneNewPod(prepare: (env: TestEnv) => void) {
  const env = new TestEnv();
  env.kubelet.nodes = 3;
  env.kubelet.faultOf = () => undefined;
  await createSettled(env, { size: 3, ...closedWindow });
  const operator = new TestOperator(env);
  await editSpec(env, withValue('true'));
  await untilSettled(env, operator);
  prepare(env);
  const { leader, members = [] } = (await env.cluster()).status ?? {};
  const name = members.find((m) => m.name !== leader)?.name ?? '';
  env.others.deleteBy(podKind, { ...at, name }, 'Background');
  await runFor(env, operator, 30);
  return { env, operator, before: await uidsOf(env) };
}

test.each<[PodFault, string | null]>([
  [{ kind: 'containerUnready', container: 'agent' }, null],
  [{ kind: 'containerUnready', container: 'agent' }, 'false'],
  [{ kind: 'notScheduled' }, null],
  [{ kind: 'hangs' }, null],
])('a member with the fault %j gets a new Pod when the annotation becomes %s', async (fault, value) => {
  const { env, operator, before } = await withOneNewPod((each) => {
    each.policy = injectsAgent;
    each.kubelet.faultOf = (pod) => (hasAgent(pod) ? fault : undefined);
  });
  await editSpec(env, withValue(value));
  await runFor(env, operator, 75);
  expect((await env.cluster()).status?.readyMembers).toBe(3);
  expect((await uidsOf(env)).filter((uid) => !before.includes(uid))).toHaveLength(1);
  await expectCompleteCluster(env, 3);
});

test('a member that the patch repairs keeps its Pod, and loses the note', async () => {
  const { env, operator, before } = await withOneNewPod((each) => {
    each.policy = injectsAgent;
    each.kubelet.faultOf = (pod) =>
      hasAgent(pod) && pod.metadata?.annotations?.[key] === 'true'
        ? { kind: 'containerUnready', container: 'agent' }
        : undefined;
  });
  await editSpec(env, withValue(null));
  await runFor(env, operator, 75);
  expect(await uidsOf(env)).toEqual(before);
  expect(await notesOf(env)).toEqual([]);
});

test('a value that admission overrides is no change of the spec, so a slow Pod keeps starting', async () => {
  const { env, operator, before } = await withOneNewPod((each) => {
    each.policy = mutating(podKind, ({ metadata }) => Object.assign(metadata?.annotations ?? {}, { [key]: 'other' }));
    each.kubelet.faultOf = ({ spec }) => (spec?.nodeName === undefined ? { kind: 'notScheduled' } : undefined);
  });
  await runFor(env, operator, 120);
  expect(await uidsOf(env)).toEqual(before);
  expect(await notesOf(env)).toEqual([]);
});
