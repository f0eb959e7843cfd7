// A local Kubernetes that a scenario can destroy, with an S3 store whose bucket is on the host and outlasts it.
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { addressesIn } from '../../../tools/cluster/addresses.ts';
import { startLocalEnv } from '../../../tools/test-env.ts';
import { s3Keys } from '../environments/s3.ts';
import { storeProgram } from '../environments/store.ts';
import { saveDiagnostics } from './diagnostics.ts';
import { createNamespace } from './namespace.ts';
import type { ScenarioRun } from './scenario.ts';

/** Host and port of the S3 server that runs outside the disposable Kubernetes cluster. */
const outsideS3Address = `${addressesIn.IPv4.bridge}:7070`;

/** The backup destination for an S3 bucket on the host, which outlasts the disposable Kubernetes cluster. */
export const outsideDestination = {
  type: 'S3',
  prefix: 'git',
  s3: { bucket: 'backups', endpoint: `http://${outsideS3Address}`, pathStyle: true, credentialsSecret: 'keys' },
} as const;

/**
 * Creates a temporary folder on the host for an S3 bucket that outlasts a Kubernetes cluster. Resolves to the folder of
 * the store.
 */
export async function createOutsideStore(run: ScenarioRun): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'outside-store-'));
  run.atEnd(() => rm(folder, { recursive: true }));
  await mkdir(join(folder, outsideDestination.s3.bucket));
  return folder;
}

/**
 * Runs `work` in a new Kubernetes with the operator, and then destroys its processes, network and volumes. Each network
 * gets its own S3 server on `store`.
 */
export async function inNewKubernetes<T>(
  scenarioRun: ScenarioRun,
  store: string,
  work: (run: ScenarioRun) => Promise<T>,
): Promise<T> {
  await using env = await startLocalEnv({
    name: `disposable-${process.pid}`,
    report: () => undefined,
    etcd: ['etcd-3.6'],
  });
  const keys = ['--access', s3Keys.accessKeyID, '--secret', s3Keys.secretAccessKey];
  env.local?.run([await storeProgram('versitygw'), ...keys, '--port', outsideS3Address, '--quiet', 'posix', store], {
    stdio: 'ignore',
  });
  await createNamespace(env.api, scenarioRun.namespace);
  const run = { ...scenarioRun, ...env };
  try {
    return await work(run);
  } catch (error) {
    scenarioRun.logProgress(
      `diagnostics of the disposable Kubernetes: ${await saveDiagnostics(run, 'disposable', error)}`,
    );
    throw error;
  }
}
