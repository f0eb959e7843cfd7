// Disturbances that may happen at every point of an exploration: a spec change, or a member failure.
import { targets } from './hops.ts';
import { ownKey } from './key.ts';
import { isListed, runs, type World, type WorldMember } from './world.ts';

export function* resized(w: World): Generator<World> {
  for (const size of [0, 1, 3, 5]) if (size !== w.size) yield { ...w, size };
}

/** Each failure, in one running member of each kind. */
export function* failing(w: World): Generator<World> {
  const kinds = new Set<string>();
  for (const [index, m] of w.members.entries()) {
    const kind = `${ownKey(m)} ${String(m.name === w.leader)}`;
    if (kinds.has(kind) || !isListed(m) || !runs(m)) continue;
    kinds.add(kind);
    for (const failure of failures) yield { ...w, members: w.members.with(index, { ...m, ...failure }) };
  }
}

const ended = { pod: 'none', gate: false, serves: 'no' } as const;
const withoutVolume = { ...ended, claim: 'emptied', data: false } as const;

const failures: readonly Partial<WorldMember>[] = [
  { fault: 'hangs' },
  { fault: 'unseen' },
  { fault: 'apart' },
  { pod: 'finished', serves: 'no' },
  { claim: 'deleting' },
  withoutVolume,
  { node: 'lost' },
];

/** Somebody deletes the Pod of a member. */
export function* losingPods(w: World): Generator<World> {
  for (const [index, m] of w.members.entries())
    if (isListed(m) && runs(m)) yield { ...w, members: w.members.with(index, { ...m, pod: 'deleting', serves: 'no' }) };
}

/** The spec is changed again: to what runs, or to what does not. */
export function* edited(w: World): Generator<World> {
  for (const outdated of ['pod', 'image'] as const) {
    const members = w.members.map((m) => (m.pod === 'none' ? m : { ...m, outdated }));
    for (const unfit of [false, true]) yield { ...w, members, unfit, trial: undefined };
  }
}

/** The spec asks for another version. */
export function* askingAnother(w: World): Generator<World> {
  for (const asks of targets) if (asks !== w.asks) yield { ...w, asks };
}

const modesOfTLS = ['Disabled', 'Allow', 'Require'] as const;

/** The spec asks for another way to use TLS, or a person asks for another CA. */
export function* securedAnew(w: World): Generator<World> {
  for (const asks of modesOfTLS) if (asks !== w.tls.asks) yield { ...w, tls: { ...w.tls, asks } };
  if (w.tls.authorities === 'first') yield { ...w, tls: { ...w.tls, authorities: 'asked' } };
}

/** All Pods are lost, or the cluster slept: the spec of TLS is perhaps another one since. */
export function* losingAllPods(w: World): Generator<World> {
  const members = w.members.map((m) => (m.pod === 'none' ? m : { ...m, ...ended, role: 'learner' as const }));
  for (const asks of modesOfTLS) yield { ...w, members, leader: undefined, tls: { ...w.tls, asks } };
}

/** The volume of one member is lost. */
export function* losingVolumes(w: World): Generator<World> {
  for (const [index, m] of w.members.entries())
    if (isListed(m) && runs(m)) yield { ...w, members: w.members.with(index, { ...m, ...withoutVolume }) };
}

/** Somebody removes a voter from the membership. */
export function* interfered(w: World): Generator<World> {
  const kinds = new Set<string>();
  for (const [index, m] of w.members.entries()) {
    const kind = `${ownKey(m)} ${String(m.name === w.leader)}`;
    if (kinds.has(kind) || !isListed(m)) continue;
    kinds.add(kind);
    yield { ...w, members: w.members.with(index, { ...m, listed: 'no', joined: false, byHand: true }) };
  }
}
