// What an observation asks etcd: the state of each member, the membership list, and the users. A member that does not answer is no error.
import { isSecretName } from '../../../crd/schema/patterns.ts';
import { endpointOf, toHex, type Asked } from '../../../etcd/endpoint.ts';
import type { Endpoint, Etcd, MemberMetrics } from '../../../etcd/etcd.ts';
import { orAbsent } from '../../../kube/absent.ts';
import { secrets } from '../../../kube/objects.ts';
import { flawsOf } from '../../../values/password.ts';
import { listed } from '../../../values/sentence.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { authNames, hasUsers, loginsWithSecret } from '../assess/auth/auth.ts';
import {
  answerOfFailure,
  answerOfStatus,
  failedRead,
  listedMember,
  type Answer,
  type ListedMember,
  type Membership,
  type Metrics,
} from '../observed/answer.ts';
import { nameOfPassword, passwordVersion, valueIn, type AuthFacts } from '../observed/auth/auth.ts';
import type { Observed } from '../observed/observed.ts';
import { secretKeptMs } from './auth/login.ts';
import type { Remembered, Sources } from './observe.ts';

/** The answers of the members, and the membership list. */
export interface EtcdReads {
  /** By member name. Only members whose container runs are asked. */
  readonly answers: Readonly<Record<string, Answer>>;
  readonly membership: Membership;
}

export async function observeEtcd(etcd: Etcd, asked: readonly Asked[]): Promise<EtcdReads> {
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
 * not for every observation.
 */
export async function withMetrics(etcd: Etcd, asked: readonly Asked[], reads: EtcdReads): Promise<EtcdReads> {
  const answers = await Promise.all(
    asked.map(async (a) => {
      const answer = reads.answers[a.name];
      if (answer === undefined || (answer.reachable && answer.isLearner)) return {};
      const more = answer.reachable ? await askMetrics(etcd, endpointOf(a)) : await whySilent(etcd, a);
      return { [a.name]: { ...answer, ...more } };
    }),
  );
  return { ...reads, answers: Object.assign({}, reads.answers, ...answers) };
}

type Cause = Pick<Extract<Answer, { reachable: false }>, 'defragmenting' | 'leaderless'>;

async function whySilent(etcd: Etcd, asked: Asked): Promise<Cause> {
  const silence = await etcd.whySilent(endpointOf(asked));
  if (silence === undefined) return {};
  return silence === 'NoLeader' ? { leaderless: true } : { defragmenting: true };
}

/**
 * Adds `hasEmptyLog` to the answers. For first members that run for long and stay silent. Such a member never answers, but its metrics say whether it has
 * any data.
 */
export async function withEmptyLogs(etcd: Etcd, asked: readonly Asked[], reads: EtcdReads): Promise<EtcdReads> {
  const answers = await Promise.all(
    asked.map(async (a) => {
      const answer = reads.answers[a.name];
      if (answer === undefined || answer.reachable || answer.refused === true) return {};
      const { hasEmptyLog } = await etcd.metrics(endpointOf(a)).catch((): Partial<MemberMetrics> => ({}));
      return hasEmptyLog === undefined ? {} : { [a.name]: { ...answer, hasEmptyLog } };
    }),
  );
  return { ...reads, answers: Object.assign({}, reads.answers, ...answers) };
}

async function askMetrics(etcd: Etcd, at: Endpoint): Promise<Metrics> {
  try {
    const { active, probes, clusterVersion, raftSnapshots, revision, compactRevision, peakMemory } =
      await etcd.metrics(at);
    const counts = probes.flatMap(({ peer, count }) => (count > 0 ? [[toHex(peer), count] as const] : []));
    return withoutUndefined<Metrics>({
      activePeers: active.map(toHex),
      probes: counts.length === 0 ? undefined : Object.fromEntries(counts),
      clusterVersion,
      raftSnapshots,
      revision,
      compactRevision,
      peakMemory,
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

/** Fills in the leader where an answer lacks it. Without a user, the operator sees who leads only at the leader. */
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

/** The answer for a learner that receives the data of the leader. */
const copying: Answer = { reachable: false, why: 'it copies the data of the leader', copying: true };

/** The timeout of a call to a learner that does not serve clients yet. A learner usually hears its own announcement right after it has the data. */
const hearingMs = 100;

/** Queries a member without credentials, for when somebody has turned authentication on and the member has no https. Returns `refused` if that fails. */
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

/** Calls Status and, on a voter, reads the membership list. */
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

/**
 * The timeout of the linearizable read while too few members run. A member can have a quorum that the operator does not see. Then it answers within
 * milliseconds.
 */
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

// The membership list on which most voters agree, and the voters that have another list.

/** The list of one voter, from a linearizable read. */
export interface MemberList {
  /** Name of the voter. */
  readonly from: string;
  /** The voter says that it is the leader. */
  readonly leads: boolean;
  readonly members: readonly ListedMember[];
}

/** The list that most voters have; the leader breaks a tie. `why`: for the case that no voter has sent a list. */
export function agreedOn(lists: readonly MemberList[], why: string): Membership {
  const [most] = [...lists].sort((a, b) => support(lists, b) - support(lists, a) || Number(b.leads) - Number(a.leads));
  if (most === undefined) return { known: false, why };
  const others = lists.filter((list) => !isSame(list, most)).map(listInWords);
  const [first, ...more] = others.sort();
  return {
    known: true,
    members: most.members,
    ...(first === undefined ? {} : { disagreeing: [first, ...more] }),
  };
}

const support = (lists: readonly MemberList[], list: MemberList): number =>
  lists.filter((other) => isSame(other, list)).length;

/**
 * The IDs and roles in a list, as a string to compare. Without names and client URLs: members publish them later, and not all voters learn them at the
 * same time.
 */
const fingerprint = ({ members }: MemberList): string =>
  members
    .map(({ id, isLearner }) => (isLearner ? `${id} learner` : id))
    .sort()
    .join();

const isSame = (a: MemberList, b: MemberList): boolean => fingerprint(a) === fingerprint(b);

const listInWords = ({ from, members }: MemberList): string =>
  `${from} lists ${members.length === 0 ? 'no member' : listed(members.map(memberInWords).sort())}`;

function memberInWords({ id, name, isLearner }: ListedMember): string {
  const notes = [...(name === '' ? [] : [id]), ...(isLearner ? ['learner'] : [])];
  return `${name === '' ? id : name}${notes.length === 0 ? '' : ` (${notes.join(', ')})`}`;
}

// Reads the users of etcd, and which version of their passwords Secrets have. The passwords themselves stay here.

type SoFar = Pick<Observed, 'cluster' | 'members' | 'authNotes'>;

/**
 * Reads the users and roles, and the versions of their Secrets. Undefined if etcd does not answer. etcd logs each request, so the result is cached while
 * nothing changes.
 */
export async function observeAuth(
  sources: Sources,
  asked: readonly Asked[],
  o: SoFar,
  { reads, last }: Remembered,
): Promise<AuthFacts | undefined> {
  const via = memberToAsk(asked, o);
  if (via === undefined) return undefined;
  const at = sources.now();
  const age = at - (last?.auth?.at ?? 0);
  if (reads !== undefined && age >= 0 && age < secretKeptMs) return last?.auth;
  const [entries, passwords] = await Promise.all([
    sources.etcd.authentication(endpointOf(via), authNames(o)).catch(() => undefined),
    passwordsOf(sources, o),
  ]);
  return entries && { at, entries, ...passwords };
}

/** With authentication, etcd answers the operator only over https. A cluster that has neither is not asked. */
function memberToAsk(asked: readonly Asked[], o: SoFar): Asked | undefined {
  const serving = asked.filter(({ name }) =>
    o.members.some((m) => m.name === name && m.answer.reachable && m.answer.linearizable),
  );
  const refuses = (name: string) => o.members.some((m) => m.name === name && m.answer.asksForUser === true);
  const secure = serving.find(({ name, tls }) => tls !== undefined && !refuses(name));
  return secure ?? (hasUsers(o) ? serving[0] : undefined);
}

async function passwordsOf({ kube }: Sources, o: SoFar): Promise<Pick<AuthFacts, 'passwords' | 'flaws'>> {
  const { namespace = '' } = o.cluster.metadata ?? {};
  // For a name such as `a/b`, Kubernetes answers with an error, which would end the whole observation.
  const logins = loginsWithSecret(o).filter(({ secret }) => isSecretName(secret.name));
  const all = await Promise.all(
    logins.map(async ({ secret }) => {
      const found = await orAbsent(kube.get(secrets, { namespace, name: secret.name }));
      if (found === undefined) return [];
      const value = valueIn(found, secret.key);
      const flaws = value === undefined ? [] : flawsOf(value);
      return [{ name: nameOfPassword(secret), version: passwordVersion(found, secret.key), flaws }];
    }),
  );
  return {
    passwords: Object.fromEntries(all.flat().map(({ name, version }) => [name, version])),
    flaws: Object.fromEntries(all.flat().map(({ name, flaws }) => [name, flaws])),
  };
}
