// A move whose switch is taken back once. And the same move, while the operator, the feeder, the leader of the source and a member of the
// copy are killed in each phase.
import type { StandbyPhase } from '../../src/crd/schema/phases.ts';
import { getCluster, untilCluster } from '../support/e2e/etcdcluster.ts';
import { promise } from '../support/e2e/failures.ts';
import { etcdOperations, pods } from '../support/e2e/kinds.ts';
import { memberPods } from '../support/e2e/members.ts';
import { operatorNamespace, workingPod } from '../support/e2e/operator.ts';
import type { Scenario, Trial } from '../support/e2e/scenario.ts';
import { until } from '../support/e2e/wait.ts';
import { aimAtOldLeader, likeBitnami } from '../support/move-in/statefulsets.ts';
import {
  applyManifest,
  askForSwitch,
  copy,
  etcdc,
  keepWriting,
  nothingLost,
  phaseOf,
  readyToSwitch,
  resultOf,
  startClients,
  switched,
  untilMove,
  type Clients,
} from '../support/move-in/steps.ts';

type Kill = () => Promise<void>;

/** Finds the processes beforehand: some phases last a fraction of a second. */
async function aim(trial: Trial, name: string, namespace = trial.namespace): Promise<Kill> {
  const send = await trial.local?.aimAtPod({ namespace, name });
  return async () => {
    send?.('SIGKILL');
    // A container that was killed often is started late, and a new Pod at once.
    await trial.api.delete(pods, { namespace, name }, { gracePeriodSeconds: 1 });
  };
}

const aimAtFirst = (trial: Trial, labels: string): Promise<Kill> =>
  until(
    `a Pod with ${labels} that runs`,
    async () => {
      const found = await trial.api.list(pods, { namespace: trial.namespace, labels });
      const pod = found.find(
        ({ metadata, status }) => metadata.deletionTimestamp === undefined && status?.phase === 'Running',
      );
      return pod === undefined ? { seen: 'none' } : { is: await aim(trial, pod.metadata.name) };
    },
    120,
  );

const victims = {
  operator: (trial: Trial) =>
    until(
      'an operator that works here',
      async () => ({ is: await aim(trial, await workingPod(trial), operatorNamespace) }),
      120,
    ),
  feeder: (trial: Trial) => aimAtFirst(trial, `etcdoperator.dev/feeds=${copy}`),
  'leader of the source': async (trial: Trial): Promise<Kill> => {
    const kill = await aimAtOldLeader(trial);
    return () => Promise.resolve(kill());
  },
  'member of the copy': (trial: Trial) => aimAtFirst(trial, `etcdoperator.dev/cluster=${copy},etcdoperator.dev/member`),
};

/** Resolves to a function that kills all four as soon as the status has this phase. */
async function aimAtAll(trial: Trial): Promise<(phase: StandbyPhase) => Promise<void>> {
  const kills = await Promise.all(Object.values(victims).map((victim) => victim(trial)));
  return async (phase) => {
    await phaseCome(trial, phase);
    await Promise.all(kills.map((kill) => kill()));
    trial.tell(`killed all four in the phase ${phase}`);
  };
}

const phaseCome = (trial: Trial, phase: StandbyPhase): Promise<unknown> =>
  untilCluster(trial, copy, `to be ${phase}`, (seen) =>
    phaseOf(seen) === phase ? { is: true } : { seen: String(phaseOf(seen)) },
  );

/** A member that stands still gets none of the last writes. It stops when the phase is Fencing: earlier, no switch would begin. */
async function failingSwitch(trial: Trial, name: string, meanwhile?: () => Promise<void>): Promise<void> {
  const member = (await memberPods(trial, copy)).at(-1);
  promise(member !== undefined, 'no member runs');
  const clusterID = (await getCluster(trial, copy)).status?.clusterID ?? '';
  const spec = { clusterName: copy, type: 'Switch', clusterID, ignoreWindow: false } as const;
  const send = await trial.local?.aimAtPod({
    namespace: trial.namespace,
    name: member.metadata.name,
    container: 'etcd',
  });
  trial.atEnd(() => Promise.resolve(send?.('SIGCONT')));
  const stopped = phaseCome(trial, 'Fencing').then(() => send?.('SIGSTOP'));
  const ended = untilMove(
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
  promise(result === 'TakenBack', `the operation ends with ${result}`);
  send?.('SIGCONT');
}

async function readyCopy(trial: Trial): Promise<Clients> {
  const clients = await startClients(trial, await likeBitnami(trial));
  await applyManifest(trial);
  await readyToSwitch(trial);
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
    await readyToSwitch(trial);
    trial.tell(await etcdc(trial, 'status', copy));
    await switched(trial, await askForSwitch(trial));
    await nothingLost(trial, clients);
  },
};

const whileFollowing: Scenario = {
  name: 'move-in-killed-following',
  level: 'full',
  builds: ['etcd-3.5'],
  lane: 'operator',
  onlyLocal: true,
  async run(trial) {
    const clients = await startClients(trial, await likeBitnami(trial));
    await applyManifest(trial);
    await (
      await aimAtAll(trial)
    )('Copying');
    await readyToSwitch(trial);
    for (const [name, victim] of Object.entries(victims)) {
      await (
        await victim(trial)
      )();
      trial.tell(`killed the ${name}`);
      await followsAgain(trial);
    }
    await switchKilledIn(trial, 'TakenOver');
    await nothingLost(trial, clients);
  },
};

async function switchKilledIn(trial: Trial, phase: StandbyPhase): Promise<void> {
  const killIn = await aimAtAll(trial);
  await Promise.all([killIn(phase), askForSwitch(trial).then((operation) => switched(trial, operation))]);
}

/** The status from before a kill does not count: the members must have a later write. */
async function followsAgain(trial: Trial): Promise<void> {
  const later = Date.now() + 5_000;
  await untilMove(trial, 'later writes', ({ status }) => Date.parse(status?.standby?.currentTime ?? '') > later);
  await readyToSwitch(trial);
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
    await nothingLost(trial, clients);
  },
};

export const troubledMoveIn = [takenBack, whileFollowing, whileSwitching];
