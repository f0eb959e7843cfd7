// The benchmark `quorum`: two of three volumes are lost for good, and the cluster continues with the data of the third member.
import { applyCluster, settled } from '../../test/support/e2e/etcdcluster.ts';
import { loseFollowers, recover } from '../../test/support/e2e/lost-quorum.ts';
import { startWriter } from '../../test/support/e2e/writer.ts';
import { clusterName } from './manifests.ts';
import { inNamespace, type LocalGround } from './trial.ts';

const size = 3;

/** Milliseconds from the EtcdOperation to the next acknowledged write, one of each run. */
export const measureQuorum = (ground: LocalGround, runs: number, report: (line: string) => void) =>
  inNamespace(ground, 'bench-quorum', report, async (trial): Promise<readonly number[]> => {
    const all: number[] = [];
    await applyCluster(trial, clusterName, { size });
    await settled(trial, clusterName);
    const writer = await startWriter(trial, clusterName, { rate: 40 });
    for (let run = 1; run <= runs; run += 1) {
      const { clusterID } = await loseFollowers(trial, clusterName, { size });
      const from = performance.now();
      const { done } = await recover(trial, clusterName, clusterID);
      await writer.writes(1);
      all.push(performance.now() - from);
      report(`quorum, run ${run} of ${runs}: ${((all.at(-1) ?? 0) / 1000).toFixed(1)} s`);
      await done();
      await settled(trial, clusterName);
    }
    return all;
  });
