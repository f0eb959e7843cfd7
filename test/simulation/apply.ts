// Applies a step of the operator to the simulation state. A step that Kubernetes or etcd would refuse changes nothing.
import { hashesOf } from '../../src/controllers/cluster/desired/pod.ts';
import { isVoided } from '../../src/controllers/cluster/desired/ticket.ts';
import { hasBootCheck } from '../../src/etcd/arguments.ts';
import { ticketKeys } from '../../src/etcd/ticket.ts';
import { notedTLS, tlsOfPod } from '../../src/controllers/cluster/desired/tls.ts';
import type { StandbyStep } from '../../src/controllers/cluster/steps/standby/standby.ts';
import type { Step } from '../../src/controllers/cluster/steps/step.ts';
import type { SwitchStep } from '../../src/controllers/cluster/steps/standby/switch.ts';
import { annotations, labels } from '../../src/crd/labels.ts';
import { quorum } from '../../src/etcd/quorum.ts';
import { connectionRule } from '../../src/etcd/versions.ts';
import type { Pod } from '../../src/kube/objects.ts';
import { cluster, exampleSpec, settings } from '../unit/controllers/cluster/desired/example.ts';
import { adoptClaim, changeMember, findMember, recordRestore, releaseClaim, replaceData } from './replacement.ts';
import { authoritiesIn, modesIn, textOf, type Modes } from './tls.ts';
import { mayEnable, withEntries } from './versions.ts';
import {
  change,
  foreignID,
  hasQuorum,
  healthyVoters,
  idOf,
  isUp,
  learnerOf,
  mostNames,
  nameOf,
  newMember,
  noLatch,
  upCount,
  voterCount,
  voters,
  type World,
  type WorldMember,
} from './world.ts';

export function apply(w: World, step: Step): World {
  if (isOfAll(step)) return appliedToAll(w, step);
  return step.kind === 'RemoveLearner' && step.memberID === foreignID ? removeStray(w) : changed(w, step);
}

type StepOfAll = Extract<Step, { kind: OfAll }>;

const ofAll: { readonly [K in OfAll]: (step: Extract<StepOfAll, { kind: K }>, w: World) => World } = {
  RecordBootstrap: ({ bootstrap }, w) => ({
    ...w,
    bootstrap: bootstrap.members,
    isOrdered: bootstrap.startTime !== undefined,
  }),
  ApplyService: ({ service }, w) => withService(w, service.metadata?.labels?.[labels.member]),
  ApplyBudget: ({ budget }, w) => ({ ...w, budget: Number(budget.spec?.minAvailable) }),
  DeleteBudget: (_, w) => ({ ...w, budget: undefined }),
  RecordRestore: recordRestore,
  ReplaceData: replaceData,
  AdoptClaim: adoptClaim,
  ReleaseClaim: releaseClaim,
  SetFinalizer: (_, w) => w,
  ApplyMetadata: (_, w) => w,
  MoveLeader: (step, w) => moveLeader(w, step),
  EnableDowngrade: ({ version }, w) => (mayEnable(w, version) ? { ...w, downgrade: version } : w),
  CancelDowngrade: (_, w) => (hasQuorum(w) ? { ...w, downgrade: undefined } : w),
  WriteEntries: (_, w) => (hasQuorum(w) ? withEntries(w) : w),
  CreateSnapshot: (_, w) => (w.backup === 'none' ? { ...w, backup: 'taking' } : w),
  // The next write through a full member raises it again.
  Disarm: (_, w) =>
    !hasQuorum(w) || healthyVoters(w).some(({ fault }) => fault === 'full') ? w : { ...w, alarm: 'none' },
  // Load and failover tests are not simulated.
  RecordCheck: (_, w) => w,
  DeleteCheckKeys: (_, w) => w,
  KillPod: (_, w) => w,
  // Authentication is not simulated.
  ChangeAuth: (_, w) => w,
  SetPassword: (_, w) => w,
  CreateLogin: (_, w) => w,
  DeleteLogin: (_, w) => w,
  NoteAuth: (_, w) => w,
  ChangeAccount: (_, w) => w,
  NoteGrants: (_, w) => w,
  CreateSeed: (_, w) => w,
  OwnSeed: (_, w) => w,
  // NetworkPolicies are not simulated.
  ApplyNetworkPolicy: (_, w) => w,
  DeleteNetworkPolicy: (_, w) => w,
  // Standby clusters are not simulated.
  SetPhase: (_, w) => w,
  CreateFeeder: (_, w) => w,
  DeleteFeeder: (_, w) => w,
  CreateFeederKey: (_, w) => w,
  DeleteFeederKey: (_, w) => w,
  OrderFeeder: (_, w) => w,
  RecordSwitch: (_, w) => w,
  MoveService: (_, w) => w,
  NoteReplaced: (_, w) => w,
  DeleteOldPod: (_, w) => w,
};

type OfAll =
  | 'RecordBootstrap'
  | 'ApplyService'
  | 'ApplyBudget'
  | 'DeleteBudget'
  | 'RecordRestore'
  | 'ReplaceData'
  | 'AdoptClaim'
  | 'ReleaseClaim'
  | 'SetFinalizer'
  | 'ApplyMetadata'
  | 'MoveLeader'
  | 'EnableDowngrade'
  | 'CancelDowngrade'
  | 'WriteEntries'
  | 'Disarm'
  | 'CreateSnapshot'
  | 'RecordCheck'
  | 'DeleteCheckKeys'
  | 'KillPod'
  | 'ChangeAuth'
  | 'SetPassword'
  | 'CreateLogin'
  | 'DeleteLogin'
  | 'ChangeAccount'
  | 'NoteGrants'
  | 'CreateSeed'
  | 'OwnSeed'
  | 'NoteAuth'
  | 'ApplyNetworkPolicy'
  | 'DeleteNetworkPolicy'
  | StandbyStep['kind']
  | SwitchStep['kind'];
const isOfAll = (step: Step): step is StepOfAll => Object.hasOwn(ofAll, step.kind);

function appliedToAll<K extends StepOfAll['kind']>(w: World, step: Extract<StepOfAll, { kind: K }>): World {
  return ofAll[step.kind](step, w);
}

type MemberStep = Exclude<Step, { kind: OfAll }>;
type Changes = Partial<WorldMember>;

function changed(w: World, step: MemberStep): World {
  return named(changeMember(w, step.member, changesBy(w, step)), step.member);
}

function changesBy<K extends MemberStep['kind']>(w: World, step: Extract<MemberStep, { kind: K }>): Changes {
  const m = findMember(w, step.member) ?? newMember(step.member);
  return changes[step.kind](step, m, w);
}

const changes: {
  readonly [K in MemberStep['kind']]: (step: Extract<MemberStep, { kind: K }>, m: WorldMember, w: World) => Changes;
} = {
  CreateClaim: ({ claim }, m) =>
    m.claim === 'none'
      ? {
          claim: m.hasRun ? 'other' : 'bound',
          latch: { ...noLatch, restored: claim.metadata?.annotations?.[annotations.restored] },
          noted: claim.metadata?.annotations?.[annotations.version] ?? m.noted,
          proof: undefined,
          tls: { ...m.tls, noted: modesIn(claim) },
        }
      : {},
  CreatePod: ({ pod }, m, w) =>
    m.pod === 'none'
      ? {
          ...newPod(w, m, roleOf(pod.metadata?.labels)),
          ...(isOfToday(pod) ? {} : { outdated: 'pod', fault: m.fault === 'unfit' ? 'none' : m.fault }),
          image: versionIn(pod.spec?.containers[0]?.image),
          tls: { ...m.tls, used: modesIn(pod), trusts: authoritiesIn(pod), shows: '' },
        }
      : {},
  DeletePod: (_, m) => (m.pod === 'none' ? {} : { pod: 'deleting', serves: 'no' }),
  // The simulated budgets do not count Pods.
  CountDisruption: () => ({}),
  EvictPod: (_, m) => (m.pod === 'none' ? {} : { pod: 'deleting', serves: 'no' }),
  ChangeImage: ({ image }, m, w) =>
    m.pod === 'none' ? {} : { pod: 'pulling', outdated: 'no', serves: 'no', image: versionIn(image), ...faultOf(w, m) },
  CreateImagePod: (_, m) => (m.pod === 'none' ? {} : { tried: true }),
  StopImagePod: () => ({}),
  DeleteImagePod: () => ({ tried: false }),
  // From now on, it belongs to nobody.
  ReleasePod: () => ({ pod: 'none' }),
  CreateRestorePod: (_, m) => (m.restorePod === 'none' ? { restorePod: 'working' } : {}),
  DeleteRestorePod: (_, m) => (m.restorePod === 'none' ? {} : { restorePod: 'deleting' }),
  // The simulated kubelets resize no Pods.
  NoteResize: () => ({}),
  ResizePod: () => ({}),
  FinishResize: () => ({}),
  TouchPod: () => ({ touched: true }),
  SetInQuorum: ({ inQuorum }) => ({ gate: inQuorum }),
  SetRole: ({ role }) => ({ role }),
  WriteTicket: (step) => ({
    ticket: ticketOf(step),
    unchecked: ticketOf(step) === 'void' && !hasBootCheck(step.ticket.data ?? {}),
  }),
  Latch: (step, m) =>
    m.claim === 'none'
      ? {}
      : {
          latch: latched(step, m),
          noted: step.latch.version ?? m.noted,
          proof: step.latch.raftSnapshot ?? m.proof,
          tls: { ...m.tls, noted: notedBy(step, m) },
        },
  AddLearner: ({ peerURL }, m, w) => (mayAdd(w) && m.listed === 'no' ? { ...added(m), ...listedAs(m, peerURL) } : {}),
  Promote: (step, m, w) => (isOf(step, m) && mayPromote(w, m) ? { listed: 'voter', voted: true } : {}),
  UpdateMember: ({ peerURL }, m, w) => (hasQuorum(w) ? listedAs(m, peerURL) : {}),
  RemoveLearner: (step, m, w) => (isOf(step, m) && hasQuorum(w) ? { listed: 'no', joined: false } : {}),
  RemoveVoter: (step, m, w) => (isOf(step, m) && mayRemove(w, m, step.via) ? { listed: 'no', joined: false } : {}),
  DeleteClaim: (_, m) => (m.claim === 'none' ? {} : m.pod === 'none' ? noClaim : { claim: 'deleting' }),
  DeleteTicket: () => ({ ticket: 'none' }),
  DeleteService: () => ({ service: false }),
  Compact: () => ({}),
  Defragment: (_, m) => (isUp(m) ? { fault: 'defragments' } : {}),
  GrowClaim: () => ({}),
  AdoptPod: () => ({}),
};

/** Whether the Pod is built from the current spec, and not from the last spec that ran. */
function isOfToday({ metadata, spec }: Pod): boolean {
  const version = versionIn(spec?.containers[0]?.image);
  const { annotations: notes } = metadata ?? {};
  return notes?.[annotations.podHash] === hashesOf(today, settings, version, tlsOfPod(notes)).pod;
}

const today = exampleSpec();

const notedBy = ({ latch }: Extract<Step, { kind: 'Latch' }>, { tls }: WorldMember): Modes =>
  latch.peerTLS === undefined && latch.clientTLS === undefined ? tls.noted : textOf(notedTLS(latch));

const listedAs = ({ tls }: WorldMember, peerURL: string): Changes => ({
  tls: { ...tls, isListedSecure: peerURL.startsWith('https:') },
});

/** The etcd version in an image's tag. */
export const versionIn = (image = ''): string => image.replace(/^.*:v/, '');

/** The changes when a member's PVC is gone. Its latches go too: they were stored on it. */
export const noClaim: Changes = { claim: 'none', data: false, latch: noLatch, proof: undefined };

/** The changes for a new Pod from the current spec. If its old node is gone, it lands on another one that lacks its volume. */
const newPod = (w: World, m: WorldMember, role: WorldMember['role']): Changes => ({
  pod: 'pending',
  isCrowdedOut: false,
  role,
  outdated: 'no',
  tried: false,
  gate: false,
  touched: false,
  serves: 'no',
  ...faultOf(w, m),
});

function faultOf({ unfit }: World, { node, fault }: WorldMember): Changes {
  if (node === 'gone') return { fault: 'pending' };
  if (unfit) return { fault: 'unfit' };
  // A new process has not had the time to be mistaken, and announces itself again.
  return fault === 'unfit' || fault === 'mistaken' || fault === 'waits' ? { fault: 'none' } : {};
}

const added = (m: WorldMember): Changes => ({ listed: 'learner', added: m.added + 1, joined: false, behind: true });

const isOf = (step: { readonly memberID: string }, m: WorldMember): boolean => step.memberID === idOf(m);

/** etcd's own check: one learner at a time, and enough voters connected. */
function mayAdd(w: World): boolean {
  if (!hasQuorum(w) || learnerOf(w) !== undefined || ['stray', 'learner'].includes(w.foreign)) return false;
  const count = voterCount(w);
  if (count === 1) return true;
  return upCount(w) >= (asksAll(w) ? count : quorum(count + 1));
}

/** Whether the leader's etcd version requires all voters to be connected before it adds a member. */
const asksAll = (w: World): boolean =>
  w.members.some(({ name, image }) => name === w.leader && connectionRule(image) === 'all');

function mayPromote(w: World, m: WorldMember): boolean {
  const isReady = m.listed === 'learner' && isUp(m) && m.joined && !m.behind;
  return isReady && hasQuorum(w) && startedVoters(w) + 1 >= quorum(voterCount(w) + 1);
}

/** etcd's own check: a quorum of the remaining voters must be started, and also connected unless the removed voter is the one that is down. */
function mayRemove(w: World, m: WorldMember, via: string): boolean {
  const rest = voterCount(w) - 1;
  if (m.listed !== 'voter' || !hasQuorum(w) || rest === 0) return false;
  if (startedVoters(w) - (m.joined ? 1 : 0) < quorum(rest)) return false;
  const isDisconnected = m.name !== via && !isUp(m);
  return isDisconnected || upCount(w) - 1 >= quorum(rest);
}

const startedVoters = (w: World): number => voters(w).filter((m) => m.joined).length + (w.foreign === 'voter' ? 1 : 0);

function moveLeader(w: World, { member, via }: Extract<Step, { kind: 'MoveLeader' }>): World {
  const to = w.members.find((m) => m.name === member);
  const from = w.members.find((m) => m.name === via);
  if (from === undefined || w.leader !== via || to?.listed !== 'voter') return w;
  const { moved } = w.memory;
  const times = moved?.from === idOf(from) ? moved.times + 1 : 1;
  const memory = { ...w.memory, moved: { from: idOf(from), times } };
  return { ...w, memory, leader: w.sticky || !isUp(to) ? w.leader : member };
}

/** Creates the Service of one member, or without `member` those of the cluster. */
const withService = (w: World, member: string | undefined): World =>
  member === undefined ? { ...w, services: true } : named(change(w, member, { service: true }), member);

const removeStray = (w: World): World => (hasQuorum(w) ? { ...w, foreign: 'none' } : w);

const roleOf = (labels: Readonly<Record<string, string>> = {}) =>
  labels['etcdoperator.dev/role'] === 'voter' ? 'voter' : 'learner';

function ticketOf({ ticket, member }: Extract<Step, { kind: 'WriteTicket' }>): WorldMember['ticket'] {
  if (isVoided({ cluster, member }, ticket)) return 'void';
  const { [ticketKeys.state]: state, [ticketKeys.initialCluster]: list = '' } = ticket.data ?? {};
  if (state === 'new') return 'new';
  const names = list.split(',').map((each) => each.split('=')[0] ?? '');
  return `existing ${names.join()}`;
}

function latched({ latch, keep }: Extract<Step, { kind: 'Latch' }>, m: WorldMember): WorldMember['latch'] {
  return {
    placed: m.latch.placed || latch.claimUID !== undefined,
    id: latch.memberID === undefined ? m.latch.id : Number(latch.memberID.slice(1)),
    started: m.latch.started || latch.started !== undefined,
    removed: keep === true ? undefined : (latch.removed ?? m.latch.removed),
    data: latch.data ?? m.latch.data,
    restored: latch.restored ?? m.latch.restored,
    lastEntry: latch.lastEntry ?? m.latch.lastEntry,
  };
}

/** Advances the name counter, so that no name is offered twice. */
function named(w: World, name: string): World {
  let { named } = w;
  while ((named < mostNames && w.members.some((m) => m.name === nameOf(named))) || nameOf(named) === name) named += 1;
  return named === w.named ? w : { ...w, named };
}
