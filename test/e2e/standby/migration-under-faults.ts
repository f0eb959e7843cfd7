// A move whose switch is taken back once. And the same move, while the operator, the feeder, the leader of the source
// and a member of the copy are killed in each phase.
import type { StandbyPhase } from '../../../src/crd/schema/phases.ts';
import { getCluster, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdOperations, podKind } from '../../support/e2e/kinds.ts';
import { memberPods } from '../../support/e2e/members.ts';
import { operatorNamespace, ownerPod } from '../../support/e2e/operator.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { until } from '../../support/e2e/wait.ts';
import { prepareSourceLeaderKill, installLikeBitnami } from '../../support/move-in/statefulsets.ts';
import {
  applyManifest,
  requestSwitch,
  standbyName,
  etcdc,
  keepWriting,
  expectNothingLost,
  phaseOf,
  waitUntilReadyToSwitch,
  resultOf,
  startClients,
  waitForSwitch,
  untilMigration,
  type Clients,
} from '../../support/move-in/steps.ts';

type Kill = () => Promise<void>;

/** Finds the processes beforehand: some phases last a fraction of a second. */
async function aim(run: ScenarioRun, name: string, namespace = run.namespace): Promise<Kill> {
  const send = await run.local?.preparePodSignal({ namespace, name });
  return async () => {
    send?.('SIGKILL');
    // A container that was killed often is started late, and a new Pod at once.
    await run.api.delete(podKind, { namespace, name }, { gracePeriodSeconds: 1 });
  };
}

const aimAtFirst = (run: ScenarioRun, labels: string): Promise<Kill> =>
  until(
    `a Pod with ${labels} that runs`,
    async () => {
      const found = await run.api.list(podKind, { namespace: run.namespace, labels });
      const pod = found.find(
        ({ metadata, status }) => metadata.deletionTimestamp === undefined && status?.phase === 'Running',
      );
      return pod === undefined ? { seen: 'none' } : { is: await aim(run, pod.metadata.name) };
    },
    120,
  );

const victims = {
  operator: (run: ScenarioRun) =>
    until(
      'an operator that works here',
      async () => ({ is: await aim(run, await ownerPod(run), operatorNamespace) }),
      120,
    ),
  feeder: (run: ScenarioRun) => aimAtFirst(run, `etcdoperator.dev/feeds=${standbyName}`),
  'leader of the source': async (run: ScenarioRun): Promise<Kill> => {
    const kill = await prepareSourceLeaderKill(run);
    return () => Promise.resolve(kill());
  },
  'member of the copy': (run: ScenarioRun) =>
    aimAtFirst(run, `etcdoperator.dev/cluster=${standbyName},etcdoperator.dev/member`),
};

/** Resolves to a function that kills all four as soon as the status has this phase. */
async function aimAtAll(run: ScenarioRun): Promise<(phase: StandbyPhase) => Promise<void>> {
  const kills = await Promise.all(Object.values(victims).map((victim) => victim(run)));
  return async (phase) => {
    await phaseCome(run, phase);
    await Promise.all(kills.map((kill) => kill()));
    run.logProgress(`killed all four in the phase ${phase}`);
  };
}

const phaseCome = (run: ScenarioRun, phase: StandbyPhase): Promise<unknown> =>
  untilCluster(run, standbyName, `to be ${phase}`, (seen) =>
    phaseOf(seen) === phase ? { is: true } : { seen: String(phaseOf(seen)) },
  );

/**
 * A member that stands still gets none of the last writes. It stops when the phase is Fencing: earlier, no switch would
 * begin.
 */
async function failingSwitch(run: ScenarioRun, name: string, meanwhile?: () => Promise<void>): Promise<void> {
  const member = (await memberPods(run, standbyName)).at(-1);
  assertInvariant(member !== undefined, 'no member runs');
  const clusterID = (await getCluster(run, standbyName)).status?.clusterID ?? '';
  const spec = { clusterName: standbyName, type: 'Switch', clusterID, ignoreWindow: false } as const;
  const send = await run.local?.preparePodSignal({
    namespace: run.namespace,
    name: member.metadata.name,
    container: 'etcd',
  });
  run.atEnd(() => Promise.resolve(send?.('SIGCONT')));
  const stopped = phaseCome(run, 'Fencing').then(() => send?.('SIGSTOP'));
  const ended = untilMigration(
    run,
    'the end of the failed switch',
    ({ status }) => status?.switch?.operation === name && status.switch.completionTime !== undefined,
  );
  await Promise.all([
    meanwhile?.(),
    stopped,
    ended,
    run.api.create(etcdOperations, { metadata: { name, namespace: run.namespace }, spec }),
  ]);
  const result = await resultOf(run, name);
  assertInvariant(result === 'TakenBack', `the operation ends with ${result}`);
  send?.('SIGCONT');
}

async function readyCopy(run: ScenarioRun): Promise<Clients> {
  const clients = await startClients(run, await installLikeBitnami(run));
  await applyManifest(run);
  await waitUntilReadyToSwitch(run);
  return clients;
}

const takenBack: Scenario = {
  name: 'move-in-taken-back',
  level: 'full',
  builds: ['etcd-3.5'],
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['TakingBack'] },
  async run(run) {
    const clients = await readyCopy(run);
    await failingSwitch(run, 'first');
    await keepWriting(clients);
    await waitUntilReadyToSwitch(run);
    run.logProgress(await etcdc(run, 'status', standbyName));
    await waitForSwitch(run, await requestSwitch(run));
    await expectNothingLost(run, clients);
  },
};

const whileFollowing: Scenario = {
  name: 'move-in-killed-following',
  level: 'full',
  builds: ['etcd-3.5'],
  group: 'operator',
  onlyLocal: true,
  causes: { stalls: ['CannotFollow', 'FeederStuck', 'TakingOver'] },
  async run(run) {
    const clients = await startClients(run, await installLikeBitnami(run));
    await applyManifest(run);
    await (
      await aimAtAll(run)
    )('Copying');
    await waitUntilReadyToSwitch(run);
    for (const [name, victim] of Object.entries(victims)) {
      await (
        await victim(run)
      )();
      run.logProgress(`killed the ${name}`);
      await followsAgain(run);
    }
    await switchKilledIn(run, 'TakenOver');
    await expectNothingLost(run, clients);
  },
};

async function switchKilledIn(run: ScenarioRun, phase: StandbyPhase): Promise<void> {
  const killIn = await aimAtAll(run);
  await Promise.all([killIn(phase), requestSwitch(run).then((operation) => waitForSwitch(run, operation))]);
}

/** The status from before a kill does not count: the members must have a later write. */
async function followsAgain(run: ScenarioRun): Promise<void> {
  const later = Date.now() + 5_000;
  await untilMigration(run, 'later writes', ({ status }) => Date.parse(status?.standby?.currentTime ?? '') > later);
  await waitUntilReadyToSwitch(run);
}

const whileSwitching: Scenario = {
  name: 'move-in-killed-switching',
  level: 'full',
  builds: ['etcd-3.5'],
  group: 'operator',
  onlyLocal: true,
  causes: { stalls: ['CannotFollow', 'FeederStuck', 'TakingBack', 'TakingOver'] },
  async run(run) {
    const clients = await readyCopy(run);
    for (const phase of ['Fencing', 'TakingBack'] as const) {
      const killIn = await aimAtAll(run);
      await failingSwitch(run, phase.toLowerCase(), () => killIn(phase));
      await keepWriting(clients);
      await followsAgain(run);
    }
    await switchKilledIn(run, 'TakingOver');
    await expectNothingLost(run, clients);
  },
};

export const troubledMoveIn = [takenBack, whileFollowing, whileSwitching];
