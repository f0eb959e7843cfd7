// An application reads its files once, and is never restarted. It goes on writing after a renewal with a rollout, after
// the loss and recovery of its cluster, and after the switch to authentication. Only real TLS handshakes show that.
import { secretKind } from '../../../src/kube/objects.ts';
import {
  applyCluster,
  deleteCluster,
  untilCluster,
  waitForPlan,
  waitUntilSettled,
  type ClusterSpecInput,
} from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { adminUserFlag, waitUntilRecorded } from '../../support/e2e/histories.ts';
import { podKind } from '../../support/e2e/kinds.ts';
import { memberClaims, memberPods, namesOf, uidsOf } from '../../support/e2e/members.ts';
import { createS3Credentials, createSecret, startS3 } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectAllWrites } from '../../support/e2e/snapshots.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter, type Writer } from '../../support/e2e/writer.ts';
import { etcdc } from '../../support/move-in/steps.ts';

export const accessKept: Scenario = {
  name: 'access-kept',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['ClientUserMissing'] },
  run: async (run) => {
    await Promise.all([createS3Credentials(run), createSecret(run, 'login', { password: 'the-password' })]);
    const spec: ClusterSpecInput = {
      size: 3,
      backup: { destination: await startS3(run), history: { interval: '1s' } },
      bootstrap: { fromBackup: { policy: 'IfPresent' } },
      storage: { retention: { whenDeleted: 'Delete' } },
    };
    await applyCluster(run, 'etcd', { ...spec, tls: { duration: '90d', renewBefore: '30d' } });
    await waitUntilSettled(run, 'etcd');
    const writer = await startWriterWithFixedFiles(run);
    await renewAndRestart(run, spec, writer);
    const recovered = await loseAndRecover(run, spec, writer);
    await turnAuthenticationOn(run, spec, writer);

    const writes = (await writer.stopUnverified()).filter(({ time }) => time >= recovered);
    await expectAllWrites(run, 'etcd', writes, adminUserFlag);
    const { status } = await run.api.get(podKind, { namespace: run.namespace, name: 'etcd-writer' });
    assertInvariant(status?.containerStatuses?.[0]?.restartCount === 0, 'the application has restarted');
    run.logProgress(`each member has the ${writes.length} writes since the recovery`);
  },
};

/** The writer reads its certificate for each connection, so it gets a copy that nothing renews. */
async function startWriterWithFixedFiles(run: ScenarioRun): Promise<Writer> {
  const { data = {} } = await run.api.get(secretKind, { namespace: run.namespace, name: 'etcd-client-tls' });
  await run.api.create(secretKind, { metadata: { namespace: run.namespace, name: 'files-of-the-start' }, data });
  return startWriter(run, 'etcd', { secret: 'files-of-the-start', connect: 'once', rate: 5 });
}

/** Without the lifetimes in the spec, the certificates of 90 days are due at once. */
async function renewAndRestart(run: ScenarioRun, spec: ClusterSpecInput, writer: Writer): Promise<void> {
  await applyCluster(run, 'etcd', spec);
  const end = await untilCluster(run, 'etcd', 'to renew all certificates', ({ status }) => {
    const { clientCertificates: [replaced, current] = [], certificateExpiryTime = '' } = status ?? {};
    const isRenewed = current !== undefined && Date.parse(certificateExpiryTime) > Date.now() + 700 * 86_400_000;
    return isRenewed ? { is: replaced?.expiryTime ?? '' } : { seen: certificateExpiryTime };
  });
  assertInvariant(Date.parse(end) < Date.now() + 90 * 86_400_000, `the replaced certificate ends at ${end}`);
  const before = uidsOf(await memberPods(run, 'etcd'));
  await etcdc(run, 'restart', 'etcd', '--wait');
  const after = uidsOf(await memberPods(run, 'etcd'));
  assertInvariant(!after.some((uid) => before.includes(uid)), 'a member has not restarted');
  await writer.waitForWrites(20);
}

/** Resolves to a time from which all writes have reached the recovered cluster. */
async function loseAndRecover(run: ScenarioRun, spec: ClusterSpecInput, writer: Writer): Promise<number> {
  const recorded = await writer.acknowledged();
  await waitUntilRecorded(run);
  await deleteCluster(run, 'etcd');
  await until('the members and their volumes to be gone', async () => {
    const left = namesOf([...(await memberPods(run, 'etcd')), ...(await memberClaims(run, 'etcd'))]);
    return left.length === 0 ? { is: true } : { seen: left.join() };
  });
  const lostAt = Date.now();
  await applyCluster(run, 'etcd', spec);
  const { status } = await waitUntilSettled(run, 'etcd');
  assertInvariant(status?.credentials?.continuesEarlier === true, 'the cluster has not restored its own backups');
  await writer.waitForWrites(20);
  await expectAllWrites(run, 'etcd', recorded);
  return lostAt;
}

async function turnAuthenticationOn(run: ScenarioRun, spec: ClusterSpecInput, writer: Writer): Promise<void> {
  const admin = { name: 'admin', roles: ['root'], passwordSecret: { name: 'login' } };
  await applyCluster(run, 'etcd', { ...spec, auth: { enabled: true, roles: [], users: [admin] } });
  const { status } = await waitForPlan(run, 'etcd', 'ClientUserMissing');
  assertInvariant(
    status?.plan?.action?.includes('{name: client, roles: [root]}') === true,
    'the status lacks the line',
  );
  await writer.waitForWrites(20);
  const users = [admin, { name: 'client', roles: ['root'] }];
  await applyCluster(run, 'etcd', { ...spec, auth: { enabled: true, roles: [], users } });
  const settled = await waitUntilSettled(run, 'etcd');
  assertInvariant(settled.status?.auth?.enabled === true, 'authentication is off');
  await writer.waitForWrites(20);
}
