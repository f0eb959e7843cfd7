// A sidecar that crashes at its start stops at one member. The example of docs/sidecars.md reaches all, reads the log
// of etcd, and ends on SIGTERM.
import { imageReference } from '../../../tools/build/images.ts';
import { sidecarExample } from '../../support/documents/sidecar.ts';
import { applyCluster, waitForPlan, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { podKind } from '../../support/e2e/kinds.ts';
import { memberPods, namesOf } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter, expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { expectStays, untilWatched } from '../../support/e2e/wait.ts';

const recovery = { replaceAfter: '30s' };

export const sidecars: Scenario = {
  name: 'sidecars',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['SidecarFailing', 'RolloutStalled'] },
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3, recovery }, { rate: 5 });

    // It lives long enough for its Pod to be Ready.
    await applyExample(run, { command: ['sh', '-c', 'sleep 5; echo no backend; exit 1'] });
    const { message = '' } = { ...(await waitForPlan(run, 'etcd', 'SidecarFailing')).status?.plan };
    assertInvariant(/sidecar shipper .*no backend/.test(message), `the status says: ${message}`);
    await expectStays('a single member with the sidecar', 45, async () => {
      const found = namesOf(await podsWithSidecar(run));
      return found.length === 1 ? { is: true } : { seen: found.join() };
    });

    await applyExample(run);
    await waitUntilSettled(run, 'etcd');
    const after = namesOf(await podsWithSidecar(run));
    assertInvariant(after.join() === names.toSorted().join(), `the members with the sidecar are ${after.join()}`);
    const log = await run.kubectl(['logs', '--namespace', run.namespace, after[0] ?? '', '-c', 'shipper', '--tail=5']);
    assertInvariant(log.includes('"level"'), `the sidecar prints: ${log}`);
    await expectServedThroughout(writer, 3);
    await expectEndOnSigterm(run, after[0] ?? '');
  },
};

const podsWithSidecar = async (run: ScenarioRun) =>
  (await memberPods(run, 'etcd')).filter(({ spec }) => spec?.containers.some(({ name }) => name === 'shipper'));

/** The example of docs/sidecars.md, with the image of the local cluster. */
async function applyExample(run: ScenarioRun, changes: { readonly command?: string[] } = {}): Promise<void> {
  const example = sidecarExample();
  const image = await imageReference('busybox');
  const withImage = (example.pod?.sidecars ?? []).map((each) => ({ ...each, image, ...changes }));
  await applyCluster(run, 'etcd', { ...example, recovery, pod: { ...example.pod, sidecars: withImage } });
}

/** A sidecar that outlasts the grace period is killed, and has the exit code 137. */
async function expectEndOnSigterm({ api, namespace }: ScenarioRun, name: string): Promise<void> {
  const watch = (signal: AbortSignal) => api.watch(podKind, { namespace, name }, signal);
  let deletion: Promise<unknown> | undefined;
  const exitCode = await untilWatched(
    'the sidecar to end',
    watch,
    ({ object }) => {
      deletion ??= api.delete(podKind, { namespace, name });
      const { state } = object.status?.containerStatuses?.find((each) => each.name === 'shipper') ?? {};
      return state?.terminated === undefined ? { seen: JSON.stringify(state) } : { is: state.terminated.exitCode };
    },
    90,
  );
  await deletion;
  assertInvariant(exitCode === 0, `the sidecar has ended with ${exitCode}`);
}
