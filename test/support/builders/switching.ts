// Observations of a standby that is ready to switch, and modifiers for each stage of its switch. The source has the Pods old-0 and old-1 behind Service old.
import type { ReplicationState, FeederState, SourceState, SwitchState } from '../../../src/agent/protocol/feed-task.ts';
import { switchID } from '../../../src/controllers/cluster/assess/standby/switch.ts';
import { movedSelector } from '../../../src/controllers/cluster/gates/standby/clients.ts';
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import type {
  SourceClusterFacts,
  SourceObjects,
  SourcePod,
  SourceService,
} from '../../../src/controllers/cluster/observed/standby/source-objects.ts';
import type { EtcdClusterSpec } from '../../../src/crd/schema/etcdcluster.ts';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { switchFinalizer } from '../../../src/crd/labels.ts';
import type { StandbyPhase } from '../../../src/crd/schema/phases.ts';
import type { SwitchStatus } from '../../../src/crd/schema/switch.ts';
import type { ObjectMeta } from '../../../src/kube/objects.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { cluster } from '../../unit/controllers/cluster/desired/example.ts';
import { clusterID, now, observed, pod, withStatus, type MemberModifier, type Modifier } from './observed.ts';
import { restartSpec } from '../loop/operations.ts';

const time = rfc3339(now);
const sourcePosition = { clusterID: 'a0', revision: '70', term: '2' };
const sourcePodNames = ['old-0', 'old-1'];
const addressOf = (index: number): string => `10.9.0.${String(index)}`;

const standbyMember: MemberModifier = (m) => {
  const copyOf = JSON.stringify({ base: 'b', clusterID: 'a0', revision: 50, term: 2 });
  return pod({ inQuorum: false, ready: false })({
    ...m,
    latch: { ...m.latch, standby: 'Follows', restored: '{}', copyOf },
  });
};

const feederStateOf = (o: Observed): FeederState => ({
  number: 1,
  run: 'r',
  time,
  source: {
    ...sourcePosition,
    time,
    version: '3.5.21',
    size: 1,
    hasAuth: false,
    alarms: [],
    fencedFor: [],
    members: [],
    findings: [],
  },
  answering: sourcePodNames.map((memberID, index) => ({ address: addressOf(index), url: 'http://old:2379', memberID })),
  copy: {
    base: 'b',
    members: o.members.map(({ name }) => ({ name, revision: '70' })),
    revision: '70',
    completeTime: time,
    compared: { revision: '60', time },
    hasUsers: true,
  },
});

const sourceObjects: SourceObjects = {
  services: [{ name: 'old', uid: 'old', type: 'Address', selector: { app: 'old' }, targets: ['client'], owners: [] }],
  pods: sourcePodNames.map((name, index) => ({
    name,
    uid: name,
    addresses: [addressOf(index)],
    hasNodeAddress: false,
    ready: true,
    deleting: false,
    hasPVC: true,
    behind: ['old'],
  })),
};

export function readyStandby(...modifiers: readonly Modifier[]): Observed {
  const base = observed(withStatus({ standby: { phase: 'Following', sourceClusterID: 'a0' } }), asFollowingStandby());
  const feeder = { name: 'f', uid: 'f', number: 1, deleting: false, createdAt: 0, madeFrom: '' };
  const ready: Observed = {
    ...base,
    members: base.members.map(standbyMember),
    membership: { known: false, why: 'a copy has no leader' },
    standby: {
      phase: 'Following',
      pods: [{ ...feeder, running: { ip: '10.0.0.9', since: 0 } }],
      state: feederStateOf(base),
    },
    old: sourceObjects,
  };
  return modifiers.reduce((o, modify) => modify(o), ready);
}

export const asFollowingStandby =
  (services = ['old'], url = 'http://old:2379'): Modifier =>
  (o) => {
    const standby: EtcdClusterSpec['standby'] = {
      source: 'Endpoints',
      endpoints: { urls: [url], username: 'root' },
      services,
    };
    return { ...o, cluster: { ...o.cluster, spec: { ...o.cluster.spec, standby } } };
  };

export const withMetadata =
  (changes: ObjectMeta): Modifier =>
  (o) => ({ ...o, cluster: { ...o.cluster, metadata: { ...o.cluster.metadata, ...changes } } });

export const withFeederState =
  (change: (state: FeederState) => Partial<FeederState>): Modifier =>
  (o) =>
    o.standby?.state === undefined
      ? o
      : { ...o, standby: { ...o.standby, state: { ...o.standby.state, ...change(o.standby.state) } } };

export const noFeeder: Modifier = (o) => (o.standby ? { ...o, standby: { phase: o.standby.phase, pods: [] } } : o);

export const withSourceState = (changes: Partial<SourceState>): Modifier =>
  withFeederState(({ source }) => (source === undefined ? {} : { source: { ...source, ...changes } }));

export const withReplicationState = (change: (copy: ReplicationState) => ReplicationState): Modifier =>
  withFeederState(({ copy }) => (copy === undefined ? {} : { copy: change(copy) }));

export const withSourceObjects =
  (change: (old: SourceObjects) => Partial<SourceObjects>): Modifier =>
  (o) => ({ ...o, old: { ...(o.old ?? sourceObjects), ...change(o.old ?? sourceObjects) } });

export const withSourceService = (changes: Partial<SourceService>): Modifier =>
  withSourceObjects(({ services }) => ({ services: services.map((each) => ({ ...each, ...changes })) }));

/** Changes the source Pod named `only`, or all of them. */
export const withSourcePods = (changes: Partial<SourcePod>, only?: string): Modifier =>
  withSourceObjects(({ pods }) => ({
    pods: pods.map((each) => ((only ?? each.name) === each.name ? { ...each, ...changes } : each)),
  }));

export const statefulSet = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'old', uid: 'set' };

/** The source is an EtcdCluster, and owns its Service and its Pods. */
export function sourceIsEtcdCluster(changes: Partial<SourceClusterFacts> = {}): Modifier {
  const owner = { apiVersion: etcdClusters.apiVersion, kind: etcdClusters.kind, name: 'old', uid: 'source' };
  const source = {
    namespace: cluster.namespace,
    name: 'old',
    uid: 'source',
    isPaused: true,
    isNoted: false,
    ...changes,
  };
  return (o) =>
    withSourceObjects(() => ({ cluster: source }))(
      withSourcePods({ owner })(withSourceService({ owners: [owner] })(o)),
    );
}

export const serviceMoved = withSourceService({ selector: movedSelector(cluster) });

export const switchRequested =
  (id = clusterID): Modifier =>
  (o) => {
    const spec = restartSpec({ type: 'Switch', clusterID: id });
    return { ...o, tasks: [{ operation: 'go', createdAt: now, accepted: true, acceptedAt: now, spec }] };
  };

export const switchStatus: SwitchStatus = {
  operation: 'go',
  askedTime: time,
  startTime: time,
  pods: sourcePodNames.map((name) => ({ name, uid: name })),
};

/** The operator has written this phase. `feeder`: what the feeder says about the switch. Default: it has had no order. */
export const inPhase =
  (phase: StandbyPhase, feeder?: Partial<SwitchState>, noted: Partial<SwitchStatus> = {}): Modifier =>
  (o) => {
    const state = { operation: switchID(switchStatus), phase: 'Fencing' as const, raisedAgain: 0, ...feeder };
    return [
      switchRequested(),
      withMetadata({ finalizers: [switchFinalizer] }),
      withStatus({ standby: { phase, sourceClusterID: 'a0' }, switch: { ...switchStatus, ...noted } }),
      withFeederState(() => (feeder === undefined ? {} : { switch: state })),
    ].reduce((all, modify) => modify(all), o.standby ? { ...o, standby: { ...o.standby, phase } } : o);
  };

export const takenOver = (noted: Partial<SwitchStatus> = {}): Modifier =>
  inPhase('TakenOver', { phase: 'TakenOver', revision: '70' }, { revision: 70, takeoverTime: time, ...noted });

export const afterSeconds =
  (seconds: number): Modifier =>
  (o) => ({ ...o, now: o.now + seconds * 1000 });

export const eachMember =
  (modify: MemberModifier): Modifier =>
  (o) => ({ ...o, members: o.members.map(modify) });
