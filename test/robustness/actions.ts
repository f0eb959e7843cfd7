// What a user asks of the cluster. An action only makes its request, so actions overlap.
import { setTimeout as sleep } from 'node:timers/promises';
import { versions } from '../../tools/build/catalog.mjs';
import { etcdOperations, etcdSnapshots } from '../support/e2e/kinds.ts';
import { memberPods } from '../support/e2e/members.ts';
import { installOperatorVersion, operatorNamespace } from '../support/e2e/operator.ts';
import { createSnapshot } from '../support/e2e/snapshots.ts';
import { loseClaim } from '../support/e2e/volumes.ts';
import { offeredTimes } from './claims.ts';
import { migrate } from './migration.ts';
import { etcdVersions, pickOf, type actionNames, type Step } from './schedule.ts';
import {
  assertHasSnapshot,
  createOperation,
  currentCluster,
  decryptionOf,
  historyOf,
  patchSpec,
  revertSpec,
  type Subject,
} from './subject.ts';

export type Perform = (subject: Subject, step: Step) => Promise<unknown>;

/** Makes a request, and resolves to the function that cancels it. */
type Request = (subject: Subject, step: Step) => Promise<() => Promise<unknown>>;

const cancellable =
  (request: Request): Perform =>
  async (subject, step) => {
    const cancel = await request(subject, step);
    if (step.afterwards === undefined) return;
    await sleep(step.seconds * 1000);
    await cancel();
    subject.logProgress(`cancelled ${nameOf(step)}`);
    if (step.afterwards === 'reapply') await request(subject, { ...step, pick: (step.pick + 0.5) % 1 });
  };

const nameOf = (step: Step): string => `${step.do}-${step.at}`;

const operation = (specOf: (subject: Subject, pick: number) => object | Promise<object>): Perform =>
  cancellable(async (subject, step) => {
    await createOperation(subject, nameOf(step), await specOf(subject, step.pick));
    return () => subject.api.delete(etcdOperations, { namespace: subject.namespace, name: nameOf(step) });
  });

const restore = (sourceOf: (subject: Subject, pick: number) => object | Promise<object>): Perform =>
  operation(async (subject, pick) => ({
    type: 'Restore',
    clusterID: (await currentCluster(subject)).status?.clusterID,
    restore: await sourceOf(subject, pick),
  }));

/** etcd cannot go down to 3.4. */
const lowestDowngrade = etcdVersions.indexOf(versions.etcd['3.5']);

const changeVersion = (choices: (current: number) => readonly string[]): Perform =>
  cancellable(async (subject, { pick }) => {
    const current = etcdVersions.indexOf((await currentCluster(subject)).spec.version ?? '');
    await patchSpec(subject, { version: pickOf(choices(current), pick) });
    return () => patchSpec(subject, { version: etcdVersions[Math.max(current, lowestDowngrade)] });
  });

function setSize(subject: Subject, size: number): Promise<void> {
  subject.size = size;
  return patchSpec(subject, { size });
}

export const actions: Readonly<Record<(typeof actionNames)[number], Perform>> = {
  scale: cancellable(async (subject, { pick }) => {
    const { size } = subject;
    await setSize(
      subject,
      pickOf(
        [1, 3, 5].filter((other) => other !== size),
        pick,
      ),
    );
    return () => setSize(subject, size);
  }),
  upgrade: changeVersion((current) => etcdVersions.slice(current + 1)),
  downgrade: changeVersion((current) => etcdVersions.slice(lowestDowngrade, current)),
  replace: operation(async (subject, pick) => {
    const { clusterID, members = [] } = (await currentCluster(subject)).status ?? {};
    return { type: 'ReplaceMember', clusterID, member: pickOf(members, pick).name };
  }),
  defragment: operation((_, pick) => ({ type: 'Defragment', compact: pick < 0.5 })),
  rotate: operation(() => ({ type: 'RotateCertificates' })),
  async hibernate(subject, { seconds }) {
    await patchSpec(subject, { size: 0 });
    await sleep(seconds * 1000);
    await revertSpec(subject, () => ({ size: subject.size }));
  },
  snapshot: cancellable(async (subject, step) => {
    await createSnapshot(subject, nameOf(step), { clusterName: subject.name, destination: subject.destination });
    return () => subject.api.delete(etcdSnapshots, { namespace: subject.namespace, name: nameOf(step) });
  }),
  'restore-time': restore(async (subject, pick) => {
    const times = offeredTimes((await currentCluster(subject)).status?.backup);
    return { ...historyOf(subject), target: 'Time', time: pickOf(times, pick) };
  }),
  'restore-snapshot': restore(async (subject, pick) => {
    const newest = etcdVersions.indexOf((await currentCluster(subject)).spec.version ?? '');
    const usable = (await subject.api.list(etcdSnapshots, { namespace: subject.namespace })).filter(
      ({ status }) => status?.result === 'Succeeded' && etcdVersions.indexOf(status.etcdVersion ?? '') <= newest,
    );
    return { source: 'Snapshot', snapshotName: pickOf(usable, pick).metadata.name, ...decryptionOf(subject) };
  }),
  'restore-newest': restore((subject) => ({ ...historyOf(subject), target: 'Newest' })),
  // The recovery itself is the command that the status then names: see administrator.ts.
  async 'recover-quorum'(subject, { pick }) {
    await assertHasSnapshot(subject);
    const members = await memberPods(subject, subject.name);
    const survivor = pickOf([...members, 'none'], pick);
    await Promise.all(members.filter((pod) => pod !== survivor).map((pod) => loseClaim(subject, pod)));
  },
  migrate,
  async 'upgrade-operator'(subject) {
    // If this checkout runs already, its replicas are replaced all the same.
    await subject.kubectl(['rollout', 'restart', 'deployment/etcd-operator', `--namespace=${operatorNamespace}`]);
    await installOperatorVersion(subject);
  },
};
