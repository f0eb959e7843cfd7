// A restore in place stops serving members only after the container runtime has run the new etcd containers, unless
// that check cannot run.
import { beforeAll, describe, expect, test } from '@jest/globals';
import { etcdOperations } from '../../../../../../src/crd/kinds.ts';
import { labels } from '../../../../../../src/crd/labels.ts';
import { KubeError } from '../../../../../../src/errors.ts';
import { podKind, type Pod } from '../../../../../../src/kube/objects.ts';
import { fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { admitsAll, mutating, refusing } from '../../../../../support/fakes/admission.ts';
import { isImagePod, nodeOf } from '../../../../../support/fakes/images.ts';
import { createSettled, listAll } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { createOperation } from '../../../../../support/loop/operations.ts';
import { addOperatorPod, addSnapshot } from '../../../../../support/loop/restored.ts';
import { commandsIn, lintMessages } from '../../../../../support/wording.ts';

let settled: TestEnv;
let clusterID: string;

const statusOf = async (env: TestEnv) => (await env.cluster()).status;
const preflightPods = async (env: TestEnv) => (await listAll(env, podKind)).filter(isImagePod);

beforeAll(async () => {
  settled = new TestEnv();
  settled.kubelet.nodes = 9;
  settled.kubelet.faultOf = () => undefined;
  await addOperatorPod(settled);
  await addSnapshot(settled);
  await createSettled(settled, { size: 3 });
  clusterID = (await statusOf(settled))?.clusterID ?? '';
});

async function restoring(): Promise<TestEnv> {
  const env = new TestEnv(settled);
  await createOperation(env, 'back', { type: 'Restore', clusterID, restore: fromSnapshot });
  return env;
}

/** Reconciles until the condition holds. Each pass takes `stepMs` more. */
const until = (env: TestEnv, isSo: () => Promise<boolean>, stepMs = 1_000) =>
  reconcileUntil(env, new TestOperator(env), async () => {
    env.now += stepMs;
    return isSo();
  });

/** The status when the restore stalls, or stops the old members. */
async function untilDecided(env: TestEnv, stepMs?: number) {
  const isDecided = async () => {
    const status = await statusOf(env);
    return status?.plan?.kind === 'Stalled' || status?.clusterID !== clusterID;
  };
  await until(env, isDecided, stepMs);
  return statusOf(env);
}

async function expectRestored(env: TestEnv): Promise<void> {
  await until(env, async () => {
    const status = await statusOf(env);
    return status?.plan?.kind === 'Settled' && status.clusterID !== clusterID;
  });
  expect(await preflightPods(env)).toEqual([]);
  expect(env.etcd.violations).toEqual([]);
}

/** Selects only members, so the preflight Pod has the profile only as a copy. */
const assignsProfile = mutating(podKind, ({ metadata, spec }, { old }) => {
  if (old !== undefined || metadata?.labels?.[labels.member] !== metadata?.name) return;
  const seccompProfile = { type: 'Localhost', localhostProfile: 'missing.json' };
  Object.assign(spec?.containers[0]?.securityContext ?? {}, { seccompProfile });
});

async function withMissingProfile(): Promise<TestEnv> {
  const env = await restoring();
  env.policy = assignsProfile;
  env.kubelet.faultOf = ({ spec }) =>
    spec?.containers[0]?.securityContext?.seccompProfile?.type === 'Localhost' ? { kind: 'runtimeRefuses' } : undefined;
  return env;
}

describe('the old members keep serving while the runtime refuses the new etcd container', () => {
  const stall = { kind: 'Stalled', reason: 'NewMemberStuck', message: expect.stringContaining('missing.json') };

  test('until the policy is corrected, and the command of the action is run', async () => {
    const env = await withMissingProfile();
    const status = await untilDecided(env);
    expect(status).toMatchObject({ clusterID, readyMembers: 3, plan: stall });
    expect(lintMessages(status?.plan)).toEqual([]);
    env.policy = admitsAll;
    const name = commandsIn(status?.plan).at(-1)?.split(' ').at(-1) ?? '';
    env.others.deleteBy(podKind, { ...at, name }, 'Background');
    await expectRestored(env);
  });

  test('until the nodes are repaired', async () => {
    const env = await withMissingProfile();
    expect(await untilDecided(env)).toMatchObject({ clusterID, plan: stall });
    env.kubelet.faultOf = () => undefined;
    await expectRestored(env);
  });

  test('also if the preflight Pods are deleted', async () => {
    const env = await withMissingProfile();
    await untilDecided(env);
    env.now += 600_000;
    for (const { metadata } of await preflightPods(env))
      env.others.remove(podKind, { ...at, name: metadata?.name ?? '' });
    await new TestOperator(env).pass();
    expect(await untilDecided(env)).toMatchObject({ clusterID, plan: stall });
  });

  test('also on the node of a joining member alone', async () => {
    const env = await restoring();
    env.kubelet.brokenRestore = { phase: 'Pending' };
    await until(env, async () => (await preflightPods(env)).length > 0);
    const [first] = (await preflightPods(env)).map(nodeOf);
    env.kubelet.faultOf = (pod) => (nodeOf(pod) === first ? undefined : { kind: 'runtimeRefuses' });
    await until(env, async () => (await preflightPods(env)).length === 3);
    env.kubelet.brokenRestore = undefined;
    expect(await untilDecided(env)).toMatchObject({ clusterID, plan: stall });
  });

  test('and a cancellation leaves no preflight Pod', async () => {
    const env = await withMissingProfile();
    await untilDecided(env);
    env.others.remove(etcdOperations, { ...at, name: 'back' });
    await until(env, async () => (await statusOf(env))?.plan?.kind === 'Settled');
    expect(await preflightPods(env)).toEqual([]);
  });
});

test('a preflight Pod runs beside the restore Pod, is no member, and has no PVC, ticket or arguments', async () => {
  const env = await restoring();
  env.kubelet.brokenRestore = { phase: 'Pending' };
  await until(env, async () => (await preflightPods(env)).length === 3);
  for (const { metadata, spec } of await preflightPods(env)) {
    expect(metadata?.labels).not.toHaveProperty([labels.clusterUID]);
    expect(JSON.stringify(spec)).not.toMatch(/persistentVolumeClaim|-ticket|"args"/);
    expect(spec?.containers.map(({ command }) => command)).toEqual([['/usr/local/bin/etcd', '--version']]);
  }
});

describe('a restore goes on without the check', () => {
  const failsWebhook = mutating(podKind, (pod) => {
    if (isImagePod(pod)) throw new KubeError('Unavailable', 'failed calling webhook');
  });
  const hasImage = (reason: string) => (env: TestEnv) => {
    env.kubelet.images.is('other', { reason, message: '' });
    env.policy = mutating(podKind, (pod: Pod) => {
      if (isImagePod(pod)) Object.assign(pod.spec?.containers[0] ?? {}, { image: 'other' });
    });
  };

  // The seconds count from the complete data. A limit of 20 shows that the timeout of 30 s is not awaited.
  test.each<[string, number, (env: TestEnv) => unknown]>([
    [
      'is refused',
      20,
      (env) => (env.policy = refusing(podKind, ({ object }) => labels.imagesFor in { ...object.metadata.labels })),
    ],
    ['finds no room', 20, (env) => (env.kubelet.images.areNodesFull = true)],
    ['alone cannot pull its image', 20, hasImage('ErrImagePull')],
    ['cannot be created for 30 s', 45, (env) => (env.policy = failsWebhook)],
    ['makes no progress for five minutes', 320, hasImage('ContainerCreating')],
  ])('if the preflight Pod %s', async (_, maxSeconds, hinder) => {
    const env = await restoring();
    hinder(env);
    await until(env, async () => (await statusOf(env))?.plan?.message.includes('The data is complete') === true);
    const start = env.now;
    expect((await untilDecided(env, maxSeconds > 100 ? 5_000 : 1_000))?.clusterID).toBeUndefined();
    expect((env.now - start) / 1000).toBeLessThan(maxSeconds);
    await expectRestored(env);
  });

  test('if no client can write', async () => {
    const env = new TestEnv(settled);
    const old = (await statusOf(env))?.members?.map(({ name }) => name) ?? [];
    env.kubelet.faultOf = ({ metadata }) => (old.includes(metadata?.name ?? '') ? { kind: 'hangs' } : undefined);
    await until(env, async () => (await statusOf(env))?.readyMembers === 0, 3_000);
    await createOperation(env, 'back', { type: 'Restore', clusterID, restore: fromSnapshot });
    await until(env, async () => {
      expect(await preflightPods(env)).toEqual([]);
      expect((await statusOf(env))?.plan?.message).not.toContain('checks');
      return (await statusOf(env))?.clusterID !== clusterID;
    });
  });
});
