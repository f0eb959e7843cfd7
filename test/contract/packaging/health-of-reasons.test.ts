/**
 * The health of every reason on all five kinds, in Argo CD's Lua and in Flux's kstatus: when the reason appears, and
 * when it has lasted for the progress deadline.
 *
 * @level extended
 * @builds kstatus
 * @needs apt
 */
import { beforeAll, describe, expect, test } from '@jest/globals';
import { clusterStatusOf } from '../../../src/controllers/cluster/report/status.ts';
import { reportOperation } from '../../../src/controllers/operation/report.ts';
import { planSchedule } from '../../../src/controllers/schedule/plan.ts';
import { reportSchedule } from '../../../src/controllers/schedule/report.ts';
import { reportSnapshot } from '../../../src/controllers/snapshot/report.ts';
import { reportUser } from '../../../src/controllers/user/report.ts';
import { progressDeadlineMs } from '../../../src/crd/health.ts';
import { isReason, reasons, type Reason } from '../../../src/crd/reasons.ts';
import { dependentNatures } from '../../../src/crd/reasons/dependents.ts';
import type { Nature } from '../../../src/crd/reasons/reason.ts';
import type { OperationType } from '../../../src/crd/schema/etcdoperation.ts';
import * as build from '../../support/builders/observed.ts';
import { argoHealthCheck, fluxHealthCheck, type HealthCheck } from '../../support/gitops/health.ts';
import { restartSpec } from '../../support/loop/operations.ts';
import { clusterWithStore, scheduleSpec } from '../../support/loop/schedules.ts';
import { snapshotSpec } from '../../support/loop/snapshots.ts';

let argo: HealthCheck;
let flux: HealthCheck;

beforeAll(async () => {
  argo = await argoHealthCheck();
  flux = await fluxHealthCheck();
}, 600_000);

const metadata = { name: 'shop', namespace: 'prod', generation: 1 };
const message = 'So.';
const natures: Readonly<Record<string, Nature>> = {
  ...Object.fromEntries(Object.entries(reasons).map(([name, { nature }]) => [name, nature])),
  ...dependentNatures,
};

/** The object after a reconcile at each of these times, whose plan has the reason and does not call it stalled. */
type Report = (reason: string, times: readonly number[]) => object | undefined;

/** Feeds each status into the next report. */
const lastOf = <S>(times: readonly number[], report: (now: number, before: { status?: S }) => S | undefined) =>
  times.reduce<{ status?: S }>((before, now) => {
    const status = report(now, before);
    return status === undefined ? before : { status };
  }, {});

const cluster =
  (...modifiers: readonly build.Modifier[]): Report =>
  (reason, times) => {
    if (!isReason(reason)) return undefined;
    const o = build.observed(...modifiers);
    const plan = { kind: 'wait', reason, message, lacks: [], held: [] } as const;
    const last = lastOf<ReturnType<typeof clusterStatusOf>>(times, (now, before) =>
      clusterStatusOf({ ...o, now, cluster: { ...o.cluster, ...before } }, plan),
    );
    return { ...o.cluster, ...last };
  };

const operation =
  (type: OperationType, annotations = {}): Report =>
  (reason, times) => {
    const object = { kind: 'EtcdOperation', metadata: { ...metadata, annotations }, spec: restartSpec({ type }) };
    const last = lastOf<ReturnType<typeof reportOperation>>(times, (now, before) =>
      reportOperation({ now, operation: { ...object, ...before }, pods: {} }, { kind: 'inProgress', reason, message }),
    );
    return { ...object, ...last };
  };

const user: Report = (reason, times) => {
  const object = { kind: 'EtcdUser', metadata, spec: { cluster: { name: 'shop' } } };
  const access = { user: 'shop', login: 'Password', permissions: [] } as const;
  const last = lastOf<NonNullable<ReturnType<typeof reportUser>>>(times, (now, before) =>
    reportUser({ now, user: { ...object, ...before }, access }, { state: 'waiting', reason, message }),
  );
  return { ...object, ...last };
};

function snapshotAfter(reason: Reason, times: readonly number[]) {
  const object = { kind: 'EtcdSnapshot', metadata, spec: snapshotSpec() };
  const plan = { progress: { kind: 'inProgress', reason, message }, steps: [] } as const;
  const last = lastOf<ReturnType<typeof reportSnapshot>>(times, (now, before) =>
    reportSnapshot({ now, snapshot: { ...object, ...before }, agents: [], members: [] }, plan),
  );
  return { ...object, ...last };
}

const snapshot: Report = (reason, times) => (isReason(reason) ? snapshotAfter(reason, times) : undefined);

/** A schedule whose first snapshot has the reason. */
const schedule: Report = (reason, times) => {
  if (!isReason(reason)) return undefined;
  const object = { kind: 'EtcdSnapshotSchedule', metadata, spec: scheduleSpec() };
  const snapshots = [snapshotAfter(reason, times)];
  const o = { now: times.at(-1) ?? 0, schedule: object, cluster: clusterWithStore(), snapshots, others: [] };
  return { ...object, status: reportSchedule(o, planSchedule(o)) };
};

const healthy = 'Healthy Current';
const deferred = 'Healthy InProgress';
const progressing = 'Progressing InProgress';
const degraded = 'Degraded Failed';

/** The health when the reason appears, and after the deadline. */
type Outcome = readonly [string, string];

const always = (health: string): Outcome => [health, health];

const natureOutcomes = (onPurpose: Outcome): Record<Nature, Outcome> => ({
  work: always(progressing),
  waiting: [progressing, degraded],
  person: always(degraded),
  purpose: onPurpose,
  warning: onPurpose,
});

/** Reasons that count as another nature. */
const exceptions: Readonly<Partial<Record<string, Nature>>> = {
  LearnerCatchingUp: 'work',
  WaitingForBackup: 'work',
  WaitingForCheck: 'work',
  WaitingForLearner: 'work',
  WaitingForSource: 'work',
  WaitingForTurn: 'work',
  ClusterNotFound: 'waiting',
  QuorumLost: 'waiting',
  SnapshotNotFound: 'waiting',
};

const start = [build.now];
const lasting = [build.now, build.now + progressDeadlineMs, build.now + progressDeadlineMs + 5_000];

/** The outcome of each reason that the kind can have. */
async function outcomesOf(report: Report): Promise<Record<string, Outcome>> {
  const names = Object.keys(natures).filter((reason) => report(reason, start) !== undefined);
  const objects = names.flatMap((reason) => [report(reason, start) ?? {}, report(reason, lasting) ?? {}]);
  const [inArgo, inFlux] = await Promise.all([argo(objects), flux(objects)]);
  const health = (index: number): string => `${inArgo[index]?.split(':')[0] ?? ''} ${inFlux[index] ?? ''}`;
  return Object.fromEntries(names.map((reason, index) => [reason, [health(2 * index), health(2 * index + 1)]]));
}

const memberDown = build.members(
  build.member('a', build.voter()),
  build.member('b', build.voter()),
  build.member('c', build.voter(), build.down()),
);

describe('the health of each reason follows from its nature', () => {
  test.each<[string, Report, Record<Nature, Outcome>, Record<string, Outcome>]>([
    ['a cluster', cluster(), natureOutcomes(always(healthy)), {}],
    [
      'a cluster with a member down',
      cluster(memberDown),
      natureOutcomes([progressing, degraded]),
      { Paused: always(degraded) },
    ],
    ['a restart', operation('Restart'), natureOutcomes(always(deferred)), {}],
    ['a hook', operation('Restart', { 'argocd.argoproj.io/hook': 'Sync' }), natureOutcomes(always(progressing)), {}],
    ['a restore', operation('Restore'), natureOutcomes(always(degraded)), {}],
    ['a restore of keys', operation('RestoreKeys'), natureOutcomes(always(degraded)), {}],
    ['a quorum recovery', operation('RecoverQuorum'), natureOutcomes(always(degraded)), {}],
    ['a switch', operation('Switch'), natureOutcomes(always(degraded)), {}],
    ['a user', user, natureOutcomes(always(deferred)), {}],
    ['a snapshot', snapshot, natureOutcomes(always(progressing)), {}],
  ])('%s', async (_, report, byNature, own) => {
    const found = await outcomesOf(report);
    const expected = Object.keys(found).map((name) => [name, byNature[exceptions[name] ?? natures[name] ?? 'work']]);
    expect(Object.keys(found).length).toBeGreaterThanOrEqual(Object.keys(reasons).length);
    expect(found).toEqual({ ...Object.fromEntries(expected), ...own });
  });

  test('a schedule has the problem of its first snapshot, and is healthy while that works', async () => {
    const ofSnapshots = Object.entries(await outcomesOf(snapshot)).map(([reason, outcome]) => [
      reason,
      outcome.map((health) => (health === progressing && natures[reason] !== 'waiting' ? healthy : health)),
    ]);
    expect(await outcomesOf(schedule)).toEqual(Object.fromEntries(ofSnapshots));
  });
});

test('an unfinished operation is never Ready or Complete', () => {
  const conditions = Object.keys(natures).flatMap(
    (reason) => Object(operation('Restart')(reason, lasting)).status.conditions,
  );
  const claims = conditions.filter(({ type, status }) => ['Ready', 'Complete'].includes(type) && status === 'True');
  expect(claims).toEqual([]);
});

test('a wait of a cluster has no deadline while other work goes on behind it', async () => {
  const o = build.observed(memberDown);
  const learner = { kind: 'wait', reason: 'LearnerCatchingUp', message, lacks: [] } as const;
  const plan = { ...learner, reason: 'WaitingForReplacement', held: [learner] } as const;
  const last = lastOf<ReturnType<typeof clusterStatusOf>>(lasting, (now, before) =>
    clusterStatusOf({ ...o, now, cluster: { ...o.cluster, ...before } }, plan),
  );
  expect(await flux([{ metadata, ...last }])).toEqual(['InProgress']);
});

test('a cluster that lacks a member is overdue after the deadline, also if no rule objects', async () => {
  const o = build.observed(memberDown);
  const plan = { kind: 'settled', reason: 'Settled', message, held: [] } as const;
  const after = (times: readonly number[]) => ({
    ...o.cluster,
    ...lastOf<ReturnType<typeof clusterStatusOf>>(times, (now, before) =>
      clusterStatusOf({ ...o, now, cluster: { ...o.cluster, ...before } }, plan),
    ),
  });
  const objects = [after(start), after(lasting)];
  expect(await flux(objects)).toEqual(['InProgress', 'Failed']);
  expect((await argo(objects)).map((health) => health.split(':')[0])).toEqual(['Progressing', 'Degraded']);
  expect(after(lasting).status?.conditions).toContainEqual(
    expect.objectContaining({ type: 'Stalled', message: expect.stringContaining('Not all members serve') }),
  );
});

test('an operation that has the wait of its cluster is overdue with the cluster, not by its own age', async () => {
  const after = (ofCluster: readonly number[]) => {
    const its = Object(cluster(memberDown)('MemberDown', ofCluster));
    const object = { kind: 'EtcdOperation', metadata, spec: restartSpec() };
    const plan = { kind: 'inProgress', reason: 'MemberDown', message } as const;
    const last = lastOf<ReturnType<typeof reportOperation>>(lasting, (now, before) =>
      reportOperation({ now, operation: { ...object, ...before }, cluster: its, pods: {} }, plan),
    );
    return { ...object, ...last };
  };
  expect(await flux([after(start), after(lasting)])).toEqual(['InProgress', 'Failed']);
});
