// A cold start after a value has changed on one of three disks. Members that start together start without etcd's check at boot, so the operator
// must find the difference before clients use that member. Then another member takes its place.
import { checkMembers } from '../support/e2e/check.ts';
import { corruptValue, expectOriginalValue, putValue } from '../support/e2e/damage.ts';
import { applyCluster, waitUntilSettled } from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { deletePods, isReady, memberPods, waitUntilPodsGone } from '../support/e2e/members.ts';
import { setCordoned } from '../support/e2e/nodes.ts';
import type { Scenario } from '../support/e2e/scenario.ts';
import { expectThroughout } from '../support/e2e/wait.ts';

export const wrongData: Scenario = {
  name: 'wrong-data',
  level: 'full',
  lane: 'nodes',
  run: async (trial) => {
    await applyCluster(trial, 'etcd', { size: 3 });
    await waitUntilSettled(trial, 'etcd');
    const [victim, ...others] = await memberPods(trial, 'etcd');
    assertInvariant(victim !== undefined && others.length === 2, 'there are not three Pods');
    const { name } = victim.metadata;
    await putValue(trial, name);
    await setCordoned(trial, true);
    trial.atEnd(() => setCordoned(trial, false));
    await deletePods(trial, [victim, ...others]);
    await waitUntilPodsGone(trial, 'etcd', [victim, ...others]);
    await corruptValue(trial, victim);
    await setCordoned(trial, false);
    await expectThroughout(`no client reads from ${name}`, waitUntilSettled(trial, 'etcd'), async () => {
      const ready = (await memberPods(trial, 'etcd')).filter(isReady);
      return ready.some(({ metadata }) => metadata.name === name) ? { seen: `${name} is Ready` } : { is: true };
    });
    const now = await checkMembers(trial, 'etcd', { size: 3, kept: [name] });
    assertInvariant(!now.includes(name), `${name} is a member again`);
    await expectOriginalValue(trial);
  },
};
