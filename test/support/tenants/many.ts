// Many EtcdUsers at once, for a scenario and for a benchmark.
import { etcdUsers } from '../../../src/crd/kinds.ts';
import type { ScenarioRun } from '../e2e/scenario.ts';
import { untilWatched } from '../e2e/wait.ts';
import { applyUser, readyOf, tenantNamespace, type ObjectRef } from './scenario.ts';

/** How many EtcdUsers the scale scenario and the benchmark create at once. */
export const manyUsersCount = 200;

/** The EtcdUsers that `createManyUsers` created, their namespace, and the time until all were ready. */
export interface CreatedUsers {
  readonly namespace: string;
  /** From the first request until all are ready. */
  readonly ms: number;
  readonly users: readonly ObjectRef[];
}

/**
 * Creates many EtcdUsers with certificates in a new namespace, and times how long until all are ready. The cluster must
 * delegate keys to that namespace.
 */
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
