// A sidecar that crashes at its start stops at one member. A corrected one reaches all, and reads the log of etcd.
import { imageReference } from '../../tools/build/images.ts';
import { applyCluster, waitForPlan, waitUntilSettled } from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { memberPods, namesOf } from '../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { createClusterWithWriter, expectServedThroughout } from '../support/e2e/under-writer.ts';
import { expectStays } from '../support/e2e/wait.ts';

const recovery = { replaceAfter: '30s' };

export const sidecars: Scenario = {
  name: 'sidecars',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3, recovery }, { rate: 5 });

    // It lives long enough for its Pod to be Ready.
    await applySidecar(run, '/bin/busybox sleep 5; echo no backend; exit 1');
    const { message = '' } = { ...(await waitForPlan(run, 'etcd', 'SidecarFailing')).status?.plan };
    assertInvariant(/sidecar shipper .*no backend/.test(message), `the status says: ${message}`);
    await expectStays('a single member with the sidecar', 45, async () => {
      const found = namesOf(await podsWithSidecar(run));
      return found.length === 1 ? { is: true } : { seen: found.join() };
    });

    await applySidecar(run, 'exec /bin/busybox tail -n +1 -F /logs/etcd.log');
    await waitUntilSettled(run, 'etcd');
    const after = namesOf(await podsWithSidecar(run));
    assertInvariant(after.join() === names.toSorted().join(), `the members with the sidecar are ${after.join()}`);
    const log = await run.kubectl(['logs', '--namespace', run.namespace, after[0] ?? '', '-c', 'shipper', '--tail=5']);
    assertInvariant(log.includes('"level"'), `the sidecar prints: ${log}`);
    await expectServedThroughout(writer, 3);
  },
};

const podsWithSidecar = async (run: ScenarioRun) =>
  (await memberPods(run, 'etcd')).filter(({ spec }) => spec?.containers.some(({ name }) => name === 'shipper'));

/** As in docs/sidecars.md. */
async function applySidecar(run: ScenarioRun, script: string): Promise<void> {
  const volumeMounts = [{ name: 'logs', mountPath: '/logs' }];
  const command = ['/bin/busybox', 'sh', '-c', script];
  await applyCluster(run, 'etcd', {
    size: 3,
    recovery,
    etcd: { extraArgs: { 'log-outputs': 'stderr,/logs/etcd.log', 'enable-log-rotation': 'true' } },
    pod: {
      volumes: [{ name: 'logs', emptyDir: {} }],
      volumeMounts,
      sidecars: [{ name: 'shipper', image: await imageReference('busybox'), command, volumeMounts }],
    },
  });
}
