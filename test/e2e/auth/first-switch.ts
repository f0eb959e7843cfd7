// The first switch to authentication, under an application with the shared client certificate: `plan` says what
// follows, the status prints the entry, and no request is refused.
import { parse } from 'yaml';
import { apiVersion, etcdClusters } from '../../../src/crd/kinds.ts';
import { shellQuote } from '../../../src/values/shell-word.ts';
import { applyCluster, waitForPlan, waitUntilSettled, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods } from '../../support/e2e/members.ts';
import { shellOf, type } from '../../support/e2e/production.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { startWriter } from '../../support/e2e/writer.ts';

function planCommand(spec: ClusterSpecInput): string {
  const manifest = {
    apiVersion,
    kind: etcdClusters.kind,
    metadata: { name: 'etcd' },
    spec: { ...spec, storage: { size: '1Gi' } },
  };
  return `echo ${shellQuote(JSON.stringify(manifest))} | kubectl etcdc plan -f -`;
}

export const firstSwitch: Scenario = {
  name: 'first-switch-to-authentication',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['ClientUserMissing'] },
  async run(run) {
    await using shell = await shellOf(run);
    const podUIDs = async () => (await memberPods(run, 'etcd')).map(({ metadata }) => metadata.uid);
    await applyCluster(run, 'etcd', { size: 3 });
    await waitUntilSettled(run, 'etcd');
    const writer = await startWriter(run, 'etcd');
    await writer.waitForWrites(50);
    const before = await podUIDs();

    const alone = { size: 3, auth: { enabled: true, roles: [], users: [] } };
    await type(run, shell, planCommand(alone), 'The edit waits', '{name: client, roles: [root]}', '3 members restart');
    await applyCluster(run, 'etcd', alone);
    const { status } = await waitForPlan(run, 'etcd', 'ClientUserMissing');
    assertInvariant(status?.auth?.enabled === false, 'authentication is on without the user client');

    const [entry = ''] = /(?<=`)\{.*?\}(?=`)/.exec(status.plan?.action ?? '') ?? [];
    const withUser = (user: object) => ({ size: 3, auth: { enabled: true, roles: [], users: [user] } });
    await type(run, shell, planCommand(withUser({ name: 'client' })), 'Who loses access', 'etcd-client-tls');
    await type(run, shell, planCommand(withUser(parse(entry))), '3 members restart');
    await applyCluster(run, 'etcd', withUser(parse(entry)));
    const after = await waitUntilSettled(run, 'etcd');
    assertInvariant(after.status?.auth?.enabled === true, 'authentication is off');
    assertInvariant(
      (await podUIDs()).every((uid) => !before.includes(uid)),
      'a member has not restarted',
    );

    await writer.waitForWrites(50);
    const refused = (await writer.attempts()).filter(({ error = '' }) => /permission|auth|user/i.test(error));
    assertInvariant(refused.length === 0, `etcd has refused ${JSON.stringify(refused.slice(0, 3))}`);
    await expectServedThroughout(writer, 3);
  },
};
