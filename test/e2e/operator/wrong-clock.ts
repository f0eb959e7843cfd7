// The operator's clock is 15 minutes ahead, and then behind. Each time, it renews the certificates, takes a snapshot
// and restores it.
import { certificateFacts } from '../../../src/pki/certificate.ts';
import { secretFieldText } from '../../../src/pki/secret-data.ts';
import { secretKind } from '../../../src/kube/objects.ts';
import { clockSkewVariable } from '../../support/clock-skew.ts';
import { applyCluster, untilCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, namesOf } from '../../support/e2e/members.ts';
import { operatorNamespace } from '../../support/e2e/operator.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createBackupClaim, createSnapshot, waitForSnapshot } from '../../support/e2e/snapshots.ts';
import { until } from '../../support/e2e/wait.ts';

const deployment = ['deployment/etcd-operator', '--namespace', operatorNamespace];
const modes = { client: { mode: 'Require' }, peer: { mode: 'Require' } } as const;

/** Each `renewBefore` is longer than the lifetime before it, so the certificates are due at once. */
const rounds = [
  { name: 'ahead', skewMs: 900_000, lifetimes: { duration: '10d', renewBefore: '2d' } },
  { name: 'behind', skewMs: -900_000, lifetimes: { duration: '100d', renewBefore: '20d' } },
] as const;

export const wrongClock: Scenario = {
  name: 'wrong-clock',
  level: 'full',
  group: 'operator',
  run: async (run) => {
    await applyCluster(run, 'etcd', { size: 1, tls: { ...modes, duration: '1d', renewBefore: '1h' } });
    await createBackupClaim(run);
    await waitUntilSettled(run, 'etcd');
    run.atEnd(() => setOperatorVariable(run, 'NODE_OPTIONS-'));
    for (const { name, skewMs, lifetimes } of rounds) {
      const variable = clockSkewVariable(skewMs);
      await setOperatorVariable(run, `${variable.name}=${variable.value}`);
      await untilCluster(run, 'etcd', `to warn of a clock that is ${name}`, ({ status }) => {
        const warning = status?.plan?.also?.find(({ reason }) => reason === 'ClockSkew')?.message ?? 'no warning';
        return warning.includes(`15 min ${name}`) ? { is: true } : { seen: warning };
      });
      await renew(run, lifetimes);
      await snapshotAndRestore(run, name);
    }
  },
};

async function setOperatorVariable(run: ScenarioRun, setting: string): Promise<void> {
  await run.kubectl(['set', 'env', ...deployment, setting]);
  await run.kubectl(['rollout', 'status', ...deployment]);
}

async function renew(run: ScenarioRun, lifetimes: (typeof rounds)[number]['lifetimes']): Promise<void> {
  const read = () =>
    Promise.all(
      ['client', 'operator', 'server', 'peer'].map(async (leaf) => {
        const { data } = await run.api.get(secretKind, { namespace: run.namespace, name: `etcd-${leaf}-tls` });
        return certificateFacts(secretFieldText(data, 'tls.crt'));
      }),
    );
  const before = (await read()).map((facts) => facts?.digest);
  await applyCluster(run, 'etcd', { size: 1, tls: { ...modes, ...lifetimes } });
  await until('all certificates to be renewed', async () => {
    const all = await read();
    const early = all.find((facts) => facts !== undefined && facts.startsAt > Date.now());
    assertInvariant(early === undefined, `a certificate is not valid yet: ${JSON.stringify(early)}`);
    const left = all.filter((facts) => before.includes(facts?.digest));
    return left.length === 0 ? { is: true } : { seen: `${String(left.length)} old ones` };
  });
  await waitUntilSettled(run, 'etcd');
}

async function snapshotAndRestore(run: ScenarioRun, name: string): Promise<void> {
  const memberOf = async (cluster: string) => namesOf(await memberPods(run, cluster))[0] ?? '';
  await etcdctl(run, await memberOf('etcd'), 'put', 'clock', name);
  await createSnapshot(run, name);
  const { status } = await waitForSnapshot(run, name);
  assertInvariant(status?.lastFailure === undefined, `an attempt has failed: ${status?.lastFailure?.message ?? ''}`);
  const ageMs = Date.now() - Date.parse(status?.startTime ?? '');
  assertInvariant(ageMs > -5_000 && ageMs < 600_000, `the snapshot is dated ${status?.startTime ?? ''}`);
  await applyCluster(run, name, { size: 1, bootstrap: { restore: { source: 'Snapshot', snapshotName: name } } });
  await waitUntilSettled(run, name);
  const found = await etcdctl(run, await memberOf(name), 'get', 'clock', '--print-value-only');
  assertInvariant(found === name, `the restored cluster has ${found}`);
}
