// A cluster with fakes around it, and an operator. After every reconcile the status is compared with the real state.
import { natureOf } from '../../../src/crd/reasons.ts';
import type { EtcdClusterStatus, MemberStatus } from '../../../src/crd/schema/etcdcluster.ts';
import { claimKind, podKind, type Kind, type KubeObject } from '../../../src/kube/objects.ts';
import type { SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import { createCluster, editSpec } from '../loop/lifecycle.ts';
import { reconcileUntil } from '../loop/loop-end.ts';
import { at, TestEnv, sequentialRandom, TestOperator } from '../loop/loop.ts';
import type { EventContent } from '../../../src/kube/events.ts';
import { expectAccurateStatus, actualStateOf } from './truth.ts';

/**
 * A simulated cluster with an operator, for status tests. Each tick reconciles, and checks the reported status against
 * the real state of the fakes.
 */
export class Scene {
  readonly env = new TestEnv();
  readonly operator = new TestOperator(this.env, undefined, { random: sequentialRandom() });
  #before: readonly EventContent[] = [];

  constructor() {
    this.env.kubelet.nodes = 3;
  }

  /** Creates the cluster, and waits until it is settled. */
  async begin(changes: SpecChanges): Promise<void> {
    await createCluster(this.env, changes);
    await reconcileUntil(this.env, this.operator, async () => isSteady((await this.status()).plan));
    await this.operator.pass();
    this.#before = [...this.operator.events];
  }

  /** Reconciles once, checks the status against the real state, and advances the fakes by two seconds. */
  async tick(): Promise<void> {
    const truth = await actualStateOf(this.env);
    await this.operator.pass();
    if (this.operator.accessDenied === undefined) expectAccurateStatus(truth, await this.env.cluster());
    await this.env.moves();
  }

  async ticks(count: number): Promise<void> {
    for (let i = 0; i < count; i += 1) await this.tick();
  }

  async until(reason: string): Promise<void> {
    for (let i = 0; i < 60; i += 1) {
      await this.tick();
      if ((await this.status()).plan?.reason === reason) return;
    }
    const { plan } = await this.status();
    throw new Error(`never ${reason}, but ${plan?.reason ?? ''}: ${plan?.message ?? ''}`);
  }

  /** Advances the clock, and reconciles often enough that no timer is reset. */
  async advanceMinutes(count: number): Promise<void> {
    for (let i = 0; i < count * 2; i += 1) {
      this.env.now += 28_000;
      await this.tick();
    }
  }

  /** Lines of the status that change during the next observations, in which nothing happens. */
  async statusChanges(meanwhile: (i: number) => Promise<void>): Promise<readonly string[]> {
    const changed: string[] = [];
    for (let i = 0; i < 5; i += 1) {
      this.env.now += 1_000;
      await meanwhile(i);
      const before = await this.#lines();
      await this.operator.pass();
      changed.push(...(await this.#lines()).filter((line) => !before.includes(line)));
    }
    return changed;
  }

  async #lines(): Promise<readonly string[]> {
    const { conditions = [], ...rest } = await this.status();
    return [...conditions, ...Object.entries(rest)].map((part) => JSON.stringify(part));
  }

  get events(): readonly EventContent[] {
    return this.operator.events.slice(this.#before.length);
  }

  async status(): Promise<EtcdClusterStatus> {
    return (await this.env.cluster()).status ?? { observedGeneration: -1 };
  }

  async members(is: (m: MemberStatus) => boolean = () => true): Promise<readonly string[]> {
    return ((await this.status()).members ?? []).filter(is).map(({ name }) => name);
  }

  async follower(): Promise<string> {
    return (await this.members((m) => m.role === 'voter' && m.leader !== true))[0] ?? '';
  }

  async leader(): Promise<string> {
    return (await this.members((m) => m.leader === true))[0] ?? '';
  }

  async learner(): Promise<string> {
    return (await this.members((m) => m.role === 'learner'))[0] ?? '';
  }

  host(member: string): string {
    return this.env.kubelet.addressOf(member);
  }

  edit(spec: object): Promise<void> {
    return editSpec(this.env, spec);
  }

  async remove<T extends KubeObject>(kind: Kind<T>, name: string): Promise<void> {
    await this.env.others.delete(kind, kind.namespaced ? { ...at, name } : { name }, '');
  }

  async loseVolume(member: string): Promise<void> {
    await this.remove(claimKind, member);
    await this.remove(podKind, member);
  }
}

/** Whether `status.plan` shows a cluster at rest: settled, or in a state that the spec asks for, such as paused. */
const isSteady = (plan: EtcdClusterStatus['plan']): boolean =>
  plan?.kind === 'Settled' || natureOf(plan?.reason ?? '') === 'purpose';
