// A copy follows a cluster with users and TLS, whatever ends, and no client reaches it.
import type { EtcdCluster } from '../../../src/crd/schema/etcdcluster.ts';
import { labels } from '../../../src/crd/labels.ts';
import {
  applyCluster,
  conditionOf,
  waitForPlan,
  waitUntilSettled,
  untilCluster,
  type ClusterSpecInput,
} from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { claimKind, podKind } from '../../support/e2e/kinds.ts';
import { deletePods, isReady, memberClaims, memberPods, namesOf } from '../../support/e2e/members.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';

const source: ClusterSpecInput = {
  size: 1,
  auth: { enabled: true, roles: [], users: [{ name: 'admin', roles: ['root'], passwordSecret: { name: 'login' } }] },
};

const copyWith = ({ namespace }: ScenarioRun, scheme: string): ClusterSpecInput => ({
  standby: {
    endpoints: {
      urls: [`${scheme}://old-client.${namespace}.svc:2379`],
      username: 'admin',
      passwordSecret: { name: 'login' },
      ...(scheme === 'https' ? { tlsSecret: 'old-client-tls' } : {}),
    },
  },
});

export const standby: Scenario = {
  name: 'standby',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['CannotFollow'] },
  run: async (run) => {
    const { api, namespace } = run;
    await createSecret(run, 'login', { password: 'the-password' });
    await applyCluster(run, 'old', source);
    await applyCluster(run, 'new', copyWith(run, 'http'));
    await waitUntilSettled(run, 'old');
    const { status } = await waitForPlan(run, 'new', 'CannotFollow');
    assertInvariant(status?.plan?.action?.includes('endpoints.urls') === true, `the action is ${status?.plan?.action}`);
    await applyCluster(run, 'new', copyWith(run, 'https'));
    const first = await follows(run, 'the first write');
    await deletePods(run, await api.list(podKind, { namespace, labels: `${labels.feeds}=new` }));
    await deletePods(run, (await memberPods(run, 'new')).slice(0, 1));
    const second = await follows(run, 'a write after the end of the feeder and a member');
    assertInvariant(second.status?.clusterID === first.status?.clusterID, 'the copy has begun again');
    const before = namesOf(await memberClaims(run, 'new'));
    await api.delete(claimKind, { namespace, name: before[0] ?? '' });
    await untilCluster(run, 'new', 'to begin again', ({ status: now }) =>
      now?.clusterID === first.status?.clusterID ? { seen: now?.plan?.message ?? '' } : { is: true },
    );
    await follows(run, 'a write after the loss of a PVC');
    const left = (await memberClaims(run, 'new')).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    assertInvariant(
      left.length === 3 && !namesOf(left).some((name) => before.includes(name)),
      `PVCs: ${namesOf(left).join()}`,
    );
  },
};

/** Writes at the source, and waits until the copy has that. */
async function follows(run: ScenarioRun, what: string): Promise<EtcdCluster> {
  const put = await etcdctl(run, 'svc/old-client', '--user=admin:the-password', 'put', 'a', what, '-wjson');
  const { header }: { header: { revision: number } } = JSON.parse(put);
  let told = '';
  const copy = await untilCluster(run, 'new', `to have ${what}`, (cluster) => {
    const { plan, standby: state } = cluster.status ?? {};
    const text = `new: ${plan?.reason}: ${plan?.message}`;
    if (text !== told) run.logProgress((told = text));
    const has = plan?.reason === 'Following' && state?.revision === header.revision && 'comparedTime' in state;
    return has ? { is: cluster } : { seen: `${text} ${JSON.stringify(state)}` };
  });
  run.logProgress(`new: ${JSON.stringify(copy.status?.standby)}`);
  assertInvariant(conditionOf(copy, 'Available')?.status === 'False', 'the copy says that it is available');
  assertInvariant(!(await memberPods(run, 'new')).some(isReady), 'a member of the copy is in the Service for clients');
  return copy;
}
