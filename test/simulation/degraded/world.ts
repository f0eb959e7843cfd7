// A cluster under steady writes whose members are slow, stuck or partly connected, and what the operator sees of it.
import type { MemberAnswer } from '../../../src/controllers/cluster/observed/answer.ts';
import type { Latch } from '../../../src/controllers/cluster/observed/latch.ts';
import type { ObservedMember } from '../../../src/controllers/cluster/observed/member.ts';
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import type { RaftMetrics } from '../../../src/etcd/etcd.ts';
import * as build from '../../support/builders/observed.ts';

/** What is wrong with a member at one time. */
export interface Fault {
  /** Infinity: the disk is stalled. */
  readonly fsyncMs?: number;
  /** The members, by letter, that it cannot reach. */
  readonly cutFrom?: string;
  /** It logs entries, and applies none. Its metrics show `snapshot`, but not `hash`. */
  readonly blockedBy?: 'hash' | 'snapshot';
  /** Only the operator's calls take so long. Infinity: they time out. */
  readonly operatorDelayMs?: number;
}

export interface Member {
  readonly short: string;
  fault: Fault;
  isOpen: boolean;
  restarts: number;
  startedAt: number;
  latch: Latch;
  raft: Omit<RaftMetrics, 'hasLeader'>;
}

export const tickMs = 3_000;
const writesPerTick = 60;

export class World {
  readonly members: readonly Member[];
  readonly #settled: Observed;
  now = build.now;
  leader = 'a';
  #term = 2;
  #index = 1000;

  constructor(size: number) {
    this.#settled = build.observed(build.withSpec({ size }), build.budgetOf(size));
    this.members = ['a', 'b', 'c', 'd', 'e'].slice(0, size).map((short) => ({
      short,
      fault: {},
      isOpen: true,
      restarts: 0,
      startedAt: build.now - 3_600_000,
      latch: {},
      raft: { fsyncs: 0, fsyncSeconds: 0, committed: 1000, applied: 1000 },
    }));
  }

  get seconds(): number {
    return (this.now - build.now) / 1000;
  }

  lead(short: string): void {
    this.leader = short;
    this.#term += 1;
  }

  tick(): void {
    this.now += tickMs;
    const able = this.members.filter((m) => this.#canLead(m)).map(({ short }) => short);
    if (able[0] !== undefined && !able.includes(this.leader)) this.lead(able[0]);
    if (able.length === 0) return;
    this.#index += writesPerTick;
    for (const m of this.members) {
      const fsyncs = Math.min(writesPerTick, Math.floor(tickMs / fsyncMsOf(m)));
      if (fsyncs === 0 || !this.#hasLeader(m)) continue;
      m.raft = {
        fsyncs: m.raft.fsyncs + fsyncs,
        fsyncSeconds: m.raft.fsyncSeconds + (fsyncs * fsyncMsOf(m)) / 1000,
        committed: this.#index,
        applied: m.fault.blockedBy === undefined ? this.#index : m.raft.applied,
      };
    }
  }

  /** Whether clients of the member get answers in time. */
  serves(m: Member): boolean {
    return this.#hasLeader(m) && votes(m) && m.fault.blockedBy === undefined;
  }

  /** `withMetrics`: the operator has read the metrics too. */
  observe(withMetrics: boolean): Observed {
    const all = this.members.map((m) => this.#observeMember(m, withMetrics));
    const o = build.members(...all)(this.#settled);
    const nodes = this.members.map(({ short }) => [`node-${short}`, { gone: false, ready: true, cordoned: false }]);
    const isKnown = all.some(({ answer }) => answer.reachable && answer.linearizable);
    return { ...(isKnown ? o : build.withoutQuorum(o)), now: this.now, nodes: Object.fromEntries(nodes) };
  }

  #observeMember(m: Member, withMetrics: boolean): ObservedMember {
    const id = `${m.short}-${String(m.restarts)}`;
    const resources = { asked: {}, startedAt: m.startedAt };
    const pod = build.pod({ uid: id, containerID: id, inQuorum: m.isOpen, ready: m.isOpen, resources });
    const base = build.latched(m.latch)(pod(voterNamed(m.short)));
    return { ...base, answer: this.#answerOf(m, base.answer, withMetrics) };
  }

  #answerOf(m: Member, base: MemberAnswer, withMetrics: boolean): MemberAnswer {
    const { operatorDelayMs = 0, blockedBy } = m.fault;
    const hasLeader = this.#hasLeader(m);
    const raft: RaftMetrics = { ...m.raft, hasLeader, ...(blockedBy === 'snapshot' && { isBusy: true }) };
    if (!base.reachable || operatorDelayMs === Infinity)
      return { reachable: false, why: 'no answer', slow: true, raft };
    const disks = this.members.filter((each) => each === m || each.short === this.leader).map(fsyncMsOf);
    const activePeers = this.members.filter((each) => each !== m && areLinked(m, each)).map(({ short }) => `${short}1`);
    const { leader: _, ...status } = base;
    return {
      ...status,
      ...(hasLeader && { leader: `${this.leader}1` }),
      ...(withMetrics && { raft, activePeers }),
      raftTerm: this.#term,
      raftIndex: raft.committed,
      raftAppliedIndex: raft.applied,
      linearizable: this.serves(m),
      latency: { statusMs: operatorDelayMs, readMs: this.serves(m) ? operatorDelayMs + Math.max(...disks) : 3_000 },
    };
  }

  #canLead(m: Member): boolean {
    return (
      votes(m) && this.members.filter((each) => votes(each) && areLinked(m, each)).length > this.members.length / 2
    );
  }

  #hasLeader(m: Member): boolean {
    return this.members.some((each) => each.short === this.leader && this.#canLead(each) && areLinked(m, each));
  }
}

const fsyncMsOf = ({ fault }: Member): number => fault.fsyncMs ?? 3;
const votes = (m: Member): boolean => fsyncMsOf(m) < 1_000;
const areLinked = (a: Member, b: Member): boolean =>
  a === b || !(a.fault.cutFrom?.includes(b.short) === true || b.fault.cutFrom?.includes(a.short) === true);

const voters = new Map<string, ObservedMember>();

/** Cached, because building a ticket takes longer than a plan. */
function voterNamed(short: string): ObservedMember {
  const voter = voters.get(short) ?? build.member(short, build.voter());
  voters.set(short, voter);
  return voter;
}
