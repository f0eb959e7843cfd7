// A scenario's handle on the applications in worker.ts. It also hands them their Secrets, as a kubelet does.
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { assertInvariant } from '../../e2e/failures.ts';
import type { ScenarioRun } from '../../e2e/scenario.ts';
import { secretAt } from '../../tenants/scenario.ts';
import { secretOf } from '../page.ts';
import { mountFiles, type Files } from '../site.ts';
import { realApplications, type TLSFile } from './catalog.ts';
import type { Outcome } from './monitor.ts';

export type WorkerRequest = { readonly kind: 'Assess' } | { readonly kind: 'Restart'; readonly file: TLSFile };

export interface RunningApplications extends AsyncDisposable {
  /** How each has fared since the last call. */
  assess(): Promise<readonly Outcome[]>;
  /** Restarts those that read this file only when they start. */
  restartFor(file: TLSFile): Promise<unknown>;
}

export const applicationSecrets = [...new Set(realApplications.map(({ user }) => secretOf(user)))];

const program = fileURLToPath(new URL('worker.ts', import.meta.url));
const secretSyncMs = 15_000;

/** Each Secret as JSON, by its name. */
async function readSecrets(run: ScenarioRun): Promise<Files> {
  const { namespace } = run;
  const read = async (name: string) => [name, JSON.stringify(await secretAt(run, { namespace, name }))];
  return Object.fromEntries(await Promise.all(applicationSecrets.map(read)));
}

export async function startApplications(run: ScenarioRun): Promise<RunningApplications> {
  const { local, namespace } = run;
  assertInvariant(local !== undefined, 'the applications run inside of a local cluster');
  const secrets = await mountFiles(() => readSecrets(run));
  const { child, exited } = local.run([process.execPath, program, namespace, secrets.folder], {
    stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
  });
  const syncing = (async () => {
    // After an error, the files stay until the next attempt.
    for (; child.connected; await delay(secretSyncMs)) await secrets.follow().catch(() => undefined);
  })();
  const ask = async (request: WorkerRequest): Promise<readonly Outcome[]> => {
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
