// A move whose switch is taken back once. And the same move, while the operator, the feeder, the leader of the source and a member of the
// copy are killed in each phase.
import type { StandbyPhase } from '../../src/crd/schema/phases.ts';
import { getCluster, untilCluster } from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { etcdOperations, podKind } from '../support/e2e/kinds.ts';
import { memberPods } from '../support/e2e/members.ts';
import { operatorNamespace, ownerPod } from '../support/e2e/operator.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { until } from '../support/e2e/wait.ts';
import { prepareSourceLeaderKill, installLikeBitnami } from '../support/move-in/statefulsets.ts';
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
} from '../support/move-in/steps.ts';

type Kill = () => Promise<void>;

/** Finds the processes beforehand: some phases last a fraction of a second. */
async function aim(trial: ScenarioRun, name: string, namespace = trial.namespace): Promise<Kill> {
  const send = await trial.local?.preparePodSignal({ namespace, name });
  return async () => {
    send?.('SIGKILL');
    // A container that was killed often is started late, and a new Pod at once.
    await trial.api.delete(podKind, { namespace, name }, { gracePeriodSeconds: 1 });
  };
}

const aimAtFirst = (trial: ScenarioRun, labels: string): Promise<Kill> =>
  until(
    `a Pod with ${labels} that runs`,
    async () => {
      const found = await trial.api.list(podKind, { namespace: trial.namespace, labels });
      const pod = found.find(
        ({ metadata, status }) => metadata.deletionTimestamp === undefined && status?.phase === 'Running',
      );
      return pod === undefined ? { seen: 'none' } : { is: await aim(trial, pod.metadata.name) };
    },
    120,
  );

const victims = {
  operator: (trial: ScenarioRun) =>
    until(
      'an operator that works here',
      async () => ({ is: await aim(trial, await ownerPod(trial), operatorNamespace) }),
      120,
    ),
  feeder: (trial: ScenarioRun) => aimAtFirst(trial, `etcdoperator.dev/feeds=${standbyName}`),
  'leader of the source': async (trial: ScenarioRun): Promise<Kill> => {
    const kill = await prepareSourceLeaderKill(trial);
    return () => Promise.resolve(kill());
  },
  'member of the copy': (trial: ScenarioRun) =>
    aimAtFirst(trial, `etcdoperator.dev/cluster=${standbyName},etcdoperator.dev/member`),
};

/** Resolves to a function that kills all four as soon as the status has this phase. */
async function aimAtAll(trial: ScenarioRun): Promise<(phase: StandbyPhase) => Promise<void>> {
  const kills = await Promise.all(Object.values(victims).map((victim) => victim(trial)));
  return async (phase) => {
    await phaseCome(trial, phase);
    await Promise.all(kills.map((kill) => kill()));
    trial.logProgress(`killed all four in the phase ${phase}`);
  };
}

const phaseCome = (trial: ScenarioRun, phase: StandbyPhase): Promise<unknown> =>
  untilCluster(trial, standbyName, `to be ${phase}`, (seen) =>
    phaseOf(seen) === phase ? { is: true } : { seen: String(phaseOf(seen)) },
  );

/** A member that stands still gets none of the last writes. It stops when the phase is Fencing: earlier, no switch would begin. */
async function failingSwitch(trial: ScenarioRun, name: string, meanwhile?: () => Promise<void>): Promise<void> {
  const member = (await memberPods(trial, standbyName)).at(-1);
  assertInvariant(member !== undefined, 'no member runs');
  const clusterID = (await getCluster(trial, standbyName)).status?.clusterID ?? '';
  const spec = { clusterName: standbyName, type: 'Switch', clusterID, ignoreWindow: false } as const;
  const send = await trial.local?.preparePodSignal({
    namespace: trial.namespace,
    name: member.metadata.name,
    container: 'etcd',
  });
  trial.atEnd(() => Promise.resolve(send?.('SIGCONT')));
  const stopped = phaseCome(trial, 'Fencing').then(() => send?.('SIGSTOP'));
  const ended = untilMigration(
    trial,
    'the end of the failed switch',
    ({ status }) => status?.switch?.operation === name && status.switch.completionTime !== undefined,
  );
  await Promise.all([
    meanwhile?.(),
    stopped,
    ended,
    trial.api.create(etcdOperations, { metadata: { name, namespace: trial.namespace }, spec }),
  ]);
  const result = await resultOf(trial, name);
  assertInvariant(result === 'TakenBack', `the operation ends with ${result}`);
  send?.('SIGCONT');
}

async function readyCopy(trial: ScenarioRun): Promise<Clients> {
  const clients = await startClients(trial, await installLikeBitnami(trial));
  await applyManifest(trial);
  await waitUntilReadyToSwitch(trial);
  return clients;
}

const takenBack: Scenario = {
  name: 'move-in-taken-back',
  level: 'full',
  builds: ['etcd-3.5'],
  lane: 'calm',
  onlyLocal: true,
  async run(trial) {
    const clients = await readyCopy(trial);
    await failingSwitch(trial, 'first');
    await keepWriting(clients);
    await waitUntilReadyToSwitch(trial);
    trial.logProgress(await etcdc(trial, 'status', standbyName));
    await waitForSwitch(trial, await requestSwitch(trial));
    await expectNothingLost(trial, clients);
  },
};

const whileFollowing: Scenario = {
  name: 'move-in-killed-following',
  level: 'full',
  builds: ['etcd-3.5'],
  lane: 'operator',
  onlyLocal: true,
  async run(trial) {
    const clients = await startClients(trial, await installLikeBitnami(trial));
    await applyManifest(trial);
    await (
      await aimAtAll(trial)
    )('Copying');
    await waitUntilReadyToSwitch(trial);
    for (const [name, victim] of Object.entries(victims)) {
      await (
        await victim(trial)
      )();
      trial.logProgress(`killed the ${name}`);
      await followsAgain(trial);
    }
    await switchKilledIn(trial, 'TakenOver');
    await expectNothingLost(trial, clients);
  },
};

async function switchKilledIn(trial: ScenarioRun, phase: StandbyPhase): Promise<void> {
  const killIn = await aimAtAll(trial);
  await Promise.all([killIn(phase), requestSwitch(trial).then((operation) => waitForSwitch(trial, operation))]);
}

/** The status from before a kill does not count: the members must have a later write. */
async function followsAgain(trial: ScenarioRun): Promise<void> {
  const later = Date.now() + 5_000;
  await untilMigration(trial, 'later writes', ({ status }) => Date.parse(status?.standby?.currentTime ?? '') > later);
  await waitUntilReadyToSwitch(trial);
}

const whileSwitching: Scenario = {
  name: 'move-in-killed-switching',
  level: 'full',
  builds: ['etcd-3.5'],
  lane: 'operator',
  onlyLocal: true,
  async run(trial) {
    const clients = await readyCopy(trial);
    for (const phase of ['Fencing', 'TakingBack'] as const) {
      const killIn = await aimAtAll(trial);
      await failingSwitch(trial, phase.toLowerCase(), () => killIn(phase));
      await keepWriting(clients);
      await followsAgain(trial);
    }
    await switchKilledIn(trial, 'TakingOver');
    await expectNothingLost(trial, clients);
  },
};

export const troubledMoveIn = [takenBack, whileFollowing, whileSwitching];
