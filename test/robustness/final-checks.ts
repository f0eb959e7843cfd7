// After the last step: the cluster settles with nothing left over, and the points in time that its status offers can be
// restored.
import { applyCluster, conditionOf, deleteCluster, getCluster, isSettled } from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { etcdctl } from '../support/e2e/etcdctl.ts';
import { adminUserFlag } from '../support/e2e/histories.ts';
import { claimKind, etcdClusters, etcdOperations, etcdSnapshots, podKind } from '../support/e2e/kinds.ts';
import { namesOf } from '../support/e2e/members.ts';
import { until } from '../support/e2e/wait.ts';
import { restoredEpoch, type Epoch, type RestorePoint } from './claims.ts';
import { currentCluster, historyOf, sharedTLS, type Subject } from './subject.ts';
import { readAllKeys } from './traffic.ts';

/** The longest time without anything new. The operator's longest wait here is 2 minutes, for an image. */
const stallTimeoutMs = 200_000;

export async function expectSettled(subject: Subject): Promise<void> {
  const seenBefore = new Set<string>();
  let progressTime = Date.now();
  await until('the cluster to settle', async () => {
    const seen = (await unfinished(subject)).join('; ');
    if (!seenBefore.has(seen)) progressTime = Date.now();
    seenBefore.add(seen);
    assertInvariant(Date.now() - progressTime < stallTimeoutMs, `the cluster does not settle: ${seen}`);
    return seen === '' ? { is: true } : { seen };
  });
}

async function unfinished(subject: Subject): Promise<readonly string[]> {
  const cluster = await currentCluster(subject);
  const { plan, members = [], version } = cluster.status ?? {};
  if (!isSettled(cluster) || version !== cluster.spec.version) return [`${version} ${plan?.reason}: ${plan?.message}`];
  const { status, reason } = conditionOf(cluster, 'BackedUp') ?? {};
  if (status !== 'True') return [`BackedUp is ${reason}`];
  const left = await leftovers(
    subject,
    members.map(({ name }) => name),
  );
  return left.length > 0 ? left : fenceParts(subject);
}

async function leftovers({ api, namespace, name }: Subject, members: readonly string[]): Promise<readonly string[]> {
  const [pods, operations, snapshots, clusters, claims] = await Promise.all([
    api.list(podKind, { namespace }),
    api.list(etcdOperations, { namespace }),
    api.list(etcdSnapshots, { namespace }),
    api.list(etcdClusters, { namespace }),
    api.list(claimKind, { namespace }),
  ]);
  // A rotation gives applications 20 minutes. The source of a migration stays paused.
  const open = [...operations.filter(({ spec }) => spec.type !== 'RotateCertificates'), ...snapshots].filter(
    ({ spec, status }) => spec.clusterName === name && status?.result === undefined,
  );
  const held = [...operations, ...snapshots, ...clusters, ...claims].filter(
    ({ metadata }) =>
      metadata.deletionTimestamp !== undefined || metadata.finalizers?.includes('etcdoperator.dev/switch'),
  );
  return [
    ...leftoverPods(namesOf(pods), members, namesOf(clusters)).map((pod) => `the Pod ${pod} is left`),
    ...open.map(({ metadata, status }) => `${metadata.name} has not ended: ${status?.message}`),
    ...held.map(({ metadata }) => `${metadata.name} has the finalizers ${metadata.finalizers?.join()}`),
  ];
}

/**
 * The Pods other than the members, those of the test, and one recorder for each cluster.
 * A recorder has a number in its name if its predecessor was on an unreachable node.
 */
export function leftoverPods(
  pods: readonly string[],
  members: readonly string[],
  clusters: readonly string[],
): readonly string[] {
  const recorders = clusters.map((cluster) => pods.find((pod) => pod.replace(/-\d+$/, '') === `${cluster}-recorder`));
  const expected = new Set([...members, ...recorders, 's3', 'traffic']);
  return pods.filter((pod) => !expected.has(pod));
}

async function fenceParts(subject: Subject): Promise<readonly string[]> {
  const login = subject.configuration.access === 'tls' ? [] : [adminUserFlag];
  const list = (what: string) => etcdctl(subject, `svc/${subject.name}-client`, ...login, what, 'list');
  const lines = `${await list('alarm')}\n${await list('role')}`.split('\n');
  return lines.filter((line) => /alarm:|replaced-/.test(line)).map((line) => `etcd has ${line}`);
}

/** Restores an offered point in time into a new cluster, and records its keys. */
export async function restorePoint(subject: Subject, name: string, point: RestorePoint): Promise<Epoch> {
  const { version, time } = point;
  const restore = { ...historyOf(subject, point.name), target: 'Time', time, auth: 'TurnOff' } as const;
  await applyCluster(subject, name, { size: 1, version, tls: sharedTLS, bootstrap: { restore } });
  const status = await until(
    `the restore of ${restore.time}`,
    async () => {
      const cluster = await getCluster(subject, name);
      const { kind, message = '' } = cluster.status?.plan ?? {};
      assertInvariant(kind !== 'Stalled', `the status offers ${restore.time}, but: ${message}`);
      return isSettled(cluster) && cluster.status ? { is: cluster.status } : { seen: message };
    },
    stallTimeoutMs / 1000,
  );
  await readAllKeys(subject, `https://${name}-client.${subject.namespace}.svc:2379`);
  await deleteCluster(subject, name);
  return restoredEpoch(status, { restore });
}
