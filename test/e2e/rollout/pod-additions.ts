// A cluster signs JWTs with a key of the user. A broken addition stops the rollout at one member, and one that
// Kubernetes refuses stops no member. Members and agents resolve the host aliases of the spec, and a wrong
// VolumeAttributesClass holds up no replacement.
import { generateKeyPairSync } from 'node:crypto';
import { claimKind } from '../../../src/kube/objects.ts';
import { hostOfURL } from '../../../src/values/server-name.ts';
import {
  applyCluster,
  untilCluster,
  waitForPlan,
  waitUntilUnlisted,
  waitUntilSettled,
  type ClusterSpecInput,
} from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { putAsAdmin, secureSpec } from '../../support/e2e/histories.ts';
import { deletePods, memberClaims, memberPods, remainingPods } from '../../support/e2e/members.ts';
import { createS3Credentials, createSecret, startS3 } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createSnapshot, waitForSnapshot } from '../../support/e2e/snapshots.ts';
import { expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';

const withKeyIn = (secretName: string) =>
  ({
    ...secureSpec,
    size: 3,
    etcd: { extraArgs: { 'auth-token': 'jwt,priv-key=/etc/jwt/key.pem,sign-method=RS256' } },
    pod: {
      env: [{ name: 'GOGC', value: '50' }],
      volumes: [{ name: 'jwt', secret: { secretName } }],
      volumeMounts: [{ name: 'jwt', mountPath: '/etc/jwt' }],
    },
  }) satisfies ClusterSpecInput;

export const podAdditions: Scenario = {
  name: 'pod-additions',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['RolloutStalled', 'VolumesCannotChange'], unstartablePods: true },
  async run(run) {
    const key = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ type: 'pkcs1', format: 'pem' });
    await createSecret(run, 'jwt', { 'key.pem': key });
    await createSecret(run, 'login', { password: 'the-password' });
    await applyCluster(run, 'etcd', withKeyIn('jwt'));
    await waitUntilSettled(run, 'etcd');
    const writer = await startWriter(run, 'etcd');
    await putAsAdmin(run, 'with', 'a JWT');
    const before = await memberPods(run, 'etcd');

    const working = withKeyIn('jwt');
    await applyCluster(run, 'etcd', { ...working, pod: { ...working.pod, priorityClassName: 'typo' } });
    await untilCluster(run, 'etcd', 'to name the refusal', ({ status }) => {
      const seen = JSON.stringify(status?.plan ?? {});
      return seen.includes('no PriorityClass') ? { is: true } : { seen };
    });
    assertInvariant((await remainingPods(run, 'etcd', before)).length === 3, 'a refused Pod has stopped a member');

    await applyCluster(run, 'etcd', withKeyIn('missing'));
    const plan = await untilCluster(run, 'etcd', 'to stop the rollout', ({ status }) => {
      const seen = JSON.stringify(status?.plan);
      return status?.plan?.kind === 'Stalled' && !seen.includes('no PriorityClass') ? { is: seen } : { seen };
    });
    run.logProgress(plan);
    await applyCluster(run, 'etcd', withKeyIn('jwt'));
    await waitUntilSettled(run, 'etcd');
    assertInvariant((await remainingPods(run, 'etcd', before)).length === 2, 'not exactly one member has restarted');
    const resolving = await resolveStoreByAlias(run, working);
    // A real driver would answer before the scenario does.
    if (run.local !== undefined) await changeAttributesClass(run, resolving);
    await expectServedThroughout(writer, 3);
  },
};

/** Takes a snapshot to a store whose name only `pod.hostAliases` has. Resolves to the spec with that alias. */
async function resolveStoreByAlias(run: ScenarioRun, spec: ClusterSpecInput): Promise<ClusterSpecInput> {
  await createS3Credentials(run);
  const store = await startS3(run);
  const url = new URL(store.s3?.endpoint ?? '');
  const hostAliases = [{ ip: hostOfURL(url.href), hostnames: ['store.corp.test'] }];
  const dnsConfig = { searches: ['corp.test'], options: [{ name: 'timeout', value: '2' }] };
  const resolving = { ...spec, pod: { ...spec.pod, hostAliases, dnsConfig } };
  await applyCluster(run, 'etcd', resolving);
  await waitUntilSettled(run, 'etcd');
  const pods = await memberPods(run, 'etcd');
  const lacking = pods.filter(
    ({ spec: has }) => has?.hostAliases?.length !== 1 || has.dnsConfig?.options?.length !== 2,
  );
  assertInvariant(lacking.length === 0, 'a member lacks the alias, or an option');
  const destination = { ...store, s3: { ...store.s3, endpoint: `http://store.corp.test:${url.port}` } };
  await createSnapshot(run, 'by-alias', { destination, deletionPolicy: 'Retain' });
  await waitForSnapshot(run, 'by-alias');
  return resolving;
}

/** The local cluster has no CSI driver: it binds no PVC that has a class, and the scenario writes each status. */
async function changeAttributesClass(run: ScenarioRun, spec: ClusterSpecInput): Promise<void> {
  const request = (name: string) =>
    applyCluster(run, 'etcd', { ...spec, storage: { volumeAttributesClassName: name } });
  await request('typo');
  const first = await playDriver(run, 'typo', { modifyVolumeStatus: { status: 'Pending' } });
  run.logProgress(JSON.stringify((await waitForPlan(run, 'etcd', 'VolumesCannotChange')).status?.plan));

  const lost = (await memberPods(run, 'etcd')).filter(({ metadata }) => metadata.name !== first).slice(0, 1);
  const name = lost[0]?.metadata.name ?? '';
  await run.api.delete(claimKind, { namespace: run.namespace, name });
  await deletePods(run, lost);
  await waitUntilUnlisted(run, 'etcd', name);
  await untilCluster(run, 'etcd', 'to replace the member', ({ status }) =>
    status?.readyMembers === 3 ? { is: true } : { seen: JSON.stringify(status?.plan) },
  );

  const before = await memberPods(run, 'etcd');
  await request('gold');
  for (let done = 0; done < 3; done += 1)
    await playDriver(run, 'gold', { currentVolumeAttributesClassName: 'gold', modifyVolumeStatus: null });
  await waitUntilSettled(run, 'etcd');
  assertInvariant((await remainingPods(run, 'etcd', before)).length === 3, 'a member has restarted for its volume');
}

/** Writes the status of the only PVC that waits for this class. Resolves to its name. */
async function playDriver(run: ScenarioRun, className: string, status: object): Promise<string> {
  const [name = '', ...others] = await until(`a PVC to request ${className}`, async () => {
    const waiting = (await memberClaims(run, 'etcd')).filter(
      (each) =>
        each.spec?.volumeAttributesClassName === className &&
        each.status?.currentVolumeAttributesClassName !== className,
    );
    return waiting.length === 0 ? { seen: 'none' } : { is: waiting.map(({ metadata }) => metadata.name) };
  });
  assertInvariant(others.length === 0, `${others.join()} changes together with ${name}`);
  const patch = `--patch=${JSON.stringify({ status })}`;
  await run.kubectl(['patch', 'pvc', name, `--namespace=${run.namespace}`, '--subresource=status', patch]);
  return name;
}
