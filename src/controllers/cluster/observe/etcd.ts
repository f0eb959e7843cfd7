// The etcd half of an observation: the answer of each member, and the membership list. A member that does not answer is no error.
import { endpointOf, toHex, type Asked } from '../../../etcd/endpoint.ts';
import type { Endpoint, Etcd, MemberMetrics } from '../../../etcd/etcd.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { answerOfFailure, answerOfStatus, failedRead, type Answer, type Metrics } from '../observed/answer.ts';
import { listedMember, type ListedMember, type Membership } from '../observed/membership.ts';
import { agreedOn, type MemberList } from './agreement.ts';

export interface EtcdHalf {
  /** By member name. Only members whose container runs are asked. */
  readonly answers: Readonly<Record<string, Answer>>;
  readonly membership: Membership;
}

export async function observeEtcd(etcd: Etcd, asked: readonly Asked[]): Promise<EtcdHalf> {
  const replies = withLeader(await Promise.all(asked.map((a) => ask(etcd, a))));
  const why = asked.length === 0 ? 'no member runs' : 'no member answers a linearizable read';
  return {
    answers: Object.fromEntries(replies.map(({ name, answer }) => [name, answer])),
    membership: agreedOn(
      replies.flatMap(({ list }) => list ?? []),
      why,
    ),
  };
}

/**
 * Adds metrics of each voter, such as its connections, and why a member answers no client. A page of metrics is long, so this is
 * not for every look.
 */
export async function withMetrics(etcd: Etcd, asked: readonly Asked[], half: EtcdHalf): Promise<EtcdHalf> {
  const answers = await Promise.all(
    asked.map(async (a) => {
      const answer = half.answers[a.name];
      if (answer === undefined || (answer.reachable && answer.isLearner)) return {};
      const more = answer.reachable ? await askMetrics(etcd, endpointOf(a)) : await whySilent(etcd, a);
      return { [a.name]: { ...answer, ...more } };
    }),
  );
  return { ...half, answers: Object.assign({}, half.answers, ...answers) };
}

type Cause = Pick<Extract<Answer, { reachable: false }>, 'defragmenting' | 'leaderless'>;

async function whySilent(etcd: Etcd, asked: Asked): Promise<Cause> {
  const silence = await etcd.whySilent(endpointOf(asked));
  if (silence === undefined) return {};
  return silence === 'NoLeader' ? { leaderless: true } : { defragmenting: true };
}

/** For first members that run for long and stay silent. Such a member never answers, but its metrics say whether it has any data. */
export async function withEmptyLogs(etcd: Etcd, asked: readonly Asked[], half: EtcdHalf): Promise<EtcdHalf> {
  const answers = await Promise.all(
    asked.map(async (a) => {
      const answer = half.answers[a.name];
      if (answer === undefined || answer.reachable || answer.refused === true) return {};
      const { hasEmptyLog } = await etcd.metrics(endpointOf(a)).catch((): Partial<MemberMetrics> => ({}));
      return hasEmptyLog === undefined ? {} : { [a.name]: { ...answer, hasEmptyLog } };
    }),
  );
  return { ...half, answers: Object.assign({}, half.answers, ...answers) };
}

async function askMetrics(etcd: Etcd, at: Endpoint): Promise<Metrics> {
  try {
    const { active, probes, clusterVersion, raftSnapshots, revision, compactRevision } = await etcd.metrics(at);
    const counts = probes.flatMap(({ peer, count }) => (count > 0 ? [[toHex(peer), count] as const] : []));
    return withoutUndefined<Metrics>({
      activePeers: active.map(toHex),
      probes: counts.length === 0 ? undefined : Object.fromEntries(counts),
      clusterVersion,
      raftSnapshots,
      revision,
      compactRevision,
    });
  } catch {
    return {};
  }
}

interface Reply {
  readonly name: string;
  readonly answer: Answer;
  readonly list?: MemberList;
}

/** Without a user, the operator sees who leads only at the leader. */
function withLeader(replies: readonly Reply[]): readonly Reply[] {
  const leading = replies.find(({ list }) => list?.leads === true)?.answer;
  const leader = leading?.reachable === true ? leading.memberID : undefined;
  return replies.map((reply) => {
    const { answer } = reply;
    const isMissing = answer.reachable && answer.asksForUser === true && answer.leader === undefined;
    return isMissing && leader !== undefined ? { ...reply, answer: { ...answer, leader } } : reply;
  });
}

async function ask(etcd: Etcd, asked: Asked): Promise<Reply> {
  const reply = await (asked.isLearner === true ? askLearner(etcd, asked) : askAsUser(etcd, asked, asked.deadline));
  return reply.answer.asksForUser === true ? askWithoutUser(etcd, asked, reply) : reply;
}

/** The client port of a learner is open before it serves clients, and a call waits there. So the operator reads its metrics first. */
async function askLearner(etcd: Etcd, asked: Asked): Promise<Reply> {
  const progress = await etcd.progress(endpointOf(asked));
  if (progress?.applied === 0)
    return {
      name: asked.name,
      answer: progress.isCopying ? copying : { reachable: false, why: 'etcd has no data yet', refused: true },
    };
  if (progress?.isWaiting !== true) return askAsUser(etcd, asked);
  const reply = await askAsUser(etcd, asked, hearingMs);
  if (reply.answer.reachable) return reply;
  const later = (await etcd.progress(endpointOf(asked))) ?? progress;
  return later.isWaiting ? { ...reply, answer: { ...reply.answer, announcing: true } } : askAsUser(etcd, asked);
}

const copying: Answer = { reachable: false, why: 'it copies the data of the leader', copying: true };

/** A learner usually hears its own announcement right after it has the data. */
const hearingMs = 100;

/** Somebody has turned authentication on, and the member has no https. */
async function askWithoutUser(etcd: Etcd, asked: Asked, refused: Reply): Promise<Reply> {
  const { name } = asked;
  try {
    const { status, members } = await etcd.withoutUser(endpointOf(asked));
    const list = { from: name, leads: status.leader === status.header.memberID, members: members.map(listedMember) };
    return { name, answer: { ...answerOfStatus(status), linearizable: true, asksForUser: true }, list };
  } catch {
    return refused;
  }
}

async function askAsUser(etcd: Etcd, asked: Asked, milliseconds?: number): Promise<Reply> {
  const { name } = asked;
  const at = endpointOf(asked);
  try {
    const status = await etcd.status(at, milliseconds);
    const answer = answerOfStatus(status);
    if (status.isLearner) return { name, answer: { ...answer, linearizable: false } };
    const listed = await askList(etcd, at, asked.lacksQuorum === true ? withoutQuorumMs : milliseconds);
    if ('linearizable' in listed) return { name, answer: { ...answer, ...listed } };
    const list = { from: name, leads: status.leader === status.header.memberID, members: listed.members };
    return { name, answer: { ...answer, linearizable: true }, list };
  } catch (error) {
    return { name, answer: answerOfFailure(error) };
  }
}

/** A member can have a quorum that the operator does not see. Then it answers within milliseconds. */
const withoutQuorumMs = 500;

/** This read is linearizable, so an answer proves that the member is connected to a quorum. */
async function askList(
  etcd: Etcd,
  at: Endpoint,
  milliseconds: number | undefined,
): Promise<{ members: readonly ListedMember[] } | ReturnType<typeof failedRead>> {
  try {
    return { members: (await etcd.members(at, milliseconds)).map(listedMember) };
  } catch (error) {
    return failedRead(error);
  }
}
