// A cold start after a value has changed on one of three disks. Members that start together start without etcd's check
// at boot, so the operator must find the difference before clients use that member. Then another member takes its
// place.
import { checkMembers } from '../../support/e2e/check.ts';
import { corruptValue, expectOriginalValue, putValue } from '../../support/e2e/damage.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { deletePods, isReady, memberPods, waitUntilPodsGone } from '../../support/e2e/members.ts';
import { setCordoned } from '../../support/e2e/nodes.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { expectThroughout } from '../../support/e2e/wait.ts';

export const wrongData: Scenario = {
  name: 'wrong-data',
  level: 'full',
  group: 'nodes',
  causes: { stalls: ['QuorumLost'] },
  run: async (run) => {
    await applyCluster(run, 'etcd', { size: 3 });
    await waitUntilSettled(run, 'etcd');
    const [victim, ...others] = await memberPods(run, 'etcd');
    assertInvariant(victim !== undefined && others.length === 2, 'there are not three Pods');
    const { name } = victim.metadata;
    await putValue(run, name);
    await setCordoned(run, true);
    run.atEnd(() => setCordoned(run, false));
    await deletePods(run, [victim, ...others]);
    await waitUntilPodsGone(run, 'etcd', [victim, ...others]);
    await corruptValue(run, victim);
    await setCordoned(run, false);
    await expectThroughout(`no client reads from ${name}`, waitUntilSettled(run, 'etcd'), async () => {
      const ready = (await memberPods(run, 'etcd')).filter(isReady);
      return ready.some(({ metadata }) => metadata.name === name) ? { seen: `${name} is Ready` } : { is: true };
    });
    const now = await checkMembers(run, 'etcd', { size: 3, kept: [name] });
    assertInvariant(!now.includes(name), `${name} is a member again`);
    await expectOriginalValue(run);
  },
};
