// Refusals of Kubernetes or etcd: the status shows them steadily, and the operator tries again more and more rarely.
import { describe, expect, test } from '@jest/globals';
import { feederClient } from '../../../../src/agent/protocol/feeder-client.ts';
import { ClusterMemory } from '../../../../src/controllers/cluster/memory.ts';
import { reconcileCluster, type Ports } from '../../../../src/controllers/cluster/reconcile.ts';
import { annotations as notes, labels } from '../../../../src/crd/labels.ts';
import { EtcdError, KubeError } from '../../../../src/errors.ts';
import type { Etcd } from '../../../../src/etcd/etcd.ts';
import { claimKind, podKind } from '../../../../src/kube/objects.ts';
import { agentSource } from '../../../support/builders/agents.ts';
import { untilSettled } from '../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../support/loop/loop.ts';
import { settings } from './desired/example.ts';

const key = `${at.namespace}/${at.name}`;

/** `pass` returns after how many milliseconds the operator looks again. Undefined: the queue backs off. */
class Watched {
  readonly memory = new ClusterMemory(() => false);
  readonly errors: unknown[] = [];
  readonly #ground: TestEnv;
  readonly #etcd: Etcd;

  constructor(ground: TestEnv, etcd: Etcd = ground.etcd) {
    this.#ground = ground;
    this.#etcd = etcd;
  }

  async pass(): Promise<number | undefined> {
    let next: number | undefined;
    const { kube } = this.#ground;
    const ports: Ports = {
      sources: {
        feeders: feederClient,
        kube,
        etcd: this.#etcd,
        settings,
        agents: agentSource,
        now: () => this.#ground.now,
      },
      actors: { feeders: feederClient, kube, etcd: this.#etcd, mayWrite: () => undefined, onStep: () => undefined },
      memory: this.memory,
      later: (_, ms) => (next = ms),
      onDecision: () => undefined,
      onObservation: () => undefined,
      onAccess: () => undefined,
    };
    await reconcileCluster(ports, key).catch((error: unknown) => this.errors.push(error));
    return next;
  }
}

const status = async (ground: TestEnv) => (await ground.cluster()).status;

async function settledAt(size: number): Promise<TestEnv> {
  const ground = new TestEnv();
  await ground.create(size);
  await untilSettled(ground, new TestOperator(ground));
  return ground;
}

async function onePodGone(ground: TestEnv): Promise<string> {
  const [pod] = (await ground.others.list(podKind, {})).items;
  const name = pod?.metadata?.name ?? '';
  ground.others.remove(podKind, { ...at, name });
  return name;
}

describe('a Pod that Kubernetes refuses', () => {
  test('because of an exceeded quota: the cluster is Degraded until it ends, and the status does not change meanwhile', async () => {
    const ground = await settledAt(1);
    await onePodGone(ground);
    const operator = new Watched(ground);
    const words = 'pods "x" is forbidden: exceeded quota';
    const seen: unknown[] = [];
    const version = async () => (await ground.cluster()).metadata?.resourceVersion;
    let written: string | undefined;
    for (let i = 0; i < 8; i += 1) {
      ground.kube.fail({ verb: 'create', kind: 'Pod', error: new KubeError('Forbidden', words) });
      await operator.pass();
      seen.push((await status(ground))?.conditions?.find((c) => c.type === 'Degraded')?.reason);
      if (i === 2) written = await version();
    }
    expect(seen.slice(1)).toEqual(Array.from({ length: 7 }, () => 'Forbidden'));
    expect(await version()).toBe(written);
    expect(operator.errors).toHaveLength(8);
    await operator.pass();
    await operator.pass();
    const degraded = (await status(ground))?.conditions?.find((c) => c.type === 'Degraded');
    expect(degraded?.reason).not.toBe('Forbidden');
  });

  test('because a webhook is down: the status says so', async () => {
    const ground = await settledAt(1);
    await onePodGone(ground);
    const operator = new Watched(ground);
    for (let i = 0; i < 2; i += 1) {
      const error = new KubeError('Unavailable', 'create Pod: failed calling webhook "policy"');
      ground.kube.fail({ verb: 'create', kind: 'Pod', error });
      await operator.pass();
    }
    expect((await status(ground))?.plan?.next).toContain('failed calling webhook "policy"');
  });
});

test('if another Pod has the name of a member, the operator soon tries only every 5 s to create it, and the status says why', async () => {
  const ground = await settledAt(1);
  const [pod] = (await ground.others.list(podKind, {})).items;
  const name = pod?.metadata?.name ?? '';
  const foreign = { ownerReferences: [], labels: { [labels.cluster]: 'another' } };
  await ground.others.patch(podKind, { ...at, name }, { metadata: foreign });
  const operator = new Watched(ground);
  const waits: (number | undefined)[] = [];
  for (let i = 0; i < 60; i += 1) {
    waits.push(await operator.pass());
    ground.now += 2_000;
  }
  expect(waits.at(0)).toBe(200);
  expect(waits.at(-1)).toBe(5_000);
  expect((await status(ground))?.plan?.next).toMatch(/already exists/i);
});

test('the status shows the fault of a rule that throws', async () => {
  const ground = await settledAt(1);
  const name = await onePodGone(ground);
  const annotations = { [notes.version]: '9.9.9' };
  await ground.others.patch(claimKind, { ...at, name }, { metadata: { annotations } });
  const operator = new Watched(ground);
  await operator.pass();
  expect((await status(ground))?.plan).toMatchObject({ kind: 'Stalled', reason: 'Bug' });
  expect((await status(ground))?.plan?.message).toContain('9.9.9');
  expect(operator.errors).toHaveLength(1);
});

test('after a refusal of etcd the operator first tries again at once, and later more rarely', async () => {
  const ground = await settledAt(1);
  await ground.resize(3);
  const refuse = () => Promise.reject(new EtcdError('UnhealthyCluster', 'unhealthy cluster'));
  const etcd = new Proxy(ground.etcd, {
    get: (target, name) => {
      if (name === 'addLearner') return refuse;
      const value: unknown = Reflect.get(target, name, target);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
  const operator = new Watched(ground, etcd);
  const waits: (number | undefined)[] = [];
  for (let i = 0; i < 80; i += 1) {
    const wait = await operator.pass();
    if ((await status(ground))?.plan?.reason === 'AddingLearner') waits.push(wait);
    await ground.moves();
  }
  expect(waits.slice(0, 2)).toEqual([200, 200]);
  expect(waits.at(-1)).toBe(5_000);
});
