// The state explorer. Runs a state to its end: observe, plan, act, let the cluster advance, repeat; when nothing changes any more, time passes. Also restarts
// from every point where the operator may be killed between two steps of one plan, or loses its memory.
import type { Observed } from '../../src/controllers/cluster/observed/observed.ts';
import type { Plan } from '../../src/controllers/cluster/plan.ts';
import { orderedDowngrade } from '../../src/controllers/cluster/rules/members/downgrade.ts';
import { snapshotsSeen } from '../../src/controllers/cluster/assess/upgrade-path.ts';
import { targetOf, type Step } from '../../src/controllers/cluster/steps/step.ts';
import { nextTrial } from '../../src/controllers/cluster/assess/trial.ts';
import { quorumLoss } from '../../src/controllers/cluster/report/quorum-loss.ts';
import { rolloutStatus } from '../../src/controllers/cluster/report/phase.ts';
import { plannedRestart } from '../../src/controllers/cluster/report/status.ts';
import { runningTimers } from '../../src/controllers/cluster/assess/running-timers.ts';
import { effectiveSize } from '../../src/controllers/cluster/assess/wanted.ts';
import { latchedClusterID } from '../../src/controllers/cluster/assess/identity.ts';
import { apply } from './apply.ts';
import { dangersOf } from './judge.ts';
import { faultsOfEnd } from './judge-ends.ts';
import { moves } from './moves.ts';
import { observedOf } from './observed-of.ts';
import { keyOf } from './key.ts';
import { afterLongTime } from './quorum-lost.ts';
import { isSeen, isUp, mostNames, noMemory, type OperatorMemory, type World, type WorldMember } from './world.ts';

/** A violated invariant, with the state and plan in which it was found. */
export interface Finding {
  readonly what: string;
  readonly world: World;
  readonly plan: Plan;
  /** The plans that led there, the last of them last. */
  readonly before: readonly string[];
}

type Planner = (o: Observed) => Plan;

/** Derives further initial states from a state on the way, such as by a failure or a spec change. */
export type Turns = (world: World) => Iterable<World>;

/** Runs the planner on simulated clusters, visits each state once, and collects invariant violations. */
export class Explorer {
  readonly #planner: Planner;
  readonly #mostFindings: number;
  readonly #turns: Turns;
  readonly #done = new Set<string>();
  #path: string[] = [];
  /** One for each violation and plan reason. */
  readonly findings: Finding[] = [];
  /** Counts the end states by the kind and reason of their plan. */
  readonly ends = new Map<string, number>();
  worlds = 0;
  steps = 0;

  constructor(planner: Planner, mostFindings = 20, turns: Turns = () => []) {
    this.#planner = planner;
    this.#mostFindings = mostFindings;
    this.#turns = turns;
  }

  /** The number of distinct states visited. */
  get looks(): number {
    return this.#done.size;
  }

  get isOver(): boolean {
    return this.findings.length >= this.#mostFindings;
  }

  /** Explores from one initial state. Disturbances apply to the states on its way, not to those that follow a disturbance. */
  explore(world: World): void {
    this.worlds += 1;
    const met: World[] = [];
    const killed: World[] = [];
    this.#walk(withHistory(world), killed, met);
    const turned = met.flatMap((each) => [...this.#turns(each)]);
    this.worlds += turned.length;
    for (const next of [...killed, ...turned]) {
      if (this.isOver) return;
      this.#walk(next);
    }
  }

  /** Reconciles until an end or a visited state. `killed` collects the states where the operator may be killed, `met` those visited. */
  #walk(start: World, killed: World[] = [], met: World[] = []): void {
    const path = new Set<string>();
    this.#path = [];
    let world = start;
    for (;;) {
      const key = keyOf(world);
      if (path.has(key) || path.size > longestWalk) {
        return this.#find('never comes to an end', world, this.#planner(observedOf(world)));
      }
      if (this.#done.has(key)) return;
      path.add(key);
      this.#done.add(key);
      met.push(world);
      const next = this.#look(world, killed);
      if (this.isOver || next === undefined) return;
      world = next;
    }
  }

  /** Runs one reconcile and returns the next state, or undefined at an end state. */
  #look(world: World, killed: World[]): World | undefined {
    const observed = observedOf(world);
    const plan = this.#planner(observed);
    this.#path.push(`${plan.kind} ${plan.reason}`);
    const acted = plan.kind === 'act' ? this.#act(world, observed, plan, killed) : reported(world, observed, plan);
    const { world: moved, violations } = moves(remembering(acted, world, observed));
    for (const violation of violations) this.#find(violation, world, plan);
    if (keyOf(moved) !== keyOf(world)) return moved;
    if (plan.kind === 'act') return this.#find('what it does changes nothing', world, plan);
    return later(moved) ?? this.#end(world, observed, plan);
  }

  #act(world: World, observed: Observed, plan: Plan & { kind: 'act' }, killed: World[]): World {
    const [first] = plan.steps;
    const target = [...new Set(plan.steps.map(targetOf))].join(',');
    let next = reported(world, observed, plan, { kind: first?.kind ?? '', target }, first);
    for (const [index, step] of plan.steps.entries()) {
      for (const danger of dangersOf(next, step)) this.#find(danger, next, plan);
      next = apply(next, step);
      if (next.named >= mostNames) {
        this.#find('makes more and more members', world, plan);
        return world;
      }
      this.steps += 1;
      if (index < plan.steps.length - 1) killed.push(forgotten(next), moves(forgotten(next)).world);
    }
    return next;
  }

  #end(world: World, observed: Observed, plan: Plan): undefined {
    const end = `${plan.kind} ${plan.reason}`;
    this.ends.set(end, (this.ends.get(end) ?? 0) + 1);
    for (const fault of faultsOfEnd(world, observed, plan)) this.#find(fault, world, plan);
  }

  #find(what: string, world: World, plan: Plan): undefined {
    const isKnown = this.findings.some((f) => f.what === what && f.plan.reason === plan.reason);
    if (!isKnown) this.findings.push({ what, world, plan, before: this.#path.slice(0, -1) });
  }
}

/** A longer walk counts as one that never ends. */
const longestWalk = 300;

/** Stores what the cluster's status keeps of an observation. */
function reported(w: World, o: Observed, plan: Plan, step?: World['step'], first?: Step): World {
  const clusterID = latchedClusterID(o) !== undefined;
  const kept = effectiveSize(o);
  const ordered = orderedDowngrade(o, first?.kind === 'EnableDowngrade' ? first.version : undefined);
  return {
    ...w,
    clusterID,
    step,
    ordered,
    trial: nextTrial(o, plannedRestart(plan)),
    followed: kept === w.size ? undefined : kept,
    quorumLost: w.quorumLost && { ...w.quorumLost, reported: quorumLoss(o) },
    // An EtcdSnapshot that the status does not name is forgotten.
    backup: w.backup === 'off' || rolloutStatus(o)?.snapshot !== undefined ? w.backup : 'none',
  };
}

/** Stores what the operator remembers of an observation. */
function remembering(acted: World, before: World, o: Observed): World {
  const since: Record<string, 'short' | 'long'> = {};
  for (const word of runningTimers(o)) since[word] = before.memory.since[word] ?? 'short';
  const memory: OperatorMemory = { since, moved: acted.memory.moved, snapshots: snapshotsSeen(o) };
  return { ...acted, members: looking(acted.members, before.leader !== undefined), memory };
}

/** Records for each learner whether the operator saw it lagging or caught up. */
function looking(before: readonly WorldMember[], isLed: boolean): readonly WorldMember[] {
  let members = before;
  for (const [index, m] of members.entries()) {
    const seen = m.listed === 'learner' && isLed && isUp(m) && isSeen(m) ? farOrNear(m.behind) : 'nothing';
    if (m.seen !== seen) members = members.with(index, { ...m, seen });
  }
  return members;
}

const farOrNear = (behind: boolean) => (behind ? ('behind' as const) : ('caught up' as const));

/** Lets time pass when nothing else changes: short timers become long. Undefined: that changes nothing. */
function later(before: World): World | undefined {
  const w = afterLongTime(before);
  const words = Object.entries(w.memory.since);
  if (words.every(([, time]) => time === 'long')) return w === before ? undefined : w;
  const since = Object.fromEntries(words.map(([word]) => [word, 'long' as const]));
  return { ...w, memory: { ...w.memory, since } };
}

/** Clears the operator's memory, as a restart does. */
export function forgotten(w: World): World {
  const members = w.members.map((m) => (m.seen === 'nothing' ? m : { ...m, seen: 'nothing' as const }));
  return { ...w, members, memory: noMemory };
}

/** Converts what an initial state marks as long-lasting into the timers that the operator would remember. */
function withHistory(w: World): World {
  const wanted = Object.keys(w.memory.since);
  if (wanted.length === 0) return w;
  const since: Record<string, 'short' | 'long'> = {};
  for (const word of runningTimers(observedOf(w))) {
    const time = wanted.find((each) => word.endsWith(each));
    if (time !== undefined) since[word] = w.memory.since[time] ?? 'short';
  }
  return { ...w, memory: { ...w.memory, since } };
}
