// Under a writer, on volumes whose size is enforced: a size that is too small for the data changes no member, and its
// revert neither. With a size that fits, members on smaller volumes replace all others.
import { checkMembers } from '../../support/e2e/check.ts';
import { put } from '../../support/e2e/etcd.ts';
import { applyCluster, waitForPlan, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberClaims, memberPods, uidsOf } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter, expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { expectStays } from '../../support/e2e/wait.ts';
import { capacity } from './volumes-grow.ts';

const withSize = (size: string) =>
  ({ size: 3, storage: { size, storageClassName: 'sized', updatePolicy: 'Replace' } }) as const;

/** More than half of the quota of 300Mi, which is 101Mi. */
const megabytes = 56;

export const volumesShrink: Scenario = {
  name: 'volumes-shrink',
  level: 'full',
  needs: ['loop'],
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['VolumesCannotChange'], replacements: 3 },
  async run(run) {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', withSize('1Gi'), { rate: 10 });
    for (let key = 0; key < megabytes; key += 1) await put(run, names[0] ?? '', `data-${key}`, 'x'.repeat(1_000_000));
    const before = await objectsOf(run);
    const isUnchanged = async () => {
      const seen = await objectsOf(run);
      return seen === before ? { is: true } : { seen };
    };

    await applyCluster(run, 'etcd', withSize('300Mi'));
    const { status } = await waitForPlan(run, 'etcd', 'VolumesCannotChange');
    await expectStays('each Pod and PVC', 15, isUnchanged);
    await applyCluster(run, 'etcd', withSize('1Gi'));
    await waitUntilSettled(run, 'etcd');
    await expectStays('each Pod and PVC after the revert', 3, isUnchanged);

    const [, advised = ''] = /`spec.storage.size` to (\w+)/.exec(status?.plan?.action ?? '') ?? [];
    await applyCluster(run, 'etcd', withSize(advised));
    const after = await waitUntilSettled(run, 'etcd');
    const now = await checkMembers(run, 'etcd', { size: 3 });
    assertInvariant(!now.some((name) => names.includes(name)), `of ${names.join()} some are among ${now.join()}`);
    const sizes = (await memberClaims(run, 'etcd')).map(capacity).join();
    assertInvariant(sizes === [advised, advised, advised].join(), `the volumes have ${sizes}`);
    run.logProgress(`the volumes have ${sizes}, with ${after.status?.dbSize} of a quota of ${after.status?.quota}`);
    await expectServedThroughout(writer, 3);
  },
};

const objectsOf = async (run: ScenarioRun): Promise<string> =>
  uidsOf([...(await memberPods(run, 'etcd')), ...(await memberClaims(run, 'etcd'))]).join();
