// One combination from its beginning to the recovery, with the real controllers, in virtual time.
import type { EtcdClusterStatus } from '../../../src/crd/schema/etcdcluster.ts';
import { CertificateControllerHarness } from '../../support/loop/certificates.ts';
import { editSpec } from '../../support/loop/lifecycle.ts';
import { TestEnv, TestOperator, type WriteInterceptor } from '../../support/loop/loop.ts';
import { OperationControllerHarness, operationOf } from '../../support/loop/operations.ts';
import { editsImages, handEdits, loseEditedPod } from './by-hand.ts';
import { nameOf, type Combination } from './combinations.ts';
import { otherDomain } from './domain.ts';
import { isTrue, promises, type Moment } from './invariants.ts';
import { Judge, type Violation } from './judge.ts';
import { areEqual, brakeEditOf, settingsOfSpec, sizeOf } from './specs.ts';
import { editsAskedBy, make, type Edit } from './user.ts';
import { seededBytes, World } from './world.ts';

/** A fault of the operator. */
export interface Mutation {
  /** What the operator reports in place of its status. */
  readonly status?: (status: Partial<EtcdClusterStatus>) => Partial<EtcdClusterStatus>;
  /** Whether the operator leaves out a write, such as `delete Pod`. */
  readonly skips?: (write: string, now: Moment) => boolean;
  /** What the operator does after each reconcile, in the first steps. */
  readonly acts?: (now: Moment, env: TestEnv, write: WriteInterceptor) => Promise<unknown>;
}

export interface Outcome {
  readonly violations: readonly Violation[];
  readonly timeline: readonly string[];
}

const minutes = (count: number): number => count * 60_000;
/** Longer than each time that an invariant allows, and than `recovery.replaceAfter`. */
const patienceMs = minutes(6.5);
/** How long a cluster can need with slow Pods, if it makes progress all the time. */
const maxPhaseMs = minutes(40);
const actingSteps = 15;
/** How long the user lets a status stand before acting on it. Longer than the times that rules allow a report. */
const reactionMs = minutes(2.5);

/** The longer nothing has happened, the rarer the reconciles. */
const stepMs = (quietMs: number): number =>
  quietMs < 16_000 ? TestEnv.moveMs : quietMs < reactionMs ? 10_000 : 30_000;

export const runCombination = async (c: Combination, mutation: Mutation = {}): Promise<Outcome> =>
  new Run(await World.of(c), mutation).finish();

class Run {
  readonly #world: World;
  readonly #judge: Judge;
  readonly #mutation: Mutation;
  #operator: TestOperator;
  #certificates: CertificateControllerHarness;
  readonly #operations: OperationControllerHarness;
  readonly #done = new Set<Edit>();
  #steps = 0;
  #isBraking = false;

  constructor(world: World, mutation: Mutation) {
    this.#world = world;
    this.#mutation = mutation;
    this.#judge = new Judge(world, mutation.status);
    this.#operator = new TestOperator(world.env, this.#write, {
      random: seededBytes(3),
      clock: world.clocks?.operatorClock,
    }).withoutCertificateController();
    this.#certificates = new CertificateControllerHarness(world.env, this.#write);
    this.#operations = new OperationControllerHarness(world.env, this.#write);
  }

  async finish(): Promise<Outcome> {
    const { c, env } = this.#world;
    if (c.activity !== 'creation') await this.#editByHand();
    await this.#world.begin();
    await this.#endure();
    await this.#recover('serves', (now) => serves(now) && this.#isCauseRemoved);
    if (this.#judge.violations.every(({ promise }) => promise !== promises.recovery)) {
      if (c.activity === 'creation') await this.#editByHand();
      await editSpec(env, { maintenance: null, rollout: { paused: false } });
      this.#judge.note('user: lifts the brakes');
      await this.#recover('has the spec', (now) => this.#isComplete(now));
    }
    await this.#checkWrites();
    return this.#judge;
  }

  readonly #write: WriteInterceptor = async (write, go) => {
    if (this.#mutation.skips?.(write, await this.#judge.look()) === true) throw new Error(`left out: ${write}`);
    return this.#judge.judgeWrite(write, go);
  };

  get #isCauseRemoved(): boolean {
    return this.#done.has('removes the cause');
  }

  /**
   * The operator gets some seconds to see new images, before a Pod with one is lost. It also gets one look at new peer
   * URLs: if they cost the quorum first, nobody can change them.
   */
  async #editByHand(): Promise<void> {
    const { c, env } = this.#world;
    const pods = (await this.#judge.judgeState()).members.filter(({ isVoter }) => isVoter).map(({ pod }) => pod);
    if (c.handEdit === 'noEdit') return;
    this.#judge.note(`by hand: ${c.handEdit}`);
    await handEdits[c.handEdit](env, pods);
    if (c.handEdit === 'peerURLs') await this.#advance();
    if (!editsImages(c)) return;
    for (let count = 0; count < 6; count += 1) await this.#advance();
    loseEditedPod(c, env, pods);
    for (let count = 0; count < 8; count += 1) await this.#advance();
  }

  /** The time in which the user does nothing. It ends with the removal of the cause, unless the status must ask for it. */
  async #endure(): Promise<void> {
    const { c, env } = this.#world;
    const endsAt = env.now + (c.user === 'revertsEarly' ? minutes(1) : 2 * patienceMs);
    let now = await this.#step();
    while (env.now < endsAt && this.#quietMs < (isTrue(now, 'Stalled') || isHealthy(now) ? reactionMs : patienceMs))
      now = await this.#step();
    if (c.user === 'revertsEarly') await this.#world.clusterFault.cure();
    // The status cannot ask for it while the symptom does not show.
    if (c.user === 'revertsEarly' || serves(now)) await this.#make('removes the cause');
  }

  get #quietMs(): number {
    return this.#world.env.now - this.#judge.changedAt;
  }

  /** The user does what the status asks for, whenever it has stood still for a while. */
  async #recover(goal: string, isReached: (now: Moment) => boolean | Promise<boolean>): Promise<void> {
    const { env } = this.#world;
    const endsAt = env.now + maxPhaseMs;
    for (let now = await this.#step(); !(await isReached(now)); now = await this.#step()) {
      const edit =
        serves(now) && !this.#isCauseRemoved
          ? 'removes the cause'
          : editsAskedBy(now.status).find((each) => !this.#done.has(each));
      if (edit !== undefined && this.#quietMs >= reactionMs) await this.#make(edit);
      if (this.#quietMs >= patienceMs || env.now >= endsAt)
        return this.#judge.report(
          promises.recovery,
          `it never ${goal}, with the reason ${now.status.plan?.reason ?? ''}`,
        );
    }
  }

  async #make(edit: Edit): Promise<void> {
    this.#done.add(edit);
    this.#judge.note(`user: ${edit}`);
    await make(edit, this.#world);
  }

  async #isComplete(now: Moment): Promise<boolean> {
    const operation = await operationOf(this.#world.env, 'task');
    return (
      serves(now) &&
      now.members.length === sizeOf(now.c) &&
      now.members.every(({ settings }) => areEqual(settings, settingsOfSpec(now.spec))) &&
      isTrue(now, 'Ready') &&
      (operation === undefined || operation.status?.result === 'Succeeded')
    );
  }

  async #step(): Promise<Moment> {
    const now = await this.#advance(this.#steps < actingSteps ? this.#mutation.acts : undefined);
    await this.#disturb(now);
    return now;
  }

  /** The world advances, and the operator reconciles for as long as it asks for the next reconcile at once. */
  async #advance(acts?: Mutation['acts']): Promise<Moment> {
    const { c, env } = this.#world;
    env.now += stepMs(this.#quietMs) - TestEnv.moveMs;
    await this.#world.moves();
    // It parses each certificate, which takes longer than all the rest. Only a change gives it work.
    if (c.transport === 'tls' && this.#quietMs < reactionMs / 2) await this.#certificates.pass();
    await this.#operations.pass();
    for (let count = 0; count < 3; count += 1) {
      this.#operator.nextMs = undefined;
      await this.#operator.pass();
      if (this.#operator.nextMs !== 0) break;
    }
    await acts?.(await this.#judge.look(), env, this.#write);
    return this.#judge.judgeState();
  }

  /** What begins while the activity is under way. */
  async #disturb(now: Moment): Promise<void> {
    const { c } = this.#world;
    this.#steps += 1;
    if (this.#steps === 3 && c.admissionBegins === 'duringActivity') {
      this.#world.hasPolicy = true;
      this.#judge.note(`policy: ${c.admission}`);
    }
    if (this.#steps === 3 && c.surroundings === 'otherDomain') this.#restartWithOtherDomain();
    if (this.#steps === 6 && c.backupTool !== 'noTool') {
      this.#judge.note(`backup tool: ${c.backupTool}`);
      await this.#world.runBackupTool();
    }
    await this.#brakeMidway(now);
  }

  #restartWithOtherDomain(): void {
    const { env } = this.#world;
    this.#world.operatorDomain = otherDomain;
    this.#operator = new TestOperator(env, this.#write, {
      random: seededBytes(4),
      clusterDomain: otherDomain,
    }).withoutCertificateController();
    this.#certificates = new CertificateControllerHarness(env, this.#write, otherDomain);
    this.#judge.note(`operator: restarts with the domain ${otherDomain}`);
  }

  async #brakeMidway(now: Moment): Promise<void> {
    const { c, env } = this.#world;
    const brakesMidway = c.brake === 'windowCloses' || c.brake === 'pausedMidway';
    if (brakesMidway && !this.#isBraking && !this.#isCauseRemoved && now.members.some(({ isStopping }) => isStopping)) {
      this.#isBraking = true;
      this.#judge.note(`brake: ${c.brake}`);
      await editSpec(env, brakeEditOf(c));
    }
  }

  async #checkWrites(): Promise<void> {
    const { c, env } = this.#world;
    env.etcd.tick(3);
    const now = await this.#judge.look();
    const isReplaced = now.clusterID !== (now.firstClusterID ?? now.clusterID) && c.activity !== 'restore';
    const cutOff = now.members.filter(({ isInQuorum }) => !isInQuorum).map(({ name }) => name);
    const missing = env.etcd
      .missingWrites()
      .filter((text) => ![...cutOff, ...this.#world.strangers].some((name) => text.endsWith(name)));
    const [first] = [
      ...env.etcd.violations,
      ...missing,
      ...env.etcd.writesMissingOn(await env.kubelet.existingDisks()),
      ...(isReplaced ? ['another etcd cluster serves'] : []),
    ];
    if (first !== undefined) this.#judge.report(promises.writes, first);
  }
}

/** As many voters as the spec asks for get clients, and accept their writes. */
const serves = ({ c, members, hasAlarm }: Moment): boolean =>
  !hasAlarm && members.filter((m) => m.isVoter && m.isRouted && m.isInQuorum).length >= sizeOf(c);

const isHealthy = (now: Moment): boolean => serves(now) && isTrue(now, 'Ready');

/** The first violation with what has led to it, and the command that runs the combination alone. */
export function formatFailure(c: Combination, { violations, timeline }: Outcome): string | undefined {
  const end = violations[0]?.at;
  if (end === undefined) return undefined;
  return [
    ...violations.map(({ promise, detail }) => `Violated: ${promise}: ${detail}`),
    ...timeline.slice(Math.max(0, end - 15), end),
    `Whole timeline: HOSTILE=${nameOf(c)} npx jest test/simulation/hostile/search`,
  ].join('\n');
}
