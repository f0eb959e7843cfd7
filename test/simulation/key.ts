// The key by which the explorer recognizes a visited state. Two states that differ only in member names have the same key.
import { placeIn } from './quorum-lost.ts';
import { numberOf } from './versions.ts';
import { foreignID, idOf, listedNames, type World, type WorldMember } from './world.ts';

const keys = new WeakMap<World, string>();

export function keyOf(w: World): string {
  const known = keys.get(w);
  if (known !== undefined) return known;
  const { moved, since } = w.memory;
  const words = wordsOf(since);
  const members = w.members.map((m) => {
    const id = idOf(m);
    const isFirst = w.clusterID ? '' : String(w.bootstrap?.includes(m.name) ?? '');
    const leads = m.name === w.leader ? 'leads' : '';
    return `${ownKey(m)} ${snapshotsSince(w, m)} ${leads} ${trialOf(w, m.name)} ${isFirst} ${ticketIn(w, m)} ${words.get(id) ?? ''}${words.get(m.name) ?? ''} ${moved?.from === id ? moved.times : ''} ${placeIn(w, m.name)}`;
  });
  let key = `${w.size} ${w.leader !== undefined} ${w.asks} ${w.clusterVersion} ${w.downgrade} ${w.ordered} ${w.isHalfWritten} ${w.services} ${w.isOrdered} ${w.budget} ${w.clusterID} ${w.followed} ${w.alarm} ${w.isLarge}`;
  key += ` ${plannedIn(w)} ${w.retention} ${w.foreign} ${w.sticky} ${w.paused} ${w.unfit} ${w.restores} ${trialOf(w)} ${w.isNarrow} ${w.onlyMember} ${w.backup} ${words.get('') ?? ''} ${w.tls.asks} ${w.tls.authorities}`;
  key += ` ${w.clusterID ? '' : (w.bootstrap?.length ?? 'none')}`;
  key += replacementIn(w) + lossIn(w);
  key += members.sort().join('\n');
  keys.set(w, key);
  return key;
}

function replacementIn(w: World): string {
  if (w.replacement === undefined) return '';
  const { isAsked, prepared, isDecided, successor, old } = w.replacement;
  const oldKeys = old.map((m) => `${ownKey(m)} ${placeIn(w, m.name)}`);
  const apart = [successor === undefined ? '' : ownKey(successor), ...oldKeys.sort()];
  return `${isAsked} ${prepared !== undefined} ${isDecided} ${apart.join('\n')}`;
}

function lossIn(w: World): string {
  if (w.quorumLost === undefined) return '';
  const { decides, reported, released } = w.quorumLost;
  const claims = released.map((m) => `${ownKey(m)} ${placeIn(w, m.name)}`);
  return ` ${decides} ${reported?.sinceTime} ${claims.sort().join('\n')}`;
}

/** The canary's spec hash. With `name`: only if that member is the canary. */
const trialOf = ({ trial }: World, name?: string): string =>
  trial !== undefined && (name ?? trial.member) === trial.member ? trial.specHash : '';

const ownKeys = new WeakMap<WorldMember, string>();

/** The key of a member's state, without what depends on names. */
export function ownKey(m: WorldMember): string {
  const known = ownKeys.get(m);
  if (known !== undefined) return known;
  const { placed, id, started, removed, data, restored, lastEntry } = m.latch;
  const flags = [
    m.unchecked,
    m.joined,
    m.touched,
    m.isCrowdedOut,
    m.data,
    m.hasRun,
    m.gate,
    m.behind,
    m.voted,
    m.byHand,
    m.tried,
    m.service,
    placed,
    started,
  ];
  const rest = [
    m.added,
    id,
    removed,
    data,
    restored,
    lastEntry,
    m.restorePod,
    m.listed,
    m.claim,
    m.pod,
    m.role,
    m.fault,
    m.serves,
    m.node,
    m.seen,
    m.outdated,
    m.content,
  ];
  const versions = [m.pod === 'none' ? '' : m.image, m.noted, m.stored, m.hasOldEntries, m.proof];
  const key = `${flags.map(Number).join('')} ${rest.join(' ')} ${versions.join(' ')}${tlsKey(m)}`;
  ownKeys.set(m, key);
  return key;
}

function tlsKey({ tls, claim, pod }: WorldMember): string {
  const { noted, used, trusts, shows, isListedSecure } = tls;
  const ofPod = pod === 'none' || used === 'Off Off' ? '' : `${used} ${trusts} ${shows}`;
  const ofClaim = claim === 'none' || noted === 'Off Off' ? '' : noted;
  return ofPod === '' && ofClaim === '' && !isListedSecure ? '' : ` ${ofClaim}, ${ofPod} ${isListedSecure}`;
}

/** Raft snapshots since the operator first saw the process; the absolute number is irrelevant. Matters only on the way to 3.6 and 3.7. */
function snapshotsSince({ asks, memory }: World, m: WorldMember): string {
  if (numberOf(asks) < 6) return '';
  const words = Object.entries(memory.snapshots).filter(([word]) => word.startsWith(`${idOf(m)} `));
  return words.map(([word, before]) => `${word.split(' ')[1]} ${m.snapshots - before}`).join();
}

const ticketIn = (w: World, { ticket }: WorldMember): string => {
  if (!ticket.startsWith('existing ')) return ticket;
  return ticket === `existing ${listedNames(w)}` ? 'existing' : 'outdated';
};

/** The running timers by member ID; those of no member are under the empty string. */
function wordsOf(since: World['memory']['since']): ReadonlyMap<string, string> {
  const words = new Map<string, string>();
  for (const word in since) {
    const [kind = '', id = ''] = word.split(' ');
    const of = id === foreignID ? '' : id;
    words.set(of, `${words.get(of) ?? ''}${kind} ${since[word]} `);
  }
  return words;
}

/** Counts the names that are still to be used: the one thing that an open step decides. */
function plannedIn({ step, members }: World): number {
  if (step?.kind !== 'CreateClaim') return 0;
  return step.target.split(',').filter((name) => !members.some((m) => m.name === name)).length;
}
