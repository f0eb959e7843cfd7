// 200 EtcdUsers come and go under a writer. The benchmark `users` judges the time.
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { namespaces } from '../../support/e2e/kinds.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';
import { createManyUsers } from '../../support/tenants/many.ts';
import {
  asRoot,
  tenantClientOf,
  requireTLS,
  authDelegatingTo,
  expectCanWrite,
} from '../../support/tenants/scenario.ts';

export const manyUsers: Scenario = {
  name: 'many-users',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  run: async (run) => {
    await applyCluster(run, 'etcd', { size: 3, tls: requireTLS, auth: authDelegatingTo(`${run.namespace}-*`) });
    await waitUntilSettled(run, 'etcd');
    const writer = await startWriter(run, 'etcd');
    const { namespace, ms, users } = await createManyUsers(run, 'crowd');
    run.logProgress(`${String(users.length)} EtcdUsers were ready after ${(ms / 1000).toFixed(1)} s`);

    const root = await asRoot(run);
    const inEtcd = async () => (await root(['user', 'list'])).split('\n').filter((name) => name.startsWith(namespace));
    assertInvariant((await inEtcd()).length === users.length, 'etcd lacks users that are ready');
    for (const at of users.filter((_, n) => n % 20 === 19)) await expectCanWrite(await tenantClientOf(run, at));

    await run.api.delete(namespaces, { name: namespace });
    await until('all users to leave etcd', async () => {
      const seen = await root(['user', 'list']);
      return seen === 'client\nroot' ? { is: true } : { seen: `${String(seen.split('\n').length)} users` };
    });
    await expectServedThroughout(writer, 3);
  },
};
