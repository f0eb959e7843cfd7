// A cluster signs JWTs with a key of the user. A broken addition stops the rollout at one member, and one that
// Kubernetes refuses stops no member.
import { generateKeyPairSync } from 'node:crypto';
import { applyCluster, untilCluster, waitUntilSettled, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { putAsAdmin, secureSpec } from '../../support/e2e/histories.ts';
import { memberPods, remainingPods } from '../../support/e2e/members.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { plainHTTP } from '../../support/e2e/tls-modes.ts';
import { expectServedThroughout } from '../../support/e2e/under-writer.ts';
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
  defaultTLS: plainHTTP,
  group: 'namespace',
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
    await expectServedThroughout(writer, 3);
  },
};
