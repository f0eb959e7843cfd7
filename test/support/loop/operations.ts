// EtcdOperations in tests, and their controller for tests of the whole loop.
import { expect } from '@jest/globals';
import { runReconcile } from '../../../src/controllers/runtime/generic-controller.ts';
import type { EtcdOperation, EtcdOperationSpec } from '../../../src/crd/schema/etcdoperation.ts';
import { etcdOperations } from '../../../src/crd/kinds.ts';
import { KubeError } from '../../../src/errors.ts';
import { operationController } from '../../../src/controllers/operation/controller.ts';
import type { OperationPlan } from '../../../src/controllers/operation/plan.ts';
import { agentSource } from '../builders/agents.ts';
import { at, type WriteInterceptor, type TestEnv } from './loop.ts';
import { ControllerHarness } from './controller-harness.ts';
import type { Reconciler } from './loop-end.ts';

/** Builds an EtcdOperation spec for the test cluster, of type Restart unless `changes` names another. */
export const restartSpec = (changes: Partial<EtcdOperationSpec> = {}): EtcdOperationSpec => ({
  clusterName: at.name,
  type: 'Restart',
  ignoreWindow: false,
  ...changes,
});

/**
 * Expects an operation's plan to have this kind and reason, and its message to match the snapshot in
 * test/fixtures/words: no other screen shows it.
 */
export function expectProgress(plan: OperationPlan, expected: string): void {
  expect('reason' in plan ? `${plan.kind} ${plan.reason}` : plan.kind).toBe(expected);
  expect('message' in plan ? plan.message : '').toMatchSnapshot();
}

/** Creates an EtcdOperation, by default a Restart. Advances the clock a second first, so that all Pods are older. */
export async function createOperation(
  env: TestEnv,
  name: string,
  changes: Partial<EtcdOperationSpec> = {},
): Promise<void> {
  env.now += 1_000;
  await env.others.create(etcdOperations, { metadata: { ...at, name }, spec: restartSpec(changes) });
}

/** Reads the EtcdOperation with this name. Undefined if it does not exist. */
export async function operationOf(env: TestEnv, name: string): Promise<EtcdOperation | undefined> {
  try {
    return await env.others.get(etcdOperations, { ...at, name });
  } catch (error) {
    if (error instanceof KubeError && error.code === 'NotFound') return undefined;
    throw error;
  }
}

/** Whether the EtcdOperation with this name has succeeded. */
export const hasOperationSucceeded = async (env: TestEnv, name: string): Promise<boolean> =>
  (await operationOf(env, name))?.status?.result === 'Succeeded';

/** Runs the EtcdOperation controller on demand. `pass` reconciles each operation once. */
export class OperationControllerHarness extends ControllerHarness {
  readonly #env: TestEnv;

  constructor(env: TestEnv, around?: WriteInterceptor) {
    const sources = { kube: env.kube, agents: agentSource, now: () => env.now };
    super(env, (ports, key) => runReconcile(operationController, { ...ports, sources }, key), around);
    this.#env = env;
  }

  async pass(): Promise<void> {
    const { items } = await this.#env.others.list(etcdOperations, { namespace: at.namespace });
    for (const { metadata } of items) await this.reconcileKey(`${at.namespace}/${metadata?.name ?? ''}`);
  }
}

/**
 * Combines the cluster controller and the EtcdOperation controller into one reconciler. They stop together, as in one
 * process.
 */
export const withOperations = (operator: Reconciler, operations: OperationControllerHarness) => ({
  get isStopped(): boolean {
    return operator.isStopped;
  },
  async pass(): Promise<void> {
    await operator.pass();
    if (!operator.isStopped) await operations.pass();
  },
});
