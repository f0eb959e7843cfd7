// What the operator has lately tried for one cluster: refused steps, repeated steps and leadership transfers.
import type { Reason } from '../../crd/reasons.ts';
import type { PasswordRefusedError } from '../../errors.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { reachableLeaderOf } from './assess/members.ts';
import type { BackgroundOutcome } from './background.ts';
import type { RefusedPassword } from './observed/auth/auth.ts';
import type { RefusedStep } from './observed/auth/grants.ts';
import type { EarlierObservation, Observed } from './observed/observed.ts';
import type { Plan } from './plan.ts';
import type { ReportedFailure } from './report/plan.ts';
import { stepTargetOf, type Step } from './steps/step.ts';

/** Why the steps of a reconcile failed, and the reason of their plan. */
interface RecordedFailure extends ReportedFailure {
  readonly plan: Reason;
  /** The generation of the spec. */
  readonly generation?: number | undefined;
  /** Kubernetes does not accept the object. */
  readonly isRefused?: boolean;
}

/** What is remembered of a refusal, by what was refused. */
interface RefusalDetails {
  readonly plan: RecordedFailure;
  readonly imagePods: NonNullable<EarlierObservation['imagePodsRefused']>;
  readonly password: RefusedPassword;
  readonly background: RefusedStep;
}

type RefusalKind = keyof RefusalDetails;

/** A step that Kubernetes or etcd has refused. */
interface Refusal<K extends RefusalKind = RefusalKind> {
  readonly kind: K;
  readonly target: string;
  readonly at: number;
  readonly details: RefusalDetails[K];
}

/** How long a refusal is remembered. A background step that is still wanted is refused again before that. */
const refusalTtlMs: Readonly<Record<RefusalKind, number>> = {
  plan: Infinity,
  password: Infinity,
  imagePods: 300_000,
  background: 60_000,
};

/** How long leadership transfers are remembered. Afterwards a transfer is tried again. */
const leadershipMovesTtlMs = 600_000;

/** The time window in which repeats of the same steps are counted. */
const repeatWindowMs = 60_000;

/** How many acts are remembered to count repeats. More than any cluster needs in a minute. */
const maxRecordedActs = 300;

type RecentAttempts = Pick<
  EarlierObservation,
  'moved' | 'imagePodsRefused' | 'passwordsRefused' | 'refusedInBackground'
>;

/** The recent attempts for one cluster. */
export class Attempts {
  /** The oldest first. Of plans, the last two are kept: two acts take turns if both are refused. */
  #refusals: readonly Refusal[] = [];
  /** Every reconcile since then has failed. */
  #failingSince: number | undefined;
  /** The steps of the last reconcile, and how many reconciles in a row executed them. */
  #lastAct: { readonly steps: string; readonly times: number } | undefined;
  #acts: readonly { readonly steps: string; readonly at: number }[] = [];
  /** The member that leadership moved away from last, how often in a row, and when. */
  #moved: { readonly from: string; readonly times: number; readonly at: number } | undefined;

  /** The leadership transfers and refusals that have not expired, for the next observation. */
  recent(now: number): RecentAttempts {
    this.#drop(({ kind, at }) => now - at >= refusalTtlMs[kind] || (kind === 'background' && at > now));
    const moved = this.#moved !== undefined && now - this.#moved.at < leadershipMovesTtlMs ? this.#moved : undefined;
    return withoutUndefined<RecentAttempts>({
      moved: moved && { from: moved.from, times: moved.times },
      imagePodsRefused: this.#refused('imagePods')[0],
      passwordsRefused: unlessEmpty(this.#refused('password')),
      refusedInBackground: unlessEmpty(this.#refused('background')),
    });
  }

  /** The last failure of a plan, until that plan succeeds or the operator stops acting. */
  lastRefusal(): RecordedFailure | undefined {
    return this.#refused('plan').at(-1);
  }

  /** Why the operator could not execute this plan, one that waits behind it, or the refused one just before it. */
  failureOf({ kind, reason, held }: Plan): ReportedFailure | undefined {
    const last = this.lastRefusal();
    if (kind !== 'act' || last === undefined) return undefined;
    const own = this.#refused('plan').filter(({ plan }) => plan === reason);
    // A transient failure does not show that a refusal has ended.
    if (own.length > 0) return own.findLast(({ degrades }) => degrades) ?? own.at(-1);
    const isCurrent =
      (this.#failingSince !== undefined && carriesOver(last)) || held.some((h) => h.reason === last.plan);
    return last.degrades && isCurrent ? last : undefined;
  }

  /** Records a failed reconcile, and returns for how long reconciles have failed. It counts after `patienceMs`. */
  recordFailure(now: number, patienceMs: number, failure: RecordedFailure): number {
    this.#failingSince ??= now;
    const failingMs = now - this.#failingSince;
    this.#dropPlansExcept(this.lastRefusal());
    if (failingMs >= patienceMs)
      this.#refusals = [...this.#refusals, { kind: 'plan', target: failure.plan, at: now, details: failure }];
    if (isImageCheckRefused(failure)) {
      const details = { generation: failure.generation, message: failure.message };
      this.#replace({ kind: 'imagePods', target: '', at: now, details });
    }
    return failingMs;
  }

  /** Keeps the time of the first refusal if the same version of the password was refused before. */
  recordRefusedPassword(at: number, { user, version, message: words }: PasswordRefusedError): void {
    const since = this.#refused('password').find((each) => each.user === user && each.version === version)?.since ?? at;
    this.#replace({ kind: 'password', target: user, at, details: { user, version, words, since, at } });
  }

  recordBackgroundOutcome(at: number, { done, refused }: BackgroundOutcome): void {
    this.#drop(({ kind, target }) => kind === 'background' && done.includes(target));
    if (refused !== undefined)
      this.#replace({ kind: 'background', target: refused.target, at, details: { ...refused, at } });
  }

  /** Counts a planned leadership transfer. Called before the steps, because some transfers never succeed. */
  recordLeadershipMove(o: Observed, planned: readonly Step[]): void {
    if (!planned.some(({ kind }) => kind === 'MoveLeader')) return;
    const from = reachableLeaderOf(o)?.listed?.id ?? '';
    const before = this.recent(o.now).moved;
    this.#moved = { from, times: before?.from === from ? before.times + 1 : 1, at: o.now };
  }

  /** Returns how many reconciles have executed the same steps: in a row, and in the last minute. */
  recordExecutedSteps(now: number, planned: readonly Step[]): { readonly inARow: number; readonly lately: number } {
    const steps = planned.map((step) => `${step.kind} ${stepTargetOf(step)}`).join();
    const inARow = this.#lastAct?.steps === steps ? this.#lastAct.times + 1 : 1;
    this.#lastAct = { steps, times: inARow };
    this.#acts = [...this.#acts, { steps, at: now }]
      .filter(({ at }) => now - at < repeatWindowMs)
      .slice(-maxRecordedActs);
    return { inARow, lately: this.#acts.filter((each) => each.steps === steps).length };
  }

  /** Ends a series of failures. The last refusal stays while other acts go ahead of the refused one. */
  recordSuccess({ kind, reason }: Plan): void {
    if (kind !== 'act') this.#lastAct = undefined;
    this.#failingSince = undefined;
    const last = this.lastRefusal();
    this.#dropPlansExcept(kind === 'act' && reason !== last?.plan ? last : undefined);
  }

  #refused<K extends RefusalKind>(kind: K): readonly RefusalDetails[K][] {
    return this.#refusals.filter((each): each is Refusal<K> => each.kind === kind).map(({ details }) => details);
  }

  #replace<K extends RefusalKind>(refusal: Refusal<K>): void {
    this.#drop(({ kind, target }) => kind === refusal.kind && target === refusal.target);
    this.#refusals = [...this.#refusals, refusal];
  }

  #dropPlansExcept(kept: RecordedFailure | undefined): void {
    this.#drop(({ kind, details }) => kind === 'plan' && details !== kept);
  }

  #drop(isOver: (refusal: Refusal) => boolean): void {
    this.#refusals = this.#refusals.filter((each) => !isOver(each));
  }
}

const unlessEmpty = <T>(list: readonly T[]): readonly T[] | undefined => (list.length === 0 ? undefined : list);

/** Whether Kubernetes has refused the Pods that check new images. The check is then skipped for a while. */
const isImageCheckRefused = ({ isRefused, plan }: RecordedFailure): boolean =>
  isRefused === true && plan === 'PullingImages';

/** Whether a refusal also explains the next plan: another rule can finish the half-done steps, and be refused too. */
const carriesOver = (failure: RecordedFailure): boolean => failure.isRefused === true && !isImageCheckRefused(failure);
