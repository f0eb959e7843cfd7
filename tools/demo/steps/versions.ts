// The demo's upgrade to the next minor version of etcd, and the downgrade from it.
import { waitUntilSettled } from '../../../test/support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../../test/support/e2e/failures.ts';
import { v36, v37 } from '../../../test/support/e2e/version-changes.ts';
import { askEachMember, clusterName, patchSpec, type DemoRun, type DemoStep } from '../step.ts';

export const upgradeStep: DemoStep = {
  title: `A rolling upgrade to etcd ${v37}`,
  highlights: ['RestartingMember'],
  perform: (run) => rollOutVersion(run, v37),
};

export const downgradeStep: DemoStep = {
  title: `A downgrade to ${v36}, which etcd validates first`,
  highlights: ['EnablingDowngrade', 'RestartingMember'],
  perform: (run) => rollOutVersion(run, v36),
};

/** Sets `spec.version`, waits for the rollout, and asks each member for its version. */
async function rollOutVersion(run: DemoRun, version: string): Promise<string> {
  await patchSpec(run, { version });
  await waitUntilSettled(run, clusterName);
  const answers = await askEachMember(run, 'endpoint', 'status', '--write-out=json');
  const found = answers.map((answer): string => JSON.parse(answer)[0].Status.version);
  assertInvariant([...new Set(found)].join() === version, `the members run ${found.join(', ')}`);
  return `Each of ${found.length} members reports etcd ${version}.`;
}
