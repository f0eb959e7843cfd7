// The operator killed again and again, while clusters are born, scaled and pushed about: whatever it had half done,
// each comes to rest with what was asked for, nothing is left over, and no acknowledged write is lost.
import { setTimeout as sleep } from 'node:timers/promises';
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { killOperator, waitForOtherOwner } from '../../support/e2e/operator.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { runResizeStorm, runResizeSequence } from '../../support/e2e/sizes.ts';
import { waitForAct } from '../../support/e2e/steps.ts';

/** Resolves when the operator is to be killed. */
type Moment = (run: ScenarioRun) => Promise<void>;

/** By chance. A birth takes 6–8 s; a short time falls upon an operator that has just taken over. */
const within =
  (atMostMs: number): Moment =>
  async (run) => {
    const ms = Math.round(Math.random() * atMostMs);
    run.logProgress(`the operator has ${ms} ms`);
    await sleep(ms);
  };

/** After a kill, no operator works for about 15 s. So by chance, all kills would fall upon births. */
const amidScaling: Moment = async (run) => {
  const reason = await waitForAct(run, [
    'AddingLearner',
    'StartingLearner',
    'PromotingLearner',
    'StoppingVoter',
    'RemovingVoter',
  ]);
  run.logProgress(`the operator is about to do: ${reason}`);
  await within(3000)(run);
};

export const operatorKilled: Scenario = {
  name: 'operator-killed',
  level: 'extended',
  group: 'operator',
  run: async (run) => {
    const work = Promise.all([born(run, 'born'), runResizeSequence(run, 'walked', { sizes: [1, 3, 1] })]);
    await Promise.all([work, killAt(run, [within(6000), within(2000), amidScaling], work)]);
  },
};

export const operatorKilledOften: Scenario = {
  name: 'operator-killed-often',
  level: 'full',
  group: 'operator',
  weight: 3,
  run: async (run) => {
    const work = Promise.all([
      born(run, 'born-1').then(() => born(run, 'born-2')),
      runResizeSequence(run, 'from-one', { sizes: [1, 3, 5, 3, 1] }),
      runResizeSequence(run, 'again', { sizes: [3, 5, 3, 5] }),
      runResizeStorm(run, 'restless', { changes: 20, everyMs: 2000, last: 3 }),
    ]);
    const births = [within(6000), within(2000), within(6000)];
    await Promise.all([work, killAt(run, [...births, amidScaling, amidScaling, amidScaling], work)]);
  },
};

async function born(run: ScenarioRun, name: string): Promise<void> {
  await applyCluster(run, name, { size: 3 });
  await waitUntilSettled(run, name);
  await checkMembers(run, name, { size: 3 });
}

/** Until the work is done, or has failed. */
async function killAt(run: ScenarioRun, moments: readonly Moment[], work: Promise<unknown>): Promise<void> {
  const ended = work.then(
    () => true,
    () => true,
  );
  for (const moment of moments) {
    if (await Promise.race([ended, moment(run).then(() => false)])) return;
    await waitForOtherOwner(run, await killOperator(run));
  }
}
