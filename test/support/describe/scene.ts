// A cluster with fakes around it, and an operator. After every reconcile the status is compared with the real state.
import { natureOf } from '../../../src/crd/reasons.ts';
import type { EtcdClusterStatus, MemberStatus } from '../../../src/crd/schema/etcdcluster.ts';
import { claims, pods, type Kind, type KubeObject } from '../../../src/kube/objects.ts';
import type { SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import { apply, edit } from '../loop/lifecycle.ts';
import { untilTrue } from '../loop/loop-end.ts';
import { at, Ground, inOrder, Operator } from '../loop/loop.ts';
import type { Told } from '../../../src/kube/events.ts';
import { expectTrue, truthOf } from './truth.ts';

export class Scene {
  readonly ground = new Ground();
  readonly operator = new Operator(this.ground, undefined, { random: inOrder() });
  #before: readonly Told[] = [];

  constructor() {
    this.ground.kubelet.nodes = 3;
  }

  /** Creates the cluster, and waits until it is settled. */
  async begin(changes: SpecChanges): Promise<void> {
    await apply(this.ground, changes);
    await untilTrue(this.ground, this.operator, async () => isOver((await this.status()).plan));
    await this.operator.pass();
    this.#before = [...this.operator.events];
  }

  /** Reconciles once, checks the status against the real state, and advances the fakes by two seconds. */
  async look(): Promise<void> {
    const truth = await truthOf(this.ground);
    await this.operator.pass();
    if (this.operator.accessDenied === undefined) expectTrue(truth, await this.ground.cluster());
    await this.ground.moves();
  }

  async looks(count: number): Promise<void> {
    for (let i = 0; i < count; i += 1) await this.look();
  }

  async until(reason: string): Promise<void> {
    for (let i = 0; i < 60; i += 1) {
      await this.look();
      if ((await this.status()).plan?.reason === reason) return;
    }
    const { plan } = await this.status();
    throw new Error(`never ${reason}, but ${plan?.reason ?? ''}: ${plan?.message ?? ''}`);
  }

  /** Advances the clock, and reconciles often enough that no timer is reset. */
  async minutes(count: number): Promise<void> {
    for (let i = 0; i < count * 2; i += 1) {
      this.ground.now += 28_000;
      await this.look();
    }
  }

  /** Lines of the status that change during the next observations, in which nothing happens. */
  async news(meanwhile: (i: number) => Promise<void>): Promise<readonly string[]> {
    const changed: string[] = [];
    for (let i = 0; i < 5; i += 1) {
      this.ground.now += 1_000;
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

  get events(): readonly Told[] {
    return this.operator.events.slice(this.#before.length);
  }

  async status(): Promise<EtcdClusterStatus> {
    return (await this.ground.cluster()).status ?? { observedGeneration: -1 };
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
    return this.ground.kubelet.addressOf(member);
  }

  edit(spec: object): Promise<void> {
    return edit(this.ground, spec);
  }

  async remove<T extends KubeObject>(kind: Kind<T>, name: string): Promise<void> {
    await this.ground.others.delete(kind, kind.namespaced ? { ...at, name } : { name }, '');
  }

  async loseVolume(member: string): Promise<void> {
    await this.remove(claims, member);
    await this.remove(pods, member);
  }
}

const isOver = (plan: EtcdClusterStatus['plan']): boolean =>
  plan?.kind === 'Settled' || natureOf(plan?.reason ?? '') === 'purpose';
