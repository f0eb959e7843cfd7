// The policies and Pod faults of the fakes show as they do in Kubernetes. The operator does not run meanwhile.
import { expect, test } from '@jest/globals';
import { findPodCondition, podKind, type Pod } from '../../../../../../src/kube/objects.ts';
import {
  injectsSidecar,
  injectsVariable,
  mirror,
  refusing,
  rewritesImages,
} from '../../../../../support/fakes/admission.ts';
import type { PodFault } from '../../../../../support/fakes/pod-faults.ts';
import { createSettled, listAll } from '../../../../../support/loop/lifecycle.ts';
import { at, TestEnv } from '../../../../../support/loop/loop.ts';

const settled = new TestEnv();
settled.kubelet.faultOf = () => undefined;
settled.policy = injectsSidecar('proxy');
await createSettled(settled, {});
const name = (await listAll(settled, podKind))[0]?.metadata?.name ?? '';
const first = { ...at, name };
const label = { metadata: { labels: { team: 'a' } } };

async function after(env: TestEnv, moves: number): Promise<Pod> {
  for (let i = 0; i < moves; i += 1) await env.moves();
  return env.others.get(podKind, first);
}

test('an image that a policy changes in a patch restarts the container, and a dry run only shows it', async () => {
  const env = new TestEnv(settled);
  env.policy = rewritesImages;
  const tried = await env.others.patch(podKind, first, { ...label, dryRun: true });
  expect(tried.spec?.containers[0]?.image).toContain(mirror);
  expect((await after(env, 2)).status?.containerStatuses).toMatchObject([{ restartCount: 0 }]);
  await env.others.patch(podKind, first, label);
  expect((await after(env, 2)).status?.containerStatuses).toMatchObject([{ restartCount: 1, ready: true }]);
});

test.each([
  ['Invalid', injectsVariable],
  ['Forbidden', refusing(podKind)],
])('a policy makes a patch and its dry run %s, but no write of the status', async (code, policy) => {
  const env = new TestEnv(settled);
  env.policy = policy;
  await expect(env.others.patch(podKind, first, label)).rejects.toMatchObject({ code });
  await expect(env.others.patch(podKind, first, { ...label, dryRun: true })).rejects.toMatchObject({ code });
  env.kubelet.kill(name);
  expect((await after(env, 1)).status?.containerStatuses).toMatchObject([{ restartCount: 1 }]);
});

test.each<[PodFault, string, number]>([
  [{ kind: 'exits' }, 'False', 2],
  [{ kind: 'hangs' }, 'False', 2],
  [{ kind: 'neverConnects' }, 'True', 2],
  [{ kind: 'cannotDial' }, 'True', 3],
  [{ kind: 'containerUnready', container: 'proxy' }, 'False', 3],
  [{ kind: 'containerCrashes', container: 'proxy' }, 'False', 3],
])('with %j, Ready is %s and %d members are in the quorum, until it ends', async (fault, ready, serving) => {
  const env = new TestEnv(settled);
  const state = async () => [findPodCondition(await after(env, 4), 'Ready')?.status, env.etcd.truth().serving.length];
  env.kubelet.faultOf = ({ metadata }) => (metadata?.name === name ? fault : undefined);
  expect(await state()).toEqual([ready, serving]);
  env.kubelet.faultOf = () => undefined;
  expect(await state()).toEqual(['True', 3]);
});

test('in a Pod that stops slowly, etcd runs until the end of the grace period', async () => {
  const env = new TestEnv(settled);
  env.kubelet.faultOf = () => ({ kind: 'stopsSlowly', ms: 60_000 });
  env.others.deleteBy(podKind, first, 'Background');
  await after(env, 10);
  expect(env.etcd.truth().serving).toHaveLength(3);
  await after(env, 10);
  expect(env.etcd.truth().serving).toHaveLength(2);
  await expect(after(env, 11)).rejects.toMatchObject({ code: 'NotFound' });
});
