// Whether a cluster rests, and until when. A pass over a resting cluster only takes its pulse (observe/pulse.ts): it decides and writes nothing.
// Danger avoided: a status that is late. So a cluster rests only while the watches and the pulse see all that a whole pass would see. Pure.
// Why this way: docs/decisions/0039-clusters-at-rest.md
import { natureOf } from '../../../crd/reasons.ts';
import { same } from '../../../values/same.ts';
import { hasUsers } from '../assess/auth/auth.ts';
import { answerOf, isVoter } from '../assess/members.ts';
import { runningTimers } from '../assess/running-timers.ts';
import { numbersEveryMs } from '../assess/space.ts';
import { decide } from '../decide.ts';
import { compactionEveryMs } from '../observe/comparison.ts';
import { secretKeptMs } from '../observe/auth/login.ts';
import type { Observation } from '../observe/observe.ts';
import type { Member } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import { statusOf } from '../report/status.ts';

/** When the next whole pass is due, in milliseconds since the epoch. Undefined: the cluster does not rest. */
export function restsUntil(observation: Observation): number | undefined {
  const { observed: o } = observation;
  if (!isContent(o) || !isWatched(observation) || !isWell(observation)) return undefined;
  const until = nextRead(o);
  return until > o.now && staysUntil(o, until) ? until : undefined;
}

/** The operator has nothing to do, and waits for nothing but what the spec asks for. */
function isContent(o: Observed): boolean {
  const { decided, aside } = decide(o);
  const isOnPurpose = [decided, ...decided.held].every(
    ({ kind, reason }) => kind === 'settled' || (kind === 'wait' && natureOf(reason) === 'purpose'),
  );
  return isOnPurpose && aside === undefined && o.earlier?.refusedAside === undefined;
}

/** A watch or the pulse reports a change of these, or `nextRead` has their time. With any other field, each pass reads something. */
const watched: ReadonlySet<string> = new Set<keyof Observed>([
  'auth',
  'authNotes',
  'budget',
  'certificates',
  'classes',
  'cluster',
  'collectorCA',
  'compaction',
  'earlier',
  'foreign',
  'freshNames',
  'freshToken',
  'grants',
  'history',
  'login',
  'members',
  'membership',
  'networkPolicy',
  'nodes',
  'now',
  'protection',
  'retained',
  'schedules',
  'services',
  'settings',
  'taken',
]);

/** No watch reports a Pod or a Service without labels. */
const isWatched = ({ observed: o, reads }: Observation): boolean =>
  Object.keys(o).every((field) => watched.has(field)) &&
  o.services.length === reads.services.length &&
  Object.values(reads.foundPods).every((pod) => pod === 'gone');

function isWell({ observed: o, asked }: Observation): boolean {
  const running = o.members.filter(({ pod }) => pod !== undefined);
  const lacksAuth = o.auth === undefined && asked.some(({ tls }) => tls !== undefined || hasUsers(o));
  return running.every(isPlainVoter) && !lacksAuth && runningTimers(o).length === 0;
}

/** With `activePeers`, a decision depends on the connections of the member, which the pulse does not see. */
function isPlainVoter(m: Member): boolean {
  const answer = answerOf(m);
  if (answer === undefined || !isVoter(m)) return false;
  return answer.linearizable && answer.asksForUser === undefined && answer.activePeers === undefined;
}

const longestMs = 60_000;

/** What no watch reports keeps its pace: Secrets, users, and the hashes of compactions. New sizes get into the status when they are due. */
function nextRead({ now, members, auth, login, collectorCA, compaction, earlier }: Observed): number {
  const numbersDue = (earlier?.numbersAt ?? 0) + numbersEveryMs;
  const comparedAt = members.filter(isVoter).length > 1 ? compaction?.at : undefined;
  return Math.min(
    now + longestMs,
    ...[auth, login, collectorCA].map((read) => (read?.at ?? Infinity) + secretKeptMs),
    (comparedAt ?? Infinity) + compactionEveryMs,
    numbersDue > now ? numbersDue : Infinity,
  );
}

/** Asks the rules now what they will say at the end. So no rule has to announce that a window opens, or that a snapshot is late. */
function staysUntil(o: Observed, until: number): boolean {
  const later = { ...o, now: until - 1 };
  return isContent(later) && same(statusOf(later, decide(later).decided), o.cluster.status);
}

/**
 * The pause after a pulse that found nothing new, on a replica with so many clusters. It takes a hundred pulses a second for as long as a
 * hanging member is in the status within 15 s. Kubernetes reports a killed member.
 */
export const pulseEveryMs = (clusters: number): number => Math.min(8_000, Math.max(5_000, clusters * 10));

const beatMs = 500;

/** Shortens a long pause, so that the pulses of many clusters come together. A process that wakes up for each one needs more CPU. */
export const onBeat = (ms: number, now: number): number => (ms < 10 * beatMs ? ms : ms - ((now + ms) % beatMs));
