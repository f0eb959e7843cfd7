// A cluster with TLS and users is tested with both faults, beside a writer of its own. Then the agent of a second test
// is killed.
import { labels } from '../../../src/crd/labels.ts';
import { checkKeyPrefix } from '../../../src/etcd/check-keys.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdctlAsAdmin, secureSpec } from '../../support/e2e/histories.ts';
import { etcdOperations, podKind } from '../../support/e2e/kinds.ts';
import { deletePods } from '../../support/e2e/members.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';
import { expectMatch, runShell } from '../../support/tenants/scenario.ts';

export const checkPerformance: Scenario = {
  name: 'check-performance',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  weight: 2,
  run: async (run) => {
    await createSecret(run, 'login', { password: 'the-password' });
    await applyCluster(run, 'etcd', { ...secureSpec, size: 3 });
    await waitUntilSettled(run, 'etcd');
    const writer = await startWriter(run, 'etcd');
    // The verdict depends on the machine, and so does the exit code.
    const said = await runShell(
      run,
      `etcdc check -n ${run.namespace} --stop-leader --kill-leader --duration=90s || true`,
    );
    run.logProgress(said);
    for (const words of [/of 90 s/, /no acknowledged write lost/, /StopLeader ended/, /KillLeader ended/])
      expectMatch(said, words);
    assertInvariant((await keysOfTests(run)) === 0, 'the test has left keys');
    await waitUntilSettled(run, 'etcd');
    await withKilledAgent(run);
    await writer.verify(3);
  },
};

async function keysOfTests(run: ScenarioRun): Promise<number> {
  return (
    JSON.parse(await etcdctlAsAdmin(run, 'etcd', 'get', checkKeyPrefix, '--prefix', '--limit=1', '-wjson')).count ?? 0
  );
}

async function withKilledAgent(run: ScenarioRun): Promise<void> {
  const { api, namespace } = run;
  const spec = { clusterName: 'etcd', type: 'CheckPerformance', check: { duration: '5m' } };
  const object: object = { metadata: { name: 'killed', namespace }, spec };
  await api.create(etcdOperations, object);
  await until('the agent to write more keys than one request deletes', async () => {
    const keys = await keysOfTests(run);
    return keys > 1_000 ? { is: true } : { seen: `${keys} keys` };
  });
  await deletePods(run, await api.list(podKind, { namespace, labels: `${labels.operation}=killed` }), {
    gracePeriodSeconds: 1,
  });
  const {
    result,
    check,
    message = '',
  } = await until('the test to end', async () => {
    const { status } = await api.get(etcdOperations, { namespace, name: 'killed' });
    return status?.result === undefined ? { seen: status?.message ?? '' } : { is: status };
  });
  run.logProgress(message);
  assertInvariant(result === 'Failed' && check?.verdict === 'Unclear', message);
  assertInvariant((await keysOfTests(run)) === 0, 'the killed agent has left keys');
}
