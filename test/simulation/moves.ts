// Simulates what the kubelets, the volumes and etcd do by themselves between two observations.
import { noClaim } from './apply.ts';
import { movedApart, runsBesideOld } from './replacement.ts';
import { memberTLS } from './tls.ts';
import { certified, isAtItsURL, modesOf, partings } from './certificates.ts';
import { contentOf } from './judge-data.ts';
import { agreed, published, whyNotJoining, whyUnreadable } from './versions.ts';
import {
  healthyVoters,
  isListed,
  isUp,
  hasQuorum,
  listedNames,
  upVoters,
  type World,
  type WorldMember,
} from './world.ts';

export interface Moved {
  /** The identical object if nothing has changed. */
  readonly world: World;
  /** Events by which etcd could lose data. */
  readonly violations: readonly string[];
}

type Changes = Partial<WorldMember>;

export function moves(before: World): Moved {
  const violations: string[] = [];
  let world = before;
  const set = (index: number, changes: Changes): void => {
    const m = world.members[index];
    if (m === undefined || isNothing(m, changes)) return;
    world = { ...world, members: world.members.with(index, { ...m, ...changes }) };
  };
  for (const index of before.members.keys()) {
    const member = world.members[index];
    if (member === undefined) continue;
    const started = kubelet(world, member);
    if (started === 'start') {
      const { data, violation } = start(world, member);
      if (violation !== undefined) violations.push(violation);
      if (data && isFoundedBy(world, member)) world = formed(world);
      set(index, data ? runningOn(world, member) : { pod: 'crashed', touched: false });
      if (data) world = published(world, member.image);
    } else {
      set(index, started);
    }
  }
  world = certified(agreed(join(elect(forgetting(saved(movedApart(world, apart)))))));
  return { world, violations: [...violations, ...partings(world)] };
}

/** Advances a member outside the cluster (see replacement.ts): it never starts, and its Pod only ends. */
const apart = (m: WorldMember): Changes => {
  if (m.restorePod !== 'none') return restoring(m);
  if (m.pod === 'deleting') return m.node === 'lost' ? {} : ended(m);
  return m.pod === 'none' && m.claim === 'deleting' ? noClaim : {};
};

/** Whether this start bootstraps the cluster: with an empty disk, or with the data of a snapshot. */
const isFoundedBy = (w: World, m: WorldMember): boolean => (m.data ? w.restores && !m.hasRun : m.ticket === 'new');

/** The changes when a member starts. An empty one gets the leader's data. */
function runningOn(w: World, m: WorldMember): Changes {
  const is = { pod: 'running', data: true, hasRun: true, touched: false, serves: 'no', snapshots: 0 } as const;
  if (m.data) return is;
  const leader = w.members.find((other) => other.name === w.leader);
  const { hasOldEntries = false } = leader ?? {};
  return { ...is, hasOldEntries, stored: w.clusterVersion, content: leader === undefined ? 'a' : contentOf(leader) };
}

/** An agent takes the snapshot from a healthy voter. */
const saved = (w: World): World =>
  w.backup === 'taking' && healthyVoters(w).length > 0 ? { ...w, backup: 'complete' } : w;

/** Drops the members of which nothing is left. */
function forgetting(w: World): World {
  const members = w.members.filter((m) => isListed(m) || m.claim !== 'none' || m.pod !== 'none' || m.ticket !== 'none');
  return members.length === w.members.length ? w : { ...w, members };
}

const isNothing = (m: WorldMember, changes: Changes): boolean =>
  Object.entries(changes).every(([field, value]) => Reflect.get(m, field) === value);

/** The first start of a first member makes the membership list. */
function formed(w: World): World {
  if (w.members.some(isListed)) return w;
  const isFirst = (m: WorldMember) => w.bootstrap?.includes(m.name) === true;
  const first = { listed: 'voter', joined: true, added: 1, voted: true } as const;
  const listed = (m: WorldMember) => ({ ...m, ...first, tls: { ...m.tls, isListedSecure: speaksHTTPS(m) } });
  return { ...w, members: w.members.map((m) => (isFirst(m) ? listed(m) : m)) };
}

const speaksHTTPS = (m: WorldMember): boolean => memberTLS(modesOf(m)).peer === 'On';

/** What becomes of a Pod and its claim. */
const kubelet = (w: World, m: WorldMember): Changes | 'start' =>
  m.restorePod !== 'none'
    ? restoring(m)
    : m.node === 'gone' && m.pod !== 'none' && m.pod !== 'pending'
      ? ended(m)
      : byPod[m.pod](m, w);

const byPod: Readonly<Record<WorldMember['pod'], (m: WorldMember, w: World) => Changes | 'start'>> = {
  none: (m) => (m.claim === 'deleting' ? noClaim : {}),
  pending: (m, w) => {
    if (m.fault === 'pending' || !isMountable(m) || m.node === 'lost') return {};
    return hasRoom(w) ? { pod: 'pulling', isCrowdedOut: false } : { isCrowdedOut: true };
  },
  pulling: (m) => startOrHold(m),
  awaitsTicket: (m) => (m.touched ? startOrHold(m) : {}),
  crashed: (m, w) => (start(w, m).data ? 'start' : {}),
  deleting: (m) => (m.node === 'lost' ? {} : ended(m)),
  running: (m) =>
    isThrownOut(m)
      ? { pod: 'crashed', serves: 'no' }
      : ['defragments', 'waits'].includes(m.fault)
        ? { fault: 'none' }
        : {},
  finished: () => ({}),
};

const hasRoom = (w: World): boolean => !w.isNarrow || !w.members.some(hasPlace);

/** Whether the Pod takes room on a node. A finished Pod still has its name, but takes none. */
export const hasPlace = ({ pod }: WorldMember): boolean => !['none', 'pending', 'finished'].includes(pod);

/** Advances the restore Pod. The data arrives atomically. */
function restoring(m: WorldMember): Changes {
  if (m.restorePod === 'deleting') return { restorePod: 'none' };
  // It only reads the log of an old member.
  if (m.hasRun) return { restorePod: 'done' };
  if (m.restorePod === 'working' && m.fault === 'crashes') return { restorePod: 'failed' };
  const isDone = m.restorePod === 'working' && m.fault !== 'pending' && isMountable(m);
  return isDone ? { restorePod: 'done', data: true, stored: m.noted.replace(/\.\d+$/, '') } : {};
}

const isMountable = (m: WorldMember): boolean => m.claim === 'bound' || m.claim === 'other';

/** The changes when a Pod is gone. Data on a volume that is gone was kept by the process alone. */
function ended(m: WorldMember): Changes {
  const hasDisk = isMountable(m) || m.claim === 'deleting';
  return {
    pod: 'none',
    tried: false,
    touched: false,
    gate: false,
    role: 'learner',
    serves: 'no',
    ...(hasDisk ? {} : { data: false }),
  };
}

/** A member that was removed ends by itself. */
const isThrownOut = (m: WorldMember): boolean => m.listed === 'no' && m.added > 0 && m.data && m.fault !== 'hangs';

const startOrHold = (m: WorldMember): Changes | 'start' =>
  m.ticket === 'none' ? { pod: 'awaitsTicket', touched: false } : 'start';

interface Started {
  readonly data: boolean;
  readonly violation?: string;
}

const exits: Started = { data: false };

/** Starts a member as etcd does: its data decides, and its ticket only where there is none. */
function start(w: World, m: WorldMember): Started {
  if (runsBesideOld(w)) return { data: true, violation: `${m.name} was started beside the old members` };
  if (['crashes', 'unfit'].includes(m.fault) || (m.fault === 'differs' && !m.unchecked) || isThrownOut(m)) return exits;
  if (m.claim === 'other') return m.ticket === 'new' ? again(m, 'another disk') : exits;
  return m.data ? restart(w, m) : startEmpty(w, m);
}

function restart(w: World, m: WorldMember): Started {
  const why = whyUnreadable(w, m, m.image);
  return why === undefined ? { data: true } : { data: false, violation: `etcd ${m.image} was started ${why}` };
}

function startEmpty(w: World, m: WorldMember): Started {
  if (m.ticket === 'new') return bootstrap(w, m);
  // etcd compares the list with the URL in its own arguments.
  const joins = m.listed !== 'no' && hasQuorum(w) && m.ticket === `existing ${listedNames(w)}` && isAtItsURL(m);
  if (!joins) return exits;
  if (m.hasRun) return again(m, 'an empty disk');
  const why = whyNotJoining(w, m.image);
  return why === undefined ? { data: true } : { data: false, violation: `an empty etcd ${m.image} was started ${why}` };
}

function bootstrap(w: World, m: WorldMember): Started {
  if (m.hasRun) return again(m, 'an empty disk');
  if (w.restores) return { data: true, violation: `${m.name} was started without the data of the snapshot` };
  if (w.bootstrap?.includes(m.name) === true || !w.members.some((other) => other.data)) return { data: true };
  return { data: true, violation: `${m.name} was started as new beside a cluster` };
}

const again = (m: WorldMember, disk: string): Started => ({
  data: true,
  violation: `the identity of ${m.name} was started again on ${disk}`,
});

/** Elects a leader. A cluster that has lost its leader is without one for one observation. */
function elect(w: World): World {
  const able = hasQuorum(w) ? upVoters(w) : [];
  if (w.leader !== undefined) return able.some((m) => m.name === w.leader) ? w : { ...w, leader: undefined };
  const elected = able.find((m) => !m.behind) ?? able[0];
  return elected === undefined ? w : { ...w, leader: elected.name };
}

/** With a quorum, running members join, connect and catch up; also before the first observation of a cluster just bootstrapped. */
function join(w: World): World {
  if (!hasQuorum(w)) return w;
  let isMoved = false;
  const members = w.members.map((m): WorldMember => {
    if (!isListed(m) || !isUp(m)) return m;
    const serves = m.serves === 'no' || m.fault === 'loose' ? 'loosely' : 'yes';
    const behind = m.behind && m.joined ? m.fault === 'slow' : m.behind;
    if (m.joined && m.behind === behind && m.serves === serves) return m;
    isMoved = true;
    return { ...m, joined: true, behind, serves };
  });
  return isMoved ? { ...w, members } : w;
}
