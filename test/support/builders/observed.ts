// Small observations for tests: a settled cluster, and modifiers that say only what differs.
import { withoutInitialCorruptCheck } from '../../../src/etcd/arguments.ts';
import { versionVariables } from '../../../src/controllers/cluster/desired/arguments.ts';
import { podHashesOf } from '../../../src/controllers/cluster/desired/pod.ts';
import { desiredImage } from '../../../src/controllers/cluster/desired/container.ts';
import { imagePodHash } from '../../../src/controllers/cluster/desired/image-pod.ts';
import { joinTicket, bootstrapTicket, desiredVoidedTicket } from '../../../src/controllers/cluster/desired/ticket.ts';
import { ticketFacts, type ObservedMember } from '../../../src/controllers/cluster/observed/member.ts';
import { peerURL } from '../../../src/controllers/cluster/desired/names.ts';
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import type { MemberAnswer } from '../../../src/controllers/cluster/observed/answer.ts';
import type { ContainerEnd } from '../../../src/controllers/cluster/observed/container.ts';
import type { EndCause } from '../../../src/controllers/cluster/observed/crash-log.ts';
import type { ImagePodFacts } from '../../../src/controllers/cluster/observed/image-pod.ts';
import type { PodFacts } from '../../../src/controllers/cluster/observed/pod.ts';
import type { Latch } from '../../../src/controllers/cluster/observed/latch.ts';
import { desiredBudget } from '../../../src/controllers/cluster/rules/membership/budget.rule.ts';
import { upcomingVersions } from '../../../src/controllers/cluster/rules/versions/images.ts';
import type { EtcdClusterStatus } from '../../../src/crd/schema/etcdcluster.ts';
import {
  cluster,
  exampleSpec,
  settings,
  withChanges,
  type SpecChanges,
} from '../../unit/controllers/cluster/desired/example.ts';
import { desiredServices } from './services.ts';

/** A function that returns a changed copy of an observed cluster state, to build test fixtures. */
export type Modifier = (o: Observed) => Observed;
/** A function that returns a changed copy of an observed member, to build test fixtures. */
export type MemberModifier = (m: ObservedMember) => ObservedMember;

/** The fixed current time of the test observations, in epoch milliseconds. */
export const now = Date.parse('2026-01-01T00:00:00Z');
/** The etcd cluster ID of the test cluster. */
export const clusterID = 'c1';

/** Expands a test member's short name to its full name: `a` becomes `shop-aaaaa`, whose ID is `a1`. */
export const nameOf = (short: string): string => `shop-${short.repeat(5)}`;

/** The token, version and storage in `status.bootstrap` of the test cluster. */
export const bootstrapStatus = {
  token: 't',
  version: '3.6.16',
  storage: { medium: 'Disk', size: exampleSpec().storage.size },
};

/**
 * Builds the observed state of a settled test cluster with three healthy voters a, b and c, of which a leads, and
 * applies the modifiers.
 */
export function observed(...modifiers: readonly Modifier[]): Observed {
  const settled: Observed = {
    now,
    settings,
    cluster: {
      metadata: { name: cluster.name, namespace: cluster.namespace, uid: cluster.uid, generation: 1 },
      spec: exampleSpec(),
      status: {
        observedGeneration: 1,
        clusterID,
        bootstrap: { ...bootstrapStatus, size: 3, members: ['a', 'b', 'c'].map(nameOf) },
      },
    },
    members: [],
    membership: { known: false, why: 'no member runs' },
    foreign: [],
    services: desiredServices({ cluster, spec: exampleSpec() }),
    taken: [],
    retained: [],
    nodes: {},
    freshNames: ['v', 'w', 'x', 'y', 'z'].map(nameOf),
    freshToken: 'fresh',
    ...budgetFor(3),
  };
  const start = members(member('a', voter()), member('b', voter()), member('c', voter()))(settled);
  return modifiers.reduce((o, modify) => modify(o), start);
}

/** The observed PodDisruptionBudget, if any, that the operator creates for this many voters. */
function budgetFor(voters: number): Pick<Observed, 'budget'> {
  const budget = desiredBudget({ cluster, voters });
  return budget === undefined ? {} : { budget: { ...budget, metadata: { ...budget.metadata, uid: 'budget' } } };
}

/** Fixture modifier: replaces all members of the cluster. Their `listed` entries become the etcd membership. */
export const members =
  (...all: readonly ObservedMember[]): Modifier =>
  (o) => ({
    ...o,
    members: all,
    membership: { known: true, members: all.flatMap(({ listed }) => (listed === undefined ? [] : [listed])) },
  });

/**
 * Fixture modifier: on each member's node, an image check Pod has confirmed the etcd versions that the member is still
 * to run.
 */
export const imagesVerified: Modifier = (o) => ({
  ...o,
  members: o.members.map((m) => (upcomingVersions(o, m).length === 0 ? m : { ...m, imagePod: imagePodOf(o, m) })),
});

/** An image check Pod that has reported every version that the member is still to run. */
export function imagePodOf(o: Observed, m: ObservedMember): ImagePodFacts {
  const {
    cluster: { spec },
    settings,
  } = o;
  const versions = upcomingVersions(o, m);
  const images = versions.map((version) => ({
    image: desiredImage({ spec, settings, version }),
    version,
    says: version,
  }));
  const podHash = imagePodHash(spec, settings, versions);
  return { uid: `image-${m.name}`, createdAt: o.now, triedSince: o.now, deleting: false, podHash, images };
}

/** Fixture modifier: no member answers a linearizable read, so the membership list is unknown. */
export const withoutQuorum: Modifier = (o) => ({
  ...o,
  members: o.members.map(withoutMembershipEntry),
  membership: { known: false, why: 'no member answers a linearizable read' },
});

/** Removes an observed member's entry in the etcd membership list. */
function withoutMembershipEntry(m: ObservedMember): ObservedMember {
  const { listed: _, ...rest } = m;
  return rest;
}

/** Fixture modifier: merges these changes into the EtcdCluster's spec. */
export const withSpec =
  (changes: SpecChanges): Modifier =>
  (o) => ({ ...o, cluster: { ...o.cluster, spec: withChanges(o.cluster.spec, changes) } });

/** Fixture modifier: overrides fields of the EtcdCluster's status. */
export const withStatus =
  (changes: Partial<EtcdClusterStatus>): Modifier =>
  (o) => {
    const before = o.cluster.status ?? { observedGeneration: -1 };
    return { ...o, cluster: { ...o.cluster, status: { ...before, ...changes } } };
  };

/** Fixture modifier: only the EtcdCluster exists, without status, members or Services. */
export const beforeBootstrap: Modifier = (o) => {
  const { budget: _, ...rest } = o;
  const { status: __, ...object } = o.cluster;
  return { ...rest, cluster: object, members: [], membership: { known: false, why: 'no member runs' }, services: [] };
};

/**
 * Fixture modifier: the cluster is bootstrapping with these members. The names of the first members are recorded, but
 * there is no cluster ID yet.
 */
export const bootstrapping =
  (...all: readonly ObservedMember[]): Modifier =>
  (o) => {
    const { budget: _, ...rest } = o;
    const { clusterID: __, ...status } = o.cluster.status ?? { observedGeneration: 1 };
    return {
      ...rest,
      cluster: { ...o.cluster, status },
      members: all,
      membership: { known: false, why: 'no member runs' },
    };
  };

/** Fixture modifier: the PodDisruptionBudget is the one for this many voters. */
export const budgetOf =
  (voters: number): Modifier =>
  (o) => {
    const { budget: _, ...rest } = o;
    return { ...rest, ...budgetFor(voters) };
  };

/** Fixture modifier: in the previous observation, the learner lagged by this many Raft entries. */
export const previousLearnerLag =
  (short: string, entries: number): Modifier =>
  (o) => ({ ...o, earlier: { now: now - 250, numbersAt: now, learners: { [`${short}1`]: entries }, since: {} } });

/** The hashes of the Pod spec and image that an up-to-date member of the test cluster has. */
const examplePodHashes = podHashesOf(exampleSpec(), settings, '3.6.16');

/**
 * Builds an observed test member with a PVC and a Pod that is being created, still unknown to etcd, and applies the
 * modifiers.
 */
export function member(short: string, ...modifiers: readonly MemberModifier[]): ObservedMember {
  const name = nameOf(short);
  const made: ObservedMember = {
    name,
    peerURL: peerURL(cluster, name),
    claim: { uid: `claim-${short}`, phase: 'Bound', deleting: false, volumeName: `volume-${short}` },
    latch: { version: '3.6.16' },
    service: { uid: `service-${short}`, clusterIP: '10.96.0.1' },
    pod: {
      uid: `pod-${short}`,
      deleting: false,
      node: `node-${short}`,
      ip: '10.0.0.1',
      role: 'learner',
      podHash: examplePodHashes.pod,
      imageHash: examplePodHashes.image,
      containerID: `container-${short}`,
      inQuorum: false,
      ready: false,
      containersReady: false,
      finished: false,
      container: { state: 'pending', message: 'its container is being created' },
    },
    answer: { reachable: false, why: 'its container does not run' },
  };
  return modifiers.reduce((m, modify) => modify(m), made);
}

/** Fixture modifier: makes the member a healthy, running and Ready voter, with its identity recorded in its latch. */
export const voter = (): MemberModifier => (m) =>
  [
    listedAs('voter'),
    latched(),
    pod({ role: 'voter', inQuorum: true, ready: true, containersReady: true }),
    running(),
    ticket('voided'),
  ].reduce((all, modify) => modify(all), m);

/** Fixture modifier: makes the member a running learner that has caught up, with its identity recorded in its latch. */
export const learner = (): MemberModifier => (m) =>
  [listedAs('learner'), latched(), running(), ticket('voided')].reduce((all, modify) => modify(all), m);

/** Fixture modifier: the member was added to etcd as a learner, but its process never joined. */
export const added =
  (): MemberModifier =>
  (m): ObservedMember => ({ ...m, listed: { id: idOf(m), name: '', peerURLs: [m.peerURL], isLearner: true } });

/** Fixture modifier: the etcd membership list has the member as a voter or as a learner. */
export const listedAs =
  (role: 'voter' | 'learner'): MemberModifier =>
  (m) => ({ ...m, listed: { id: idOf(m), name: m.name, peerURLs: [m.peerURL], isLearner: role === 'learner' } });

/** Fixture modifier: the member has published its client URLs in the etcd membership list. */
export const published = (): MemberModifier => (m) =>
  m.listed === undefined ? m : { ...m, listed: { ...m.listed, published: true } };

/** The etcd member ID of a test member: `a1` for `shop-aaaaa`. */
const idOf = (m: ObservedMember): string => `${m.name.at(-1) ?? ''}1`;

/**
 * Fixture modifier: gives the member the latch (PVC annotations) of a started member: cluster ID, member ID, start time
 * and PVC UID.
 */
export const latched =
  (changes: Latch = {}): MemberModifier =>
  (m) => {
    const whole: Latch = {
      clusterID,
      memberID: idOf(m),
      started: '2026-01-01T00:00:00Z',
      ...(m.pod?.containerID === undefined ? {} : { checkedContainer: m.pod.containerID }),
      ...(m.claim === undefined ? {} : { claimUID: m.claim.uid }),
    };
    return { ...m, latch: { ...m.latch, ...whole, ...changes } };
  };

/** Fixture modifier: replaces the member's latch, the durable facts that are stored as annotations on its PVC. */
export const latch =
  (is: Latch): MemberModifier =>
  (m) => ({ ...m, latch: is });

/** Fixture modifier: overrides observed facts of the member's Pod, if it has one. */
export const pod =
  (changes: Partial<PodFacts>): MemberModifier =>
  (m) =>
    m.pod === undefined ? m : { ...m, pod: { ...m.pod, ...changes } };

/** Fixture modifier: the member's container waits for its ticket, the ConfigMap with its etcd start settings. */
export const awaitingTicket = (): MemberModifier => pod({ container: { state: 'awaitsTicket', message: '' } });
/** Fixture modifier: the member's etcd container has exited with code 1 and this message. */
export const exited = (message: string, cause?: EndCause): MemberModifier =>
  pod({ container: { state: 'exited', message, end: containerEndFor(cause) } });
/** Builds the observed termination of a container, with exit code 1 and an optional cause. */
export const containerEndFor = (cause?: EndCause): ContainerEnd => ({
  code: 1,
  ...(cause === undefined ? {} : { cause }),
});
/** Fixture modifier: the member's etcd container has not started, for the reason in this message. */
export const pending = (message: string): MemberModifier => pod({ container: { state: 'pending', message } });

/** The status that a reachable etcd member reports to the operator. */
type Reachable = Extract<MemberAnswer, { reachable: true }>;
/** What the operator records about an etcd member that does not answer. */
type Unreachable = Extract<MemberAnswer, { reachable: false }>;

/** Fixture modifier: the member's container runs and etcd answers, by default with member a as the leader. */
export const running =
  (changes: Partial<Reachable> = {}): MemberModifier =>
  (m) => ({
    ...pod({ container: { state: 'running', message: '' } })(m),
    answer: {
      reachable: true,
      clusterID,
      memberID: idOf(m),
      version: '3.6.16',
      leader: 'a1',
      isLearner: m.listed?.isLearner ?? false,
      raftIndex: 1000,
      raftAppliedIndex: 1000,
      raftTerm: 2,
      headerRevision: 0,
      dbSize: 20_480,
      dbSizeInUse: 16_384,
      alarms: [],
      linearizable: m.listed?.isLearner === false,
      ...changes,
    },
  });

/** Fixture modifier: the member does not answer the operator, by default because of a timeout. */
export const unreachable =
  (why = 'no answer within 3 s', is: Omit<Unreachable, 'reachable' | 'why'> = {}): MemberModifier =>
  (m) => ({ ...m, answer: { reachable: false, why, ...is } });

/** Fixture modifier: the member's container has exited with this message, and the member is unreachable. */
export const down =
  (message = 'etcd ended with code 1 (Error)', cause?: EndCause): MemberModifier =>
  (m) =>
    unreachable('its container does not run')(exited(message, cause)(m));

/** Fixture modifier: removes the member's Pod, which makes it unreachable. */
export const noPod = (): MemberModifier => (m) => {
  const { pod: _, ...rest } = m;
  return unreachable('its container does not run')(rest);
};

/** Fixture modifier: removes the member's own Service. */
export const noService = (): MemberModifier => (m) => {
  const { service: _, ...rest } = m;
  return rest;
};

/** Fixture modifier: removes the member's PVC, and with it the latch in its annotations. */
export const noClaim = (): MemberModifier => (m) => {
  const { claim: _, ...rest } = m;
  return { ...rest, latch: {} };
};

/**
 * Fixture modifier: the member keeps its data in memory and has no PVC. If it has no Pod either, both are confirmed to
 * be gone.
 */
export const inMemory = (): MemberModifier => (m) => {
  const { claim: _, ...rest } = m;
  return m.pod === undefined ? { ...rest, latch: {}, claimGone: true, podGone: true } : pod({ medium: 'Memory' })(rest);
};

/** Fixture modifier: overrides observed facts of the member's PVC, if it has one. */
export const claim =
  (changes: Partial<NonNullable<ObservedMember['claim']>>): MemberModifier =>
  (m) =>
    m.claim === undefined ? m : { ...m, claim: { ...m.claim, ...changes } };

/**
 * Fixture modifier: sets the member's ticket, the ConfigMap with its etcd start settings. `new` bootstraps a, b and c;
 * `joins` lists these members.
 */
export const ticket =
  (is: 'new' | 'voided' | 'none' | { readonly joins: readonly string[] }): MemberModifier =>
  (m) => {
    const { ticket: _, ...rest } = m;
    if (is === 'none') return rest;
    const options = versionVariables(exampleSpec(), m.latch.version ?? '3.6.16');
    const facts = ticketFacts(cluster, m.name, ticketObject(m.name, is, options));
    return { ...m, ticket: { ...facts, uid: `ticket-${m.name.at(-1) ?? ''}` } };
  };

/** Fixture modifier: the member's container has started after its last comparison. */
export const restarted = (): MemberModifier => (m) => ({ ...m, latch: { ...m.latch, checkedContainer: 'earlier' } });

/** Fixture modifier: the member has restarted without etcd's initial corruption check. */
export const withoutInitialCheck = (): MemberModifier => (m) =>
  m.ticket === undefined
    ? m
    : { ...restarted()(m), ticket: { ...m.ticket, data: withoutInitialCorruptCheck(m.ticket.data) } };

/** Fixture modifier: sets each member's data hash, by its short name. The comparison began `ms` ago. */
export const withComparedHashes =
  (hashes: Readonly<Record<string, string>>, ms = 10_000): Modifier =>
  (o) => {
    const byContainer = Object.entries(hashes).map(([short, hash]) => [`container-${short}`, hash]);
    return {
      ...o,
      comparison: { since: now - ms, at: now, reasons: ['start'], hashes: Object.fromEntries(byContainer) },
    };
  };

/** The name and peer URL of a test member, as in etcd's initial cluster list. */
const peerEntryOf = (short: string) => ({ name: nameOf(short), peerURL: peerURL(cluster, nameOf(short)) });

/** Builds a member's ticket ConfigMap as the operator writes it: to bootstrap, to join, or voided. */
function ticketObject(
  name: string,
  is: 'new' | 'voided' | { readonly joins: readonly string[] },
  options: Readonly<Record<string, string>>,
) {
  const own = { cluster, member: name, options };
  if (is === 'voided') return desiredVoidedTicket(own);
  if (is === 'new') return bootstrapTicket({ ...own, members: ['a', 'b', 'c'].map(peerEntryOf), token: 't' });
  const all = is.joins.map(peerEntryOf);
  return joinTicket({ ...own, members: all, token: 't' });
}

export const knowingNoLeader: MemberModifier = (m) => {
  if (!m.answer.reachable) return m;
  const { leader: _, ...answer } = m.answer;
  return { ...m, answer };
};
