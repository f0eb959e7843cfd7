// Brings back writes after a database has reached its quota. etcd counts the file, so each file must shrink: first etcd
// compacts old revisions, then each member defragments its database. The alarm ends last, or the next write would raise it again.
// This is a repair, so it waits for no maintenance window.
// The operator never raises the quota by itself: the volume must hold two copies of the database.
import { bytes } from '../../../../values/quantity.ts';
import { milliseconds } from '../../../../values/time.ts';
import { isRaised, raised } from '../../assess/alarms.ts';
import { answerOf, healthyVoters, leaderOf, namesOf } from '../../assess/members.ts';
import { hasRoom, howToGrow, isCrowded, neededSpace, roughSize } from '../../assess/space.ts';
import { isDefragmentedByPolicy } from '../../desired/arguments.ts';
import { compactableTo, defragment, unclearVoters } from '../../gates/defragmentation.ts';
import { actIfAny, stalled, wait, type Rule, type Verdict } from '../../gates/rule.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';

export const space: Rule = {
  name: 'space',
  does: 'Frees space when a database is full, one member after another, and ends the alarm.',
  avoids: 'A full database accepts no writes until a person comes, or several members are silent at once.',
  decide: (o) => (isRaised(o, 'NOSPACE') ? withoutNeeds(makeRoom(o)) : undefined),
};

/** Clears `lacks`, so that no other rule waits: a restart gives members a larger quota. Only the version stays until etcd accepts writes (`pathNow`). */
const withoutNeeds = (verdict: Verdict | undefined): Verdict | undefined =>
  verdict === undefined || verdict.kind === 'act' ? verdict : { ...verdict, lacks: [] };

const refuses = 'etcd refuses writes, because a database is full.';

/** The next action against the alarm NOSPACE: compact, defragment, disarm, or ask for a larger quota. */
function makeRoom(o: Observed): Verdict | undefined {
  const full = healthyVoters(o).filter((m) => !hasRoom(m));
  if (full.length === 0) return endAlarm(o);
  const crowded = full.filter((m) => isCrowded(o, m));
  if (!isDefragmentedByPolicy(o.cluster.spec))
    return crowded.length > 0 && revisionToCompact(o, crowded) === undefined ? askForRoom(o, crowded) : byHand();
  if (crowded.length > 0) return compact(o, crowded) ?? askForRoom(o, crowded);
  const next = full.find((m) => m !== leaderOf(o)) ?? full[0];
  const compactTo = compactableTo(o);
  return next && defragment(o, next, { reason: 'FreeingSpace', why: refuses, compactTo });
}

/**
 * Disarms NOSPACE once the databases of all running voters are known. A member that is down comes back as it was: if its database is full, etcd raises
 * the alarm again.
 */
function endAlarm(o: Observed): Verdict | undefined {
  const [via] = healthyVoters(o);
  const steps = raised(o, 'NOSPACE').map((alarm) => ({ kind: 'Disarm', member: via?.name ?? '', ...alarm }) as const);
  const message = 'All databases have space again. The operator ends the alarm NOSPACE, so that etcd accepts writes.';
  const unclear = unclearVoters(o);
  if (unclear.length > 0)
    return wait(
      'FreeingSpace',
      `${refuses} The operator ends the alarm when it knows the database of ${namesOf(unclear)}.`,
    );
  return actIfAny('FreeingSpace', message, steps);
}

function byHand(): Verdict {
  return stalled('NoSpace', `${refuses} The operator does not defragment databases, as the spec asks.`, {
    action:
      'Create an EtcdOperation of type Defragment with `compact: true`. Or set `spec.maintenance.defragment.policy` to Automatic.',
  });
}

/** Compacts old revisions, which possibly fill the file. Without free space in the file, a defragmentation gives nothing back. */
function compact(o: Observed, crowded: readonly Member[]): Verdict | undefined {
  const revision = revisionToCompact(o, crowded);
  if (revision === undefined || hasJustTried(o)) return undefined;
  const steps = crowded.map(({ name }) => ({ kind: 'Compact', member: name, revision }) as const);
  const message = `${refuses} The operator deletes values that are older than revision ${String(revision)}.`;
  return actIfAny('FreeingSpace', message, steps);
}

/** The revision to compact to. Undefined: nothing is left to delete but live keys, and the revisions that the cluster retains. */
function revisionToCompact(o: Observed, crowded: readonly Member[]): number | undefined {
  const revision = compactableTo(o);
  const done = Math.min(...crowded.map((m) => answerOf(m)?.compactRevision ?? Infinity));
  return revision === undefined || revision <= done ? undefined : revision;
}

/** Whether to skip the compaction for now. Clients that delete keys make new revisions all the time, so the operator compacts only at intervals. */
function hasJustTried({ cluster: { status }, now }: Observed): boolean {
  if (status?.step?.kind === 'Compact') return true;
  return status?.plan?.reason === 'NoSpace' && now - milliseconds(status.plan.sinceTime) < againMs;
}

const againMs = 30_000;

/** Stalls with the size that the data needs, or waits if the spec has a larger quota already. */
function askForRoom(o: Observed, crowded: readonly Member[]): Verdict {
  const needed = neededSpace(o);
  if (needed === undefined)
    return wait('FreeingSpace', `${refuses} ${namesOf(crowded)} must restart with the larger quota of the spec.`, {
      next: 'Then the operator ends the alarm, and etcd accepts writes.',
    });
  const hasHistory = compactableTo(o) === undefined;
  const what = hasHistory ? 'live keys and their history' : 'live keys';
  const orHistory = ' Or delete the history: create an EtcdOperation of type Defragment with `compact: true`.';
  return stalled('NoSpace', `etcd refuses writes: ${what} fill ${usageOf(o, crowded)}.`, {
    next: 'When there is room, the operator ends the alarm, and etcd accepts writes again.',
    action: `${howToGrow(o, needed)}${hasHistory ? orHistory : ''}`,
  });
}

/** `7.6Gi of the quota of 8Gi`. Clients that delete keys do not change the first number all the time. */
function usageOf(o: Observed, crowded: readonly Member[]): string {
  const [used = ''] = crowded.flatMap((m) => {
    const before = o.cluster.status?.members?.find(({ name }) => name === m.name);
    const answer = answerOf(m);
    if (answer === undefined) return [];
    return `${roughSize(before?.dbSizeInUse, bytes(answer.dbSizeInUse))} of the quota of ${bytes(answer.quota ?? 0)}`;
  });
  return used;
}
