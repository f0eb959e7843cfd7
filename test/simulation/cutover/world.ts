// What the operator and all feeders of a run share: Kubernetes, both clusters, the network and the clock.
import type { JsonObject } from '@bufbuild/protobuf';
import type { AddressedOrder, FeederState } from '../../../src/agent/protocol/feed-task.ts';
import { EtcdError } from '../../../src/errors.ts';
import { FakeClock } from '../../support/fakes/clock.ts';
import { TestEnv } from '../../support/loop/loop.ts';
import { FaultSchedule, Outage, type Fault } from './faults.ts';
import { safetyViolations } from './invariants.ts';
import { SimulatedSource, type SourceRequest } from './source.ts';

export interface Scenario {
  /** Users change behind the first fence, so that attempt is rolled back. */
  readonly failsFirst: boolean;
  /** The user applies the Switch again after each refusal. */
  readonly retries: boolean;
  /** The source has a member outside Kubernetes, and so runs on after the takeover. */
  readonly keepsSource: boolean;
}

/** A bug, as a change of the messages that the real code sends. */
export interface Mutation {
  readonly order?: (order: AddressedOrder) => AddressedOrder;
  readonly request?: (request: SourceRequest, source: SimulatedSource) => JsonObject;
}

export interface RunSetup {
  readonly scenario: Scenario;
  /** In the order in which they begin. */
  readonly faults: readonly Fault[];
  readonly mutation?: Mutation;
}

/** A standby that is ready to switch, and the state of its feeder. */
export interface InitialState {
  readonly env: TestEnv;
  readonly feeder: FeederState;
}

/** The network latency in each direction, so that the calls of different processes interleave. */
const latencyMs = 5;
const callTimeoutMs = 3_000;

export class World {
  readonly env: TestEnv;
  readonly clock: FakeClock;
  readonly schedule: FaultSchedule;
  readonly setup: RunSetup;
  readonly initial: FeederState;
  readonly source = new SimulatedSource();
  readonly sourceOutage = new Outage();
  /**
   * The members as one. `leader`: the highest feeder number that they have seen. `hasClients`: the Service has moved.
   */
  readonly standby = { revision: this.source.revision, leader: 0, isWritable: false, hasClients: false };
  readonly violations = new Set<string>();
  readonly #inject: (kind: Fault['kind'], ended: Promise<void>) => unknown;

  constructor(
    { env, feeder }: InitialState,
    setup: RunSetup,
    inject: (kind: Fault['kind'], ended: Promise<void>) => unknown,
  ) {
    this.env = new TestEnv(env);
    this.clock = new FakeClock(env.now);
    this.schedule = new FaultSchedule(setup.faults, this.clock);
    this.setup = setup;
    this.initial = feeder;
    this.#inject = inject;
  }

  async sleep(ms: number): Promise<void> {
    await new Promise<void>((resolve) => this.clock.after(ms, resolve));
    this.env.now = this.clock.now();
  }

  /** Fails as a call without an answer does. */
  async timeOut(): Promise<never> {
    await this.sleep(callTimeoutMs);
    throw new EtcdError('Unavailable', 'no answer within the deadline');
  }

  /**
   * One call over the network, and an injection point if it has a name. `depart` waits or throws if the caller cannot
   * send. A delayed call still takes effect after its caller has given up or died.
   */
  async call<T>(name: string | undefined, depart: () => unknown, effect: () => T | Promise<T>): Promise<T> {
    await depart();
    const fault = name === undefined ? undefined : this.schedule.reach(name);
    if (fault !== undefined) {
      await this.#inject(fault.kind, fault.ended);
      await depart();
    }
    const deliver = async () => {
      await this.sleep(latencyMs);
      const answer = await effect();
      // A client writes whenever the source lets it.
      if (this.source.isWritable) this.source.revision += 1n;
      for (const violation of safetyViolations(this)) this.violations.add(violation);
      await this.sleep(latencyMs);
      return answer;
    };
    return fault?.kind === 'call delayed' ? Promise.race([fault.ended.then(deliver), this.timeOut()]) : deliver();
  }
}
