// The controller of EtcdOperations against a fake API server, for the types with an agent. The test plays the agent.
import type { KeysTask } from '../../../src/agent/protocol/keys-task.ts';
import { agentContainer, type AgentAnswer } from '../../../src/agent/protocol/task.ts';
import { operationController } from '../../../src/controllers/operation/controller.ts';
import { runReconcile } from '../../../src/controllers/runtime/generic-controller.ts';
import type { EtcdOperationSpec } from '../../../src/crd/schema/etcdoperation.ts';
import { etcdOperations } from '../../../src/crd/kinds.ts';
import { labels } from '../../../src/crd/labels.ts';
import { podKind, type Pod } from '../../../src/kube/objects.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { agentSource } from '../builders/agents.ts';
import { historyJustEnabled, type HistoryTestEnv } from './history.ts';
import { ControllerHarness } from './controller-harness.ts';
import type { WriteInterceptor } from './loop.ts';

/** Namespace and name of the EtcdOperation under test. */
export const at = { namespace: 'prod', name: 'back' };

/** The controller keeps nothing, so each pass is that of a new operator. */
export class Asked extends ControllerHarness {
  readonly env: HistoryTestEnv;

  constructor(env: HistoryTestEnv, around?: WriteInterceptor) {
    const sources = { kube: env.kube, agents: agentSource, now: () => env.now };
    super(env, (ports, key) => runReconcile(operationController, { ...ports, sources }, key), around);
    this.env = env;
  }

  /** Resolves to the result or to whether a person must act, and the reason. */
  async pass(times = 2): Promise<string> {
    for (let n = 0; n < times; n += 1) await this.reconcileKey('prod/back');
    const { result, conditions: [ready, , stalled] = [] } = (await this.status()) ?? {};
    return `${result ?? (stalled?.status === 'True' ? 'Stalled' : 'Open')} ${ready?.reason ?? ''}`;
  }

  async status() {
    return (await this.env.others.get(etcdOperations, at)).status;
  }

  /** Those that are not being deleted. */
  async agents(): Promise<readonly Pod[]> {
    const { items } = await this.env.others.list(podKind, { labels: { [labels.operation]: at.name } });
    return items.filter(({ metadata }) => metadata?.deletionTimestamp === undefined);
  }

  async tasks(): Promise<readonly KeysTask[]> {
    return (await this.agents()).map(({ spec }) => JSON.parse(spec?.containers[0]?.env?.[0]?.value ?? ''));
  }

  /** Sets the state of the newest agent's container. */
  async agentIs(state: object): Promise<void> {
    const createdAt = ({ metadata }: Pod) => Date.parse(metadata?.creationTimestamp ?? '');
    const [newest] = (await this.agents()).toSorted((a, b) => createdAt(b) - createdAt(a));
    const pod = { ...at, name: newest?.metadata?.name ?? '' };
    const patch = { metadata: {}, status: { containerStatuses: [{ name: agentContainer, state }] } };
    await this.env.others.patch(podKind, pod, { spec: { nodeName: 'node-1' } });
    await this.env.others.patch(podKind, pod, patch, 'status');
  }

  /** Without an answer, the agent was killed. */
  async agentEnds(answer?: AgentAnswer): Promise<string> {
    const end = answer === undefined ? { exitCode: 137, reason: 'Error' } : { message: JSON.stringify(answer) };
    await this.agentIs({ terminated: { exitCode: 0, finishedAt: rfc3339(this.env.now), ...end } });
    return this.pass();
  }
}

/** Creates a healthy cluster with a continuous backup, and an EtcdOperation for it. */
export async function ask(task: Partial<EtcdOperationSpec>): Promise<Asked> {
  const { env } = await historyJustEnabled();
  await env.patchClusterStatus({ size: 3, readyMembers: 3, quota: '1.5Gi' });
  const spec = { clusterName: 'shop', type: 'RestoreKeys', ignoreWindow: false, ...task } as const;
  await env.others.create(etcdOperations, { metadata: at, spec });
  return new Asked(env);
}
