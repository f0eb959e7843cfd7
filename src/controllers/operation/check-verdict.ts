// The verdict of a CheckPerformance, its sentence, and what to change. Pure.
import type { Disk, Measured } from '../../agent/protocol/check-task.ts';
import type { Check } from '../../crd/schema/check-asked.ts';
import type { CheckNote, CheckStatus } from '../../crd/schema/check.ts';
import { listed } from '../../values/sentence.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';

type Judged = Pick<CheckStatus, 'verdict' | 'advice'>;

/** The latencies above which a cluster is slow. Those of the disk are what etcd's documentation asks for. */
const limits = { p99: 100, gap: 500, gapWithFaults: 5_000, fsync: 10, commit: 25 };
const leastShare = 0.9;

/** Judges the measurements. `happened`: how many of the faults. `ending`: one more that the operator has begun. */
export function verdictOf(asked: Check, measured: Measured, happened: number, ending?: CheckNote['ending']): Judged {
  const { lost } = measured;
  if (lost !== undefined && lost > 0) return { verdict: 'WritesLost', advice: afterLoss };
  if (lost === undefined) return unclear('No voter answered after the test. status.plan of the EtcdCluster says why.');
  const missed = missesOf(asked, measured);
  // An agent that is late makes figures worse, and never better.
  const certain = missed.find(({ figure, late }) => late <= figure / 10);
  if (certain !== undefined) return { verdict: 'Slow', advice: `${certain.words} ${remedy(asked, measured)}` };
  if (missed.length > 0) return unclear(starved);
  if (ending !== undefined) return unclear(notSeen(ending));
  const left = asked.faults.slice(happened);
  return left.length === 0 ? { verdict: 'Good' } : unclear(`${listed(left)} did not happen: ${noRoomForFault}`);
}

const unclear = (advice: string): Judged => ({ verdict: 'Unclear', advice });

const afterLoss =
  'Unless a client has deleted these keys, the data is damaged. Create an EtcdOperation of type CheckIntegrity.';
const starved = 'The Pod of the test had too little CPU. Give it a node with room, or lower check.writesPerSecond.';
const noRoomForFault = 'a fault waits until all voters are healthy, and nothing else changes. Raise check.duration.';
const notSeen = ({ type, member }: NonNullable<CheckNote['ending']>): string =>
  `The operator has begun ${type} at ${member}, but has not seen the Pod end while the agent wrote. Raise check.duration.`;

interface Miss {
  readonly words: string;
  /** Milliseconds: the figure, and how much of it the agent itself can have caused. */
  readonly figure: number;
  readonly late: number;
}

function missesOf({ writesPerSecond, faults }: Check, measured: Measured): readonly Miss[] {
  const { p99, longestGap, late } = measured;
  const mostGap = faults.length === 0 ? limits.gap : limits.gapWithFaults;
  const gap = { words: `The longest gap is above ${inWords(mostGap)}.`, figure: longestGap, late: late.most };
  const tail = { words: `p99 is above ${inWords(limits.p99)}.`, figure: p99, late: late.p99 };
  // The agent sends each write, however late.
  const rate = {
    words: 'More than a tenth of the writes had no answer in time.',
    figure: Math.max(p99, longestGap),
    late: late.p99,
  };
  return [
    ...(longestGap > mostGap || measured.gaveUp === true ? [gap] : []),
    ...(faults.length === 0 && p99 >= limits.p99 ? [tail] : []),
    ...(faults.length === 0 && measured.writesPerSecond < writesPerSecond * leastShare ? [rate] : []),
  ];
}

function remedy({ faults }: Check, { members, gaveUp }: Measured): string {
  if (gaveUp === true)
    return 'The agent stopped, because etcd accepted no write for 30 s. status.history of the EtcdCluster says why.';
  const slow = members.filter(hasSlowDisk).map(({ name }) => name);
  if (slow.length > 0) return `The disk is slow under ${listed(slow)}: choose a faster storage.storageClassName.`;
  if (faults.length > 0) return 'Lower etcd.electionTimeout, or give the members more CPU in resources.';
  return members.some(({ fsyncP99 }) => fsyncP99 !== undefined)
    ? 'The disks are fast enough: give the members more CPU in resources, or nodes that are closer to each other.'
    : 'Give the members faster disks, or more CPU in resources.';
}

/** Whether the disk is certainly too slow. A figure is the end of a histogram bucket, and each bucket ends at twice its beginning. */
const hasSlowDisk = ({ fsyncP99 = 0, commitP99 = 0 }: Disk): boolean =>
  fsyncP99 / 2 >= limits.fsync || commitP99 / 2 >= limits.commit;

export function summaryOf({ writesPerSecond, p99, longestGap, lost, acknowledged }: Measured): string {
  if (acknowledged === 0) return 'etcd acknowledged no write.';
  const rate = `${String(writesPerSecond)} ${writesPerSecond === 1 ? 'write' : 'writes'} a second.`;
  return `${rate} p99 ${inWords(p99)}, longest gap ${inWords(longestGap)}, ${lossInWords(lost)}.`;
}

function lossInWords(lost: number | undefined): string {
  if (lost === undefined) return 'writes not read back';
  return lost > 1 ? `${String(lost)} acknowledged writes lost` : `${lost === 0 ? 'no' : '1'} acknowledged write lost`;
}

const inWords = (ms: number): string =>
  ms < 500 ? `${String(Number(ms.toFixed(ms < 10 ? 1 : 0)))} ms` : `${String(Number((ms / 1000).toFixed(1)))} s`;

const asDuration = (ms: number): string => inWords(ms).replace(' ', '');

export function numbersOf(measured: Measured): CheckStatus {
  const { writesPerSecond, acknowledged, unanswered, lost } = measured;
  const ifKnown = (ms: number | undefined) => (ms === undefined ? undefined : asDuration(ms));
  return withoutUndefined<CheckStatus>({
    writesPerSecond,
    acknowledged,
    unanswered,
    lost,
    p50: asDuration(measured.p50),
    p99: asDuration(measured.p99),
    longestGap: asDuration(measured.longestGap),
    members: measured.members.map(({ name, fsyncP99, commitP99 }) => ({
      name,
      ...withoutUndefined({ fsyncP99: ifKnown(fsyncP99), commitP99: ifKnown(commitP99) }),
    })),
  });
}
