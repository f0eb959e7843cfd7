// The operator killed again and again, while clusters are born, scaled and pushed about: whatever it had half done, each comes to rest
// with what was asked for, nothing is left over, and no acknowledged write is lost.
import { setTimeout as sleep } from 'node:timers/promises';
import { checkMembers } from '../support/e2e/check.ts';
import { applyCluster, waitUntilSettled } from '../support/e2e/etcdcluster.ts';
import { killOperator, waitForOtherOwner } from '../support/e2e/operator.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { runResizeStorm, runResizeSequence } from '../support/e2e/sizes.ts';
import { waitForAct } from '../support/e2e/steps.ts';

/** Resolves when the operator is to be killed. */
type Moment = (trial: ScenarioRun) => Promise<void>;

/** By chance. A birth takes 6–8 s; a short time falls upon an operator that has just taken over. */
const within =
  (atMostMs: number): Moment =>
  async (trial) => {
    const ms = Math.round(Math.random() * atMostMs);
    trial.logProgress(`the operator has ${ms} ms`);
    await sleep(ms);
  };

/** After a kill, no operator works for about 15 s. So by chance, all kills would fall upon births. */
const amidScaling: Moment = async (trial) => {
  const reason = await waitForAct(trial, ['AddingLearner', 'StartingLearner', 'PromotingLearner', 'RemovingVoter']);
  trial.logProgress(`the operator is about to do: ${reason}`);
  await within(3000)(trial);
};

export const operatorKilled: Scenario = {
  name: 'operator-killed',
  level: 'core',
  lane: 'operator',
  run: async (trial) => {
    const work = Promise.all([born(trial, 'born'), runResizeSequence(trial, 'walked', { sizes: [1, 3, 1] })]);
    await Promise.all([work, killAt(trial, [within(6000), within(2000), amidScaling], work)]);
  },
};

export const operatorKilledOften: Scenario = {
  name: 'operator-killed-often',
  level: 'full',
  lane: 'operator',
  run: async (trial) => {
    const work = Promise.all([
      born(trial, 'born-1').then(() => born(trial, 'born-2')),
      runResizeSequence(trial, 'from-one', { sizes: [1, 3, 5, 3, 1] }),
      runResizeSequence(trial, 'again', { sizes: [3, 5, 3, 5] }),
      runResizeStorm(trial, 'restless', { changes: 20, everyMs: 2000, last: 3 }),
    ]);
    const births = [within(6000), within(2000), within(6000)];
    await Promise.all([work, killAt(trial, [...births, amidScaling, amidScaling, amidScaling], work)]);
  },
};

async function born(trial: ScenarioRun, name: string): Promise<void> {
  await applyCluster(trial, name, { size: 3 });
  await waitUntilSettled(trial, name);
  await checkMembers(trial, name, { size: 3 });
}

/** Until the work is done, or has failed. */
async function killAt(trial: ScenarioRun, moments: readonly Moment[], work: Promise<unknown>): Promise<void> {
  const ended = work.then(
    () => true,
    () => true,
  );
  for (const moment of moments) {
    if (await Promise.race([ended, moment(trial).then(() => false)])) return;
    await waitForOtherOwner(trial, await killOperator(trial));
  }
}
