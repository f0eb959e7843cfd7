// Many EtcdUsers at once, for a scenario and for a benchmark.
import { etcdUsers } from '../../../src/crd/kinds.ts';
import type { ScenarioRun } from '../e2e/scenario.ts';
import { untilWatched } from '../e2e/wait.ts';
import { applyUser, readyOf, tenantNamespace, type ObjectRef } from './scenario.ts';

export const manyUsersCount = 200;

export interface CreatedUsers {
  readonly namespace: string;
  /** From the first request until all are ready. */
  readonly ms: number;
  readonly users: readonly ObjectRef[];
}

/** With certificates, in a new namespace. The cluster must delegate keys to it. */
export async function createManyUsers(run: ScenarioRun, suffix: string): Promise<CreatedUsers> {
  const namespace = await tenantNamespace(run, suffix);
  const users = Array.from({ length: manyUsersCount }, (_, n) => ({ namespace, name: `app-${String(n)}` }));
  const startedAt = performance.now();
  for (const at of users) await applyUser(run, at, { login: 'Certificate' });
  const ready = new Set<string>();
  await untilWatched(
    `${String(manyUsersCount)} EtcdUsers to be ready`,
    (signal) => run.api.watch(etcdUsers, { namespace }, signal),
    ({ object }) => {
      if (readyOf(object)?.status === 'True') ready.add(object.metadata.name);
      return ready.size === manyUsersCount ? { is: true } : { seen: `${String(ready.size)} are ready` };
    },
  );
  return { namespace, ms: performance.now() - startedAt, users };
}
