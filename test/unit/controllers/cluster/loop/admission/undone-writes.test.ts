// Another tool undoes the same write again and again: the status says so, and the operator backs off.
import { expect, test } from '@jest/globals';
import { feederClient } from '../../../../../../src/agent/protocol/feeder-client.ts';
import { reconcileCluster } from '../../../../../../src/controllers/cluster/reconcile.ts';
import { ClusterMemory } from '../../../../../../src/controllers/cluster/memory.ts';
import { serviceKind } from '../../../../../../src/kube/objects.ts';
import { settings } from '../../desired/example.ts';
import { agentSource } from '../../../../../support/builders/agents.ts';
import { untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

/**
 * Passes over a settled cluster. The other tool makes its change before each pass in `isTurn`. Returns the errors of
 * the passes.
 */
async function fight(env: TestEnv, passes: number, isTurn: (pass: number) => boolean): Promise<unknown[]> {
  await env.create(1);
  await untilSettled(env, new TestOperator(env));
  const errors: unknown[] = [];
  const { kube, etcd } = env;
  const memory = new ClusterMemory(() => false);
  for (let i = 0; i < passes; i += 1) {
    // During a back-off the other tool has time for its change.
    if (errors.length > 0 || isTurn(i)) await change(env);
    env.now += 100;
    const ports = {
      sources: { feeders: feederClient, kube, etcd, settings, agents: agentSource, now: () => env.now },
      actors: { feeders: feederClient, kube, etcd, mayWrite: () => undefined, onStep: () => undefined },
      memory,
      later: () => undefined,
      onDecision: () => undefined,
      onObservation: () => undefined,
      onAccess: () => undefined,
    };
    await reconcileCluster(ports, `${at.namespace}/${at.name}`).catch((error: unknown) => errors.push(error));
  }
  return errors;
}

async function expectTold(env: TestEnv): Promise<void> {
  const { status } = await env.cluster();
  const degraded = status?.conditions?.find((c) => c.type === 'Degraded');
  expect(degraded).toMatchObject({ status: 'True', reason: 'Undone' });
  expect(degraded?.message).toContain('spec.type of Service shop-client');
}

const type = (type: string) => ({ metadata: {}, spec: { type } });
const change = (env: TestEnv) => env.others.patch(serviceKind, { ...at, name: 'shop-client' }, type('NodePort'));

test('if another tool changes a Service back each time, the cluster is Degraded and the operator backs off', async () => {
  const env = new TestEnv();
  const errors = await fight(env, 12, () => true);
  // A pass that throws backs off.
  expect(errors.length).toBeGreaterThanOrEqual(6);
  await expectTold(env);
});

test('also if the other tool needs a moment, so that every second pass has nothing to do', async () => {
  const env = new TestEnv();
  const errors = await fight(env, 99, (pass) => pass % 2 === 0);
  expect(errors.length).toBeGreaterThanOrEqual(9);
  await expectTold(env);
});
