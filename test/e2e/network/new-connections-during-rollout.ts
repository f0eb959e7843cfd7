// In rollouts, the Service answers each new connection. The writer times the lookup of the name and the TCP connection
// apart, so a dial that hangs shows whose fault it is.
import { setStartDelay } from '../../support/e2e/cloud.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter, expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { dialPhases, type DialPhase } from '../../support/e2e/writer.ts';

const rollouts = 8;
/** A lost SYN is repeated after a second. */
const slowMs = 1000;

export const newConnections: Scenario = {
  name: 'new-connections',
  level: 'full',
  group: 'namespace',
  weight: 2,
  async run(run) {
    await setStartDelay(run, 0);
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3 }, { connect: 'each', rate: 40 });
    for (let index = 1; index <= rollouts; index += 1) {
      await applyCluster(run, 'etcd', { size: 3, etcd: { snapshotCount: 20_000 + index } });
      await waitUntilSettled(run, 'etcd');
    }
    await expectServedThroughout(writer, 3);
    const { lookups, connections } = dialPhases(await writer.attempts());
    run.logProgress(`lookups: ${summarize(lookups)}`);
    run.logProgress(`connections: ${summarize(connections)}`);
    const unanswered = connections.filter(({ ms, error }) => error !== undefined && ms >= slowMs);
    assertInvariant(unanswered.length === 0, `${unanswered.length} connections got no answer`);
  },
};

function summarize(phases: readonly DialPhase[]): string {
  const slowest = phases.reduce((most, { ms }) => Math.max(most, ms), 0);
  const failed = phases.filter(({ error }) => error !== undefined);
  const slow = phases.filter(({ ms }) => ms >= slowMs);
  const examples = [...new Set([...slow, ...failed])].slice(0, 10).map((each) => `\n${JSON.stringify(each)}`);
  return `${phases.length}, ${failed.length} failed, ${slow.length} slow, the slowest ${Math.round(slowest)} ms${examples.join('')}`;
}
