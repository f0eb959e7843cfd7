// A namespace that enforces the restricted Pod Security level: it does refuse other Pods, and a cluster runs in it.
// (All scenarios run in such namespaces; this one proves that the enforcement is real.)
import { ApiError } from '../../support/e2e/api.ts';
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { podKind } from '../../support/e2e/kinds.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';

export const restricted: Scenario = {
  name: 'restricted',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    const refusal = await makeOrdinaryPod(run);
    assertInvariant(
      refusal.includes('PodSecurity "restricted'),
      `an ordinary Pod was not refused for its security: ${refusal}`,
    );
    await applyCluster(run, 'etcd', { size: 1 });
    await waitUntilSettled(run, 'etcd');
    await checkMembers(run, 'etcd', { size: 1 });
  },
};

/** Resolves to the words of the refusal. */
async function makeOrdinaryPod({ api, namespace, writerImage: image }: ScenarioRun): Promise<string> {
  const spec = { containers: [{ name: 'ordinary', image }] };
  try {
    await api.create(podKind, { metadata: { name: 'ordinary', namespace }, spec });
    return 'it was made';
  } catch (error) {
    if (error instanceof ApiError && error.status === 403) return error.message;
    throw error;
  }
}
