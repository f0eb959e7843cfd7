// The feeder of a standby: what it is doing, and which orders it accepts. It remembers nothing over a restart, because the operator repeats its order.
// Danger avoided: an order that arrives late fences the source after the switch was taken back, or drops a newer standby.
// Why like this: docs/decisions/0036-the-feeder-obeys-orders.md
import { randomUUID } from 'node:crypto';
import { milliseconds } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { endAttempts } from './attempt-fence.ts';
import { BaseTaker, type Taken } from './base.ts';
import { Copying } from './copying.ts';
import type { AddressedOrder, FedCopy, FeederState, Order } from '../protocol/feed-task.ts';
import { Lookout } from './lookout.ts';
import { Switch, type SwitchTools } from './switch.ts';
import type { FeedTools } from './tools.ts';
import { beyondComparison, Halt, isAboutSource, shown, Trouble, type Problem } from './trouble.ts';
import { Turns } from './waiting.ts';

const answerWithinMs = 2_000;

/** The timeout of the order EndFence: longer than a failed call and a new connection. */
const endWithinMs = 10_000;

const ageOf = ({ stateTime }: AddressedOrder): number =>
  stateTime === undefined ? 0 : Math.max(0, Date.now() - milliseconds(stateTime));

type OfSwitch = Extract<Order, { readonly operation: string }>;

/** Executes the operator's orders, and reports the state of base, replication and switch. */
export class Feed implements Disposable {
  readonly #run = randomUUID();
  readonly #tools: SwitchTools;
  readonly #lookout: Lookout;
  /** Bases that another one has replaced, and operations that were taken back. */
  readonly #over = new Set<string>();
  #base: BaseTaker | undefined;
  #copying: Copying | undefined;
  #switch: Switch | undefined;

  constructor(tools: FeedTools, stopping: AbortSignal) {
    this.#lookout = new Lookout(tools, {
      following: () =>
        this.#copying?.feeding?.hasBegun === true && !this.#isSwitching ? this.#copying.copy : undefined,
      isSwitching: () => this.#isSwitching,
    });
    this.#tools = { ...tools, atFence: new Turns(), look: () => this.#lookout.look(), stopping };
    void this.#lookout.run(stopping);
  }

  /** The base snapshot that the restore Pods can fetch. */
  get taken(): Taken | undefined {
    return (this.#base ?? this.#copying?.base)?.taken;
  }

  get state(): FeederState {
    const problem = this.#problem;
    return withoutUndefined<FeederState>({
      number: this.#tools.task.number,
      run: this.#run,
      time: new Date().toISOString(),
      ...this.#lookout.state(this.#copying?.copy.base),
      base: (this.#base ?? this.#copying?.base)?.state,
      copy: this.#copying?.state,
      ...(problem instanceof Halt ? { halt: shown(problem) } : {}),
      ...(problem instanceof Trouble ? { trouble: shown(problem) } : {}),
      switch: this.#switch?.state,
    });
  }

  async obey(order: AddressedOrder): Promise<FeederState> {
    const refused = order.run === this.#run ? this.#refusalOf(order) : 'OtherRun';
    if (refused !== undefined) return { ...this.state, refused };
    if (order.kind === 'Begin') this.#begin(order);
    else if (order.kind === 'Follow') this.#follow(order.copy);
    else if (order.kind === 'EndFence') await this.#endFence(order);
    else await this.#inSwitch(order, ageOf(order));
    return this.state;
  }

  [Symbol.dispose](): void {
    this.#drop();
  }

  get #isSwitching(): boolean {
    return this.#switch !== undefined && this.#switch.phase !== 'TakenBack';
  }

  get #problem(): Problem | undefined {
    // The source is meant to go away now.
    if (this.#switch?.phase === 'TakenOver') return undefined;
    const [ofSource, own] = [this.#lookout.problem, (this.#base ?? this.#copying)?.problem];
    if (!(own instanceof Halt) || isAboutSource(ofSource)) return ofSource ?? own;
    if (own.why !== 'Compacted' || !this.#tools.source.isInDoubt) return own;
    return beyondComparison();
  }

  #refusalOf(order: Order): FeederState['refused'] {
    const running = this.#switch;
    const isOwn = 'operation' in order && order.operation === running?.operation;
    if (running?.isForward === true) return order.kind === 'TakeOver' && isOwn ? undefined : 'TakingOver';
    return 'operation' in order ? this.#refusalInSwitch(order, isOwn) : this.#refusalOfOther(order);
  }

  #refusalInSwitch(order: OfSwitch, isOwn: boolean): FeederState['refused'] {
    // A late TakeBack must not end the fence of a later switch.
    if (this.#over.has(order.operation)) return order.kind === 'TakeBack' && isOwn ? undefined : 'TakenBack';
    if (order.kind === 'TakeBack') return undefined;
    if (this.#over.has(order.copy.base)) return 'OldBase';
    return this.#isSwitching && !isOwn ? 'Fenced' : undefined;
  }

  #refusalOfOther(order: Exclude<Order, OfSwitch>): FeederState['refused'] {
    if (order.kind !== 'Follow') return this.#isSwitching ? 'Fenced' : undefined;
    if (this.#over.has(order.copy.base)) return 'OldBase';
    return this.#isSwitching && order.copy.base !== this.#copying?.copy.base ? 'Fenced' : undefined;
  }

  #begin({ instead, origin }: Extract<Order, { readonly kind: 'Begin' }>): void {
    const held = this.#copying?.copy.base ?? this.#base?.taken?.base.id;
    // Without an origin, a person has decided for the source as it is now.
    const isDecided = origin === undefined && this.#problem instanceof Halt;
    const isBusy = held === undefined ? this.#base !== undefined && !isDecided : held !== instead;
    if (isBusy) return;
    if (instead !== undefined) this.#over.add(instead);
    this.#drop();
    this.#tools.source.expect(origin);
    this.#lookout.forget();
    this.#base = new BaseTaker(this.#tools, origin);
  }

  #follow(copy: FedCopy): Copying {
    const { source } = this.#tools;
    if (this.#copying?.copy.base === copy.base) return this.#copying;
    const base = this.#base?.taken?.base.id === copy.base ? this.#base : undefined;
    if (base === undefined) {
      this.#drop();
      source.expect(copy.origin);
      this.#lookout.forget();
    }
    this.#base = undefined;
    this.#copying = new Copying(copy, this.#tools, base);
    return this.#copying;
  }

  /** Executes the order EndFence. An error is the answer to the order. */
  async #endFence({ clusterID, alarms }: Extract<Order, { readonly kind: 'EndFence' }>): Promise<void> {
    await endAttempts(this.#tools, clusterID, alarms, AbortSignal.timeout(endWithinMs));
    await this.#tools.source.use((line) => this.#tools.users.mark(line, true));
    await this.#lookout.look();
  }

  async #inSwitch(order: OfSwitch, ageMs: number): Promise<void> {
    const { operation, clusterID } = order;
    const copying = this.#over.has(order.copy.base) ? undefined : this.#follow(order.copy);
    this.#tools.source.remember(order.answered ?? []);
    if (this.#switch !== undefined && this.#switch.operation !== operation) {
      this.#over.add(this.#switch.operation);
      this.#switch.end();
      this.#switch = undefined;
    }
    const running = (this.#switch ??= new Switch(operation, clusterID, this.#tools));
    if (order.kind === 'TakeBack' || copying === undefined) {
      this.#over.add(operation);
      running.takeBack();
    } else if (order.kind === 'Fence') running.fence(copying, ageMs);
    else running.takeOver(copying, BigInt(order.revision));
    const isDone = () => !['Fencing', 'TakingOver', 'TakingBack'].includes(running.state.phase);
    // After the timeout, the answer has the phase and the last failure.
    await this.#tools.bell.until(isDone, AbortSignal.timeout(answerWithinMs)).catch(() => undefined);
  }

  #drop(): void {
    this.#base?.[Symbol.dispose]();
    this.#copying?.[Symbol.dispose]();
    [this.#base, this.#copying] = [undefined, undefined];
  }
}
