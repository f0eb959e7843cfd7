// The partial failures that the benchmark `degraded` measures, and that the scenarios `degraded-…` check.
import type { MemberPod } from '../e2e/members.ts';
import { cutLinks, expectInEffect, limitCPU, losePackets, slowDisk, stallDisk, type Fault } from './faults.ts';
import type { ClientGroup, Subject } from './subject.ts';

export const rowNames = [
  'slow-leader',
  'stuck-follower',
  'stalled-follower',
  'stalled-leader',
  'cut-link',
  'slow-follower',
  'packet-loss',
  'throttled-leader',
] as const;

export type RowName = (typeof rowNames)[number];

interface Row {
  readonly title: string;
  /** The member that the operator must report. */
  readonly faulty: 'leader' | 'follower';
  readonly inject: (subject: Subject, pod: MemberPod) => Promise<Fault>;
  /** The clients that must become well while the fault lasts, with the benchmark's target in seconds. */
  readonly targets: Readonly<Partial<Record<ClientGroup, number>>>;
}

const stuckTargets = { new: 30, others: 30, own: 75 };

export const rows: Readonly<Record<RowName, Row>> = {
  'slow-leader': {
    title: "leader's fsync + 200 ms",
    faulty: 'leader',
    inject: (subject, pod) => slowDisk(subject, pod, 200),
    targets: { new: 60, others: 60 },
  },
  'stuck-follower': {
    title: "follower's fsync + 2 s",
    faulty: 'follower',
    inject: (subject, pod) => slowDisk(subject, pod, 2000),
    targets: stuckTargets,
  },
  'stalled-follower': { title: "follower's disk stalls", faulty: 'follower', inject: stallDisk, targets: stuckTargets },
  'stalled-leader': { title: "leader's disk stalls", faulty: 'leader', inject: stallDisk, targets: stuckTargets },
  'cut-link': {
    title: 'follower cut off from the leader',
    faulty: 'follower',
    inject: (subject, pod) => cutLinks(subject, pod, [subject.leader]),
    targets: { new: 30, others: 30, own: 30 },
  },
  'slow-follower': {
    title: "follower's fsync + 200 ms",
    faulty: 'follower',
    inject: (subject, pod) => slowDisk(subject, pod, 200),
    targets: {},
  },
  'packet-loss': {
    title: 'follower loses 20 % of its packets',
    faulty: 'follower',
    inject: (subject, pod) => losePackets(subject, pod, 20),
    targets: {},
  },
  'throttled-leader': {
    title: 'leader limited to 10m of CPU',
    faulty: 'leader',
    inject: (subject, pod) => limitCPU(subject, pod, 10),
    targets: {},
  },
};

/** Starts the fault of a row, and resolves when it has had an effect. */
export async function injectRow(subject: Subject, name: RowName): Promise<Fault> {
  const { faulty, inject } = rows[name];
  const fault = await inject(subject, subject[faulty]);
  await expectInEffect(subject, fault);
  return fault;
}
