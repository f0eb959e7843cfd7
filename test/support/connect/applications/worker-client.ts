// A scenario's handle on the applications in worker.ts. It also hands them their Secrets, as a kubelet does.
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { assertInvariant } from '../../e2e/failures.ts';
import type { ScenarioRun } from '../../e2e/scenario.ts';
import { secretAt } from '../../tenants/scenario.ts';
import { secretOf } from '../page.ts';
import { mountFiles, type Files } from '../site.ts';
import { realApplications, type ApplicationSet, type TLSFile } from './catalog.ts';
import type { ApplicationOutcome } from './monitor.ts';

/** An IPC request to the process that runs the test applications: report their outcomes, or restart some of them. */
export type WorkerRequest = { readonly kind: 'Assess' } | { readonly kind: 'Restart'; readonly file: TLSFile };

/** A scenario's handle on the real etcd client applications that run in a worker process. */
export interface RunningApplications extends AsyncDisposable {
  /** How each has fared since the last call. */
  assess(): Promise<readonly ApplicationOutcome[]>;
  /** Restarts those that read this file only when they start. */
  restartFor(file: TLSFile): Promise<unknown>;
}

/** The names of the Secrets with the etcd credentials of the test applications. */
export const applicationSecrets = [...new Set(realApplications.map(({ user }) => secretOf(user)))];

/** The path of the worker script that runs the test applications. */
const workerScriptPath = fileURLToPath(new URL('worker.ts', import.meta.url));
/** The interval at which the test applications' Secrets are copied to their mounted files. */
const secretSyncMs = 15_000;

/** Reads the Secrets of all test applications from Kubernetes, each as JSON under its name. */
async function readSecrets(run: ScenarioRun): Promise<Files> {
  const { namespace } = run;
  const read = async (name: string) => [name, JSON.stringify(await secretAt(run, { namespace, name }))];
  return Object.fromEntries(await Promise.all(applicationSecrets.map(read)));
}

/**
 * Starts the worker process that runs a set of test applications in the local cluster, and keeps their Secret files up
 * to date.
 */
export async function startApplications(run: ScenarioRun, set: ApplicationSet): Promise<RunningApplications> {
  const { local, namespace } = run;
  assertInvariant(local !== undefined, 'the applications run inside of a local cluster');
  const secrets = await mountFiles(() => readSecrets(run));
  const { child, exited } = local.run([process.execPath, workerScriptPath, namespace, secrets.folder, set], {
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  const syncing = (async () => {
    // After an error, the files stay until the next attempt.
    for (; child.connected; await delay(secretSyncMs)) await secrets.follow().catch(() => undefined);
  })();
  const ask = async (request: WorkerRequest): Promise<readonly ApplicationOutcome[]> => {
    await secrets.follow();
    child.send(request);
    const answer = await Promise.race([once(child, 'message'), exited]);
    assertInvariant(typeof answer !== 'number', 'the process that runs the applications has ended');
    return answer[0];
  };
  return {
    assess: () => ask({ kind: 'Assess' }),
    restartFor: (file) => ask({ kind: 'Restart', file }),
    async [Symbol.asyncDispose]() {
      if (child.connected) child.disconnect();
      await Promise.all([exited, syncing]);
      await secrets[Symbol.asyncDispose]();
    },
  };
}
