// An EtcdOperation that the previous release has begun succeeds under this version, whichever was its last write.
import { expect, test } from '@jest/globals';
import { labels } from '../../../src/crd/labels.ts';
import { podKind, serviceKind } from '../../../src/kube/objects.ts';
import { CertificateControllerHarness, withCertificates } from '../../support/loop/certificates.ts';
import { uidsOf } from '../../support/loop/lifecycle.ts';
import { listObjects, statusIn } from '../../support/loop/standbys.ts';
import { snapshotEntries } from '../../support/fakes/restore.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../support/loop/loop-end.ts';
import { at, TestOperator, type TestEnv } from '../../support/loop/loop.ts';
import { withOperations, operationOf, OperationControllerHarness } from '../../support/loop/operations.ts';
import { sourceRef } from '../../support/loop/ready-standby.ts';
import { interruptedOperations } from '../../support/released-operations.ts';
import { sampleOf } from '../../support/sampling.ts';

const slowMachine = 240_000;

/** Runs the current controllers until the operation has succeeded and the cluster is settled. */
async function finish(env: TestEnv, after: string): Promise<void> {
  const operator = new TestOperator(env);
  const both = withCertificates(operator, new CertificateControllerHarness(env));
  const resultOf = async () => (await operationOf(env, 'go'))?.status?.result;
  await reconcileUntil(
    env,
    withOperations(both, new OperationControllerHarness(env)),
    async () => (await resultOf()) !== undefined,
  );
  await untilSettled(env, both);
  const end = { after, result: await resultOf(), errors: operator.errors, violations: env.etcd.violations };
  expect(end).toEqual({ after, result: 'Succeeded', errors: [], violations: [] });
}

/** Runs the current controllers from each point of the recording to the end, and then the check. */
async function finishEach(name: string, check: (env: TestEnv, after: string) => Promise<void>): Promise<void> {
  const interrupted = await interruptedOperations(name);
  expect(interrupted).not.toEqual([]);
  for (const { env, after } of sampleOf(interrupted)) {
    await finish(env, after);
    await check(env, after);
  }
}

/** The data was replaced exactly once, and each of three members has these entries. */
async function expectReplaced(env: TestEnv, after: string, entries: readonly object[]): Promise<void> {
  const { clusterID, recoveries, members = [] } = await statusIn(env);
  const asked = (await operationOf(env, 'go'))?.spec.clusterID;
  const once = [{ clusterID: asked, newClusterID: clusterID }];
  expect({ after, recoveries }).toMatchObject({ after, recoveries: once });
  const logs = await Promise.all(members.map(async ({ name }) => (await env.kubelet.diskOf(name)).log));
  expect({ after, logs }).toEqual({ after, logs: Array(3).fill(expect.arrayContaining([...entries])) });
}

/** The sorted UIDs of the Pods that wait for the data of a restore. */
const preparedPodsIn = async (env: TestEnv) =>
  (await listObjects(env, podKind))
    .filter(({ metadata }) => metadata?.labels?.[labels.preparedFor] !== undefined)
    .map(({ metadata }) => metadata?.uid ?? '')
    .sort();

test(
  'a Restore in place',
  () => finishEach('restore', (env, after) => expectReplaced(env, after, snapshotEntries)),
  slowMachine,
);

test.each(['restore', 'recover-quorum'])(
  'the Pods that were prepared in %s become the members',
  async (name) => {
    const copies = await interruptedOperations(name);
    const prepared = await Promise.all(copies.map(({ env }) => preparedPodsIn(env)));
    const index = prepared.findIndex(({ length }) => length === 3);
    const { env } = copies[index] ?? {};
    if (env === undefined) throw new Error('the recording never has three prepared Pods');
    await finish(env, name);
    expect(await uidsOf(env, podKind)).toEqual(prepared[index]);
  },
  slowMachine,
);

test(
  'a RecoverQuorum',
  () => finishEach('recover-quorum', (env, after) => expectReplaced(env, after, [{ type: 'write', key: 'key-1' }])),
  slowMachine,
);

test(
  'a Switch',
  () =>
    finishEach('switch', async (env, after) => {
      const { isFenced, isPromoted, violations } = env.feeders.switch;
      const serves = (await env.others.get(serviceKind, sourceRef)).spec?.selector?.[labels.cluster];
      const end = { after, isFenced, isPromoted, violations, serves };
      expect(end).toEqual({ after, isFenced: true, isPromoted: true, violations: [], serves: at.name });
      await expectCompleteCluster(env, 3, after);
    }),
  slowMachine,
);

test(
  'a Restart, which leaves no member out of the client Service',
  () =>
    finishEach('restart', async (env, after) => {
      await expectCompleteCluster(env, 3, after);
      const ready = (await listObjects(env, podKind)).map(
        ({ status }) => status?.conditions?.find(({ type }) => type === 'Ready')?.status,
      );
      expect({ after, ready }).toEqual({ after, ready: ['True', 'True', 'True'] });
    }),
  slowMachine,
);
