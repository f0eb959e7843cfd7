// The condition ReadyToSwitch has all that a switch lacks, and what is left to the user afterwards.
import { expect, test } from '@jest/globals';
import type { ReplicationState, UnverifiedClient } from '../../../../../../src/agent/protocol/feed-task.ts';
import { quotaOf } from '../../../../../../src/controllers/cluster/desired/arguments.ts';
import type { Observed } from '../../../../../../src/controllers/cluster/observed/observed.ts';
import { clusterStatusOf } from '../../../../../../src/controllers/cluster/report/status.ts';
import {
  switchObstaclesOf,
  manualSwitchTasks,
} from '../../../../../../src/controllers/cluster/rules/standby/ready-to-switch.ts';
import type { EtcdClusterSpec } from '../../../../../../src/crd/schema/etcdcluster.ts';
import { formatBytes } from '../../../../../../src/values/quantity.ts';
import { rfc3339 } from '../../../../../../src/values/time.ts';
import { withoutUndefined } from '../../../../../../src/values/without-undefined.ts';
import { tlsSpec } from '../../../../../support/loop/certificates.ts';
import {
  now,
  observed,
  pod,
  withoutInitialCheck,
  withSpec,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import {
  withReplicationState,
  eachMember,
  withFeederState,
  asFollowingStandby,
  inPhase,
  noFeeder,
  sourceIsEtcdCluster,
  withSourceObjects,
  withSourcePods,
  withSourceService,
  readyStandby,
  withSourceState,
  statefulSet,
  takenOver,
} from '../../../../../support/builders/switching.ts';
import { lintMessages } from '../../../../../support/wording.ts';
import { cluster } from '../../desired/example.ts';

const statusIn = (o: Observed) => clusterStatusOf(o, { kind: 'settled', reason: 'Settled', message: '', held: [] });
const conditionOf = (o: Observed) => statusIn(o).conditions?.find(({ type }) => type === 'ReadyToSwitch');

const ofService = withFeederState(({ answering = [] }) => ({
  answering: [...answering, { address: '10.96.0.7', url: 'http://old:2379', memberID: 'old-0' }],
}));

const quota = quotaOf(readyStandby().cluster.spec) ?? 0;

/** The files of the members, and what is in use, as parts of the quota. */
const filled = (file: number, used: number): Modifier =>
  withReplicationState((copy) => {
    const space = { dbSize: Math.floor(file * quota), dbSizeInUse: Math.floor(used * quota) };
    return { ...copy, members: copy.members.map((each) => ({ ...each, space })) };
  });

/** The feeder logs in with the Secret `old`. */
const rootIn = (name: string, username = 'root'): readonly Modifier[] => [
  withSourceState({ hasAuth: true }),
  withSpec({
    tls: tlsSpec('Allow', 'Require'),
    auth: { enabled: true, rootPasswordSecret: { name, key: 'password' } },
    standby: {
      source: 'Endpoints',
      services: ['old'],
      endpoints: { urls: ['http://old:2379'], username, passwordSecret: { name: 'old', key: 'password' } },
    },
  }),
];

test.each([
  ['that the feeder logs in with', rootIn('old'), [], []],
  ['of another Secret', rootIn('other'), ['AuthDiffers'], []],
  ['that nobody has tried', rootIn('other', 'copier'), [], [expect.stringContaining('the password in Secret other')]],
])('the password of root %s', (_, modifiers, reasons, tasks) => {
  const o = readyStandby(...modifiers);
  const found = switchObstaclesOf(o).filter(({ reason }) => reason === 'AuthDiffers');
  expect([found.map(({ reason }) => reason), manualSwitchTasks(o)]).toEqual([reasons, tasks]);
  expect(found.flatMap(lintMessages)).toEqual([]);
});

test.each<[string, boolean, ...Modifier[]]>([
  ['users', true, withSourceState({ hasAuth: true })],
  ['https', true, asFollowingStandby([], 'https://old:2379')],
  ['neither users nor https', false],
])('a source with %s and a copy without peer TLS has a warning: %s', (_, isWarned, ...modifiers) => {
  const warnings = (peer: 'Disabled' | 'Require') =>
    manualSwitchTasks(readyStandby(...modifiers, withSpec({ tls: tlsSpec('Allow', peer) }))).filter((task) =>
      task.includes('spec.tls.peer.mode'),
    );
  expect([warnings('Disabled').length, warnings('Require').length]).toEqual([isWarned ? 1 : 0, 0]);
  expect(conditionOf(readyStandby(...modifiers))?.status).toBe('True');
});

/** Members with mutual TLS, by default unless the spec has `tls`. */
const closed = (tls?: EtcdClusterSpec['tls']): readonly Modifier[] => [
  eachMember(pod({ tls: { peer: 'On', client: tls?.client.mode === 'Allow' ? 'Allow' : 'Require', trust: '' } })),
  (o) => ({ ...o, cluster: { ...o.cluster, spec: withoutUndefined<EtcdClusterSpec>({ ...o.cluster.spec, tls }) } }),
];
const http = 'http://old:2379';
const https = 'https://old:2379';
const toAllow = 'spec.tls.client.mode to Allow';
const noCertificate = 'spec.tls.client.requireCertificate to false';
const required = tlsSpec('Require', 'Require');

test.each<[string, string, UnverifiedClient[], string[], EtcdClusterSpec['tls'], string[]]>([
  ['http', http, [], ['old'], undefined, [toAllow]],
  ['http, and no Service that moves', http, [], [], undefined, [toAllow]],
  ['http, and clients that the user changes', http, [], [], required, []],
  ['http, after the advice', http, [], ['old'], tlsSpec('Allow', 'Require'), []],
  ['http beside https', https, ['HTTP'], ['old'], required, [toAllow]],
  ['mutual TLS', https, [], ['old'], undefined, []],
  ['no certificates', https, ['NoCertificate'], ['old'], undefined, [noCertificate]],
  ['no certificates, and no Service that moves', https, ['NoCertificate'], [], undefined, [noCertificate]],
  ['no certificates, and clients that the user changes', https, ['NoCertificate'], [], required, []],
  [
    'no certificates, after the advice',
    https,
    ['NoCertificate'],
    ['old'],
    tlsSpec('Require', 'Require', { requireCertificate: false }),
    [],
  ],
])('no switch locks out the clients of a source with %s', (_, url, alsoAccepts, services, tls, lines) => {
  const o = readyStandby(asFollowingStandby(services, url), withSourceState({ alsoAccepts }), ...closed(tls));
  const found = switchObstaclesOf(o).filter(({ reason }) => ['SchemeDiffers', 'ClientRefused'].includes(reason));
  expect(found.map(({ action }) => action)).toEqual(lines.map((line) => expect.stringContaining(line)));
  expect(found.flatMap(lintMessages)).toEqual([]);
});

test.each([
  [{ enabled: true }, true],
  [{ enabled: true, clients: [], metrics: [{ podSelector: {} }] }, true],
  [{ enabled: true, clients: [{ podSelector: {} }] }, false],
  [{ enabled: false }, false],
])(
  'a standby with the networkPolicy %j is ready, and warns that it admits no client: %s',
  (networkPolicy, isWarned) => {
    const condition = conditionOf(readyStandby(withSpec({ networkPolicy })));
    expect([condition?.status, condition?.message.includes('spec.networkPolicy.clients')]).toEqual(['True', isWarned]);
  },
);

test.each<[string, readonly string[], ...Modifier[]]>([
  ['nothing is missing', []],
  ['a member also answers at the address of its Service', [], ofService],
  ['a paused EtcdCluster', [], sourceIsEtcdCluster()],
  ['old Pods without a PVC', [], withSourcePods({ hasPVC: false, owner: statefulSet })],
  ['old Pods with the address of their node', [], withSourcePods({ hasNodeAddress: true })],
  [
    'no Service is to move',
    [],
    asFollowingStandby([], 'https://old:2379'),
    withSourceObjects(() => ({ services: [] })),
  ],
  ['a Service that does not exist', ['ServiceNotFound'], asFollowingStandby(['old', 'odl'])],
  ['a headless Service', ['ServiceUnfit'], withSourceService({ type: 'Headless' })],
  ['an ExternalName', ['ServiceUnfit'], withSourceService({ type: 'ExternalName' })],
  ['a port that the members lack', ['ServiceUnfit'], withSourceService({ targets: ['2379', 'etcd-client'] })],
  [
    'a Service of this cluster',
    ['ServiceUnfit'],
    withSourceService({ owners: [{ ...statefulSet, uid: cluster.uid }] }),
  ],
  ['the Service of another application', ['ServiceUnfit'], withSourcePods({ addresses: ['10.7.7.7'] })],
  ['an EtcdCluster that is not paused', ['SourceNotPaused'], sourceIsEtcdCluster({ isPaused: false })],
  ['an EtcdCluster with tenants', [], sourceIsEtcdCluster({ isPaused: true, hasTenants: true })],
  ['a Service that is not named', [], withSourceObjects(() => ({ unnamed: ['other'] }))],
  ['a Service without a selector', [], withSourceService({ selector: {} })],
  [
    'a Deployment',
    ['OldPodsHaveOwner'],
    withSourcePods({ owner: { ...statefulSet, kind: 'ReplicaSet', name: 'old-5d9c7' } }),
  ],
  ['a StatefulSet', ['OldPodsHaveOwner'], withSourcePods({ owner: statefulSet })],
  ['clients with https', ['SchemeDiffers'], asFollowingStandby(['old'], 'https://old:2379')],
  ['clients with http', ['SchemeDiffers'], eachMember(pod({ tls: { peer: 'Off', client: 'Require', trust: '' } }))],
  ['a larger quota', ['QuotaTooSmall'], withSourceState({ quota: 8 * 1024 ** 3 })],
  ['a full copy of a source that was defragmented', ['Defragmenting'], filled(1, 1)],
  ['a copy with free pages near its quota', ['Defragmenting'], filled(0.92, 0.3), withSourceState({ size: quota })],
  [
    'a defragmentation that fails',
    ['CopyFull'],
    filled(1, 0.3),
    withReplicationState((copy) => ({ ...copy, defragmentationFailure: 'no space left on device' })),
  ],
  ['data that fills the quota', ['CopyFull'], filled(0.99, 0.99), withSourceState({ size: quota })],
  ['data that leaves some room', [], filled(0.92, 0.92), withSourceState({ size: quota })],
  [
    'a source that checks no rights behind the fence',
    [],
    withSourceState({ hasAuth: true, skipsRightsBehindFence: true }),
  ],
  ['a source whose users only a snapshot shows', [], withSourceState({ needsSnapshotBehindFence: true })],
  ['a source without HTTP', [], withSourceState({ unchecked: ['V2Keys', 'Quota'] })],
  [
    'a source that answers only behind one address',
    [],
    asFollowingStandby([]),
    withSourceObjects(() => ({ services: [], pods: [] })),
  ],
  [
    'a check that fails',
    ['CheckFailed'],
    withSourceState({ findings: [{ cause: 'CheckFailed', message: 'The checks before a switch fail: no answer.' }] }),
  ],
  ['checks that have no result yet', ['CheckingSource'], withFeederState(() => ({ answering: [] }))],
  [
    'users that the spec would turn off',
    ['AuthDiffers'],
    withSourceState({ hasAuth: true }),
    withSpec({ auth: { enabled: false } }),
  ],
  ['users that clients do not have', ['AuthDiffers'], withSpec({ auth: { enabled: true } })],
  [
    'a finding of the feeder',
    ['HasV2Keys'],
    withSourceState({ findings: [{ cause: 'HasV2Keys', message: 'It has v2 keys.' }] }),
  ],
  ['alarms', ['SourceHasAlarm', 'SourceHasAlarm'], withSourceState({ alarms: ['Corrupt', 'NoSpace'] })],
  ['the fence of another copy', ['SourceHasAlarm'], withSourceState({ fencedFor: ['beef'] })],
  [
    'two clusters behind the URLs',
    ['NotFollowing'],
    withFeederState(() => ({ trouble: { cause: 'SeveralClusters', message: 'Two.' } })),
  ],
  [
    'a copy that is behind',
    ['Behind'],
    withReplicationState((copy) => ({ ...copy, completeTime: rfc3339(now - 4_000) })),
  ],
  [
    'a copy that was never compared',
    ['NotCompared'],
    withReplicationState((copy) => withoutUndefined<ReplicationState>({ ...copy, compared: undefined })),
  ],
  ['a copy without the newest users', ['UsersDiffer'], withReplicationState((copy) => ({ ...copy, hasUsers: false }))],
  ['probes that fail', ['MembersNotReady'], eachMember(pod({ containersReady: false }))],
  ['members without their check at boot', ['MembersOutdated'], eachMember(withoutInitialCheck())],
  ['a pause', ['Paused'], withSpec({ paused: true })],
  [
    'all at once, before the feeder runs',
    ['ServiceNotFound', 'SourceNotPaused', 'NotFollowing'],
    asFollowingStandby(['odl']),
    sourceIsEtcdCluster({ isPaused: false }),
    noFeeder,
  ],
])('%s', (_, reasons, ...modifiers) => {
  const o = readyStandby(...modifiers);
  expect(switchObstaclesOf(o).map(({ reason }) => reason)).toEqual(expect.arrayContaining([...reasons]));
  expect(switchObstaclesOf(o).flatMap(lintMessages)).toEqual([]);
  expect(conditionOf(o)).toMatchObject({
    status: reasons.length === 0 ? 'True' : 'False',
    reason: reasons[0] ?? 'Ready',
  });
  expect(conditionOf(o)?.message).toMatchSnapshot();
});

test('the status has the size of each database of a copy', () => {
  const sizes = { dbSize: formatBytes(quota), dbSizeInUse: formatBytes(quota / 2) };
  expect(statusIn(readyStandby(filled(1, 0.5))).members).toMatchObject([sizes, sizes, sizes]);
});

test('only a copy has the condition, and it is False during a switch', () => {
  const all = [observed(), readyStandby(takenOver()), readyStandby(inPhase('Fencing'))];
  expect(all.map((o) => conditionOf(o)?.reason)).toEqual([undefined, undefined, 'Switching']);
});

test('the status names the writes of the source after the takeover, also when the feeder has forgotten them', () => {
  const late = statusIn(readyStandby(takenOver(), withSourceState({ revision: '73' }))).switch;
  expect(late).toMatchObject({ revision: 70, lateRevision: 73 });
  const { plan, switch: kept } = statusIn(readyStandby(takenOver(late), noFeeder));
  expect(kept?.lateRevision).toBe(73);
  expect(plan?.also).toMatchObject([{ reason: 'SourceWroteOn', message: expect.stringContaining('71 to 73') }]);
});

test('after the takeover, a Service that cannot move is a warning', () => {
  expect(statusIn(readyStandby(takenOver(), withSourceService({ type: 'Headless' }))).plan?.also).toMatchObject([
    { reason: 'ServiceNotMoved', message: expect.stringContaining('Service old is headless') },
  ]);
});

test('writes of the members, behind the Service that has moved, are no writes of the source', () => {
  expect(
    statusIn(readyStandby(takenOver(), withSourceState({ clusterID: 'c1', revision: '73' }))).switch?.lateRevision,
  ).toBeUndefined();
});

test('a long comparison shows its progress, in steps', () => {
  const comparing = withReplicationState((copy) =>
    withoutUndefined<ReplicationState>({ ...copy, compared: undefined, equalBytes: 600 * 2 ** 20 }),
  );
  expect(conditionOf(readyStandby(comparing))?.message).toContain('the first 512Mi are equal');
});
