// Twenty clusters at once, made and deleted: none waits for another's trouble, each is whole, and nothing of them
// stays.
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, deleteCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { memberClaims, memberPods, namesOf } from '../../support/e2e/members.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { until } from '../../support/e2e/wait.ts';

const wishes = Array.from({ length: 20 }, (_, index) => ({
  name: `etcd-${index + 1}`,
  size: index % 10 === 0 ? 3 : 1,
}));

export const twenty: Scenario = {
  name: 'twenty',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    const storage = { retention: { whenDeleted: 'Delete' } } as const;
    await Promise.all(wishes.map(({ name, size }) => applyCluster(run, name, { size, storage })));
    await Promise.all(
      wishes.map(async ({ name, size }) => {
        await waitUntilSettled(run, name);
        await checkMembers(run, name, { size });
        await deleteCluster(run, name);
        await until(`all of ${name} to be gone`, async () => {
          const left = [...(await memberPods(run, name)), ...(await memberClaims(run, name))];
          return left.length === 0 ? { is: true } : { seen: namesOf(left).join() };
        });
      }),
    );
  },
};
