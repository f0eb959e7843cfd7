// The replica that works here is stopped in the middle of its steps for longer than its Lease, another takes over and
// does them, and the first one goes on where it was, not knowing. Whatever both had in hand is done exactly once.
import { countCreations } from '../../support/e2e/creation-counts.ts';
import { checkMembers } from '../../support/e2e/check.ts';
import { followerOf } from '../../support/e2e/etcd.ts';
import { applyCluster, waitUntilUnlisted, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { prepareOwnerFreeze, waitForOtherOwner } from '../../support/e2e/operator.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { waitForAct } from '../../support/e2e/steps.ts';
import { loseClaim } from '../../support/e2e/volumes.ts';
import { expectNoOutage, startWriter } from '../../support/e2e/writer.ts';

/** Each with what it becomes, and what there ever was of it then. */
const clusters = [
  { name: 'grown', before: 1, after: 3, ever: 3 },
  { name: 'shrunk', before: 3, after: 1, ever: 3 },
  { name: 'repaired', before: 3, after: 3, ever: 4 },
  { name: 'born', before: undefined, after: 3, ever: 3 },
] as const;

/** Of these, one is just about to be written. */
const touchy = [
  'AddingLearner',
  'StartingLearner',
  'PromotingLearner',
  'StoppingVoter',
  'RemovingVoter',
  'StartingMembers',
];

export const operatorFrozen: Scenario = {
  name: 'operator-frozen',
  level: 'full',
  group: 'operator',
  onlyLocal: true,
  run: async (run) => {
    const old = clusters.filter(({ before }) => before !== undefined);
    await Promise.all(old.map(({ name, before = 3 }) => applyCluster(run, name, { size: before })));
    const writers = await Promise.all(
      old.map(async ({ name, after }) => {
        await waitUntilSettled(run, name);
        return { writer: await startWriter(run, name), after };
      }),
    );
    const births = clusters.map(({ name, ever }) => ({ seen: countCreations(run, name), ever }));
    const lost = await freezeAmid(run, () => changeAll(run));
    await waitUntilUnlisted(run, 'repaired', lost);
    await Promise.all(
      clusters.map(async ({ name, after }) => {
        await waitUntilSettled(run, name);
        await checkMembers(run, name, { size: after });
      }),
    );
    for (const { seen, ever } of births) seen.check({ claims: ever, pods: ever, memberIDs: ever });
    for (const { writer, after } of writers) expectNoOutage(await writer.verify(after));
  },
};

/** Resolves to the name of the member whose volume is lost by it. */
async function changeAll(run: ScenarioRun): Promise<string> {
  const follower = await followerOf(run, 'repaired');
  await Promise.all([
    ...clusters.map(({ name, after }) => applyCluster(run, name, { size: after })),
    loseClaim(run, follower),
  ]);
  return follower.metadata.name;
}

async function freezeAmid<T>(run: ScenarioRun, change: () => Promise<T>): Promise<T> {
  const first = await prepareOwnerFreeze(run);
  const begun = waitForAct(run, touchy);
  begun.catch(() => undefined);
  const changed = await change();
  const reason = await begun;
  first.freeze();
  run.logProgress(`it was about to do: ${reason}`);
  await waitForOtherOwner(run, first.name);
  first.thaw();
  return changed;
}
