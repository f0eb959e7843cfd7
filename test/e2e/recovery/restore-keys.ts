// Somebody deletes keys, and the plugin brings them back while clients write under the prefix and outside. With TLS,
// users and encryption.
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { podKind } from '../../../src/kube/objects.ts';
import { applyCluster, waitUntilSettled, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { secureSpec } from '../../support/e2e/histories.ts';
import { etcdOperations } from '../../support/e2e/kinds.ts';
import { killOperator } from '../../support/e2e/operator.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createBackupClaim } from '../../support/e2e/snapshots.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';
import { fromSources, pluginIn, says } from '../plugin/status-and-report.ts';

const destination = { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } } as const;
const decrypting = '--decryption-secret=identity';
const value = 'the-old-value';

/** Etcd takes its time for a password, above all on a busy machine. */
const asAdmin = ['--user=admin:the-password', '--dial-timeout=60s', '--command-timeout=60s'];

const admin = (run: ScenarioRun, ...args: readonly string[]): Promise<string> =>
  etcdctl(run, 'svc/etcd-client', ...asAdmin, ...args);

export const historyPrefix: Scenario = {
  name: 'history-prefix',
  level: 'full',
  group: 'operator',
  onlyLocal: true,
  run: async (run) => {
    const etcdc = await prepare(run);
    const [under, outside] = await Promise.all([
      startWriter(run, 'etcd', { rate: 10 }),
      startWriter(run, 'etcd', { rate: 10, name: 'outside' }),
    ]);
    // The folder of this writer, without its slash. The writer checks only its own keys.
    const prefix = (await under.acknowledged())[0]?.key.replace(/\/[^/]*$/, '') ?? '';
    await Promise.all(['a', 'b', 'c'].map((name) => admin(run, 'put', `${prefix}-shop/${name}`, value)));
    await admin(run, 'del', '--prefix', `${prefix}-shop/`);
    await admin(run, 'put', `${prefix}-shop/c`, 'theirs');

    const listed = await etcdc('history', `--key=${prefix}-shop/a`, decrypting);
    run.logProgress(listed);
    says(listed, 'delete', 'put', 'kubectl etcdc restore etcd');
    const at = /--at (\d+)\n$/.exec(listed)?.[1] ?? '';
    const restoring = etcdc('restore', `--prefix=${prefix}`, `--at=${at}`, decrypting, '--yes');
    const [screen] = await Promise.all([restoring, disturb(run, `${prefix}-shop/b`)]);
    run.logProgress(screen);
    says(screen, 'will come back: 2 keys', 'kept without --overwrite: 1 key', 'Added since', 'no trailing separator');
    const now = await admin(run, 'get', '--prefix', '--print-value-only', `${prefix}-shop/`);
    assertInvariant(now === `${value}\ntheirs\ntheirs`, `the keys have the values ${now}`);
    const objects = JSON.stringify(await run.api.list(etcdOperations, { namespace: run.namespace }));
    assertInvariant(!`${listed}${screen}${objects}`.includes(value), 'a screen or a status has a value');
    says(screen, `${prefix}-shop/c`);
    assertInvariant(!objects.includes('-shop/c'), 'a status has the name of a key that no spec has');
    await Promise.all([under.verify(1), outside.verify(1)]);
    await restoreLargeValues(run, etcdc);
  },
};

/** Only a Pod has the memory limit and the read-only root that such values must work with. */
async function restoreLargeValues(run: ScenarioRun, etcdc: ReturnType<typeof pluginIn>): Promise<void> {
  const exec = ['exec', '--stdin', `--namespace=${run.namespace}`, 'svc/etcd-client', '--', 'etcdctl', ...asAdmin];
  for (let n = 0; n < 8; n += 1) {
    const input = randomBytes(7_500_000).toString('base64');
    await run.local?.kubectl([...exec, '--max-request-bytes=11000000', 'put', `/large/${n}`], { input });
  }
  const { header } = JSON.parse(await admin(run, 'del', '--prefix', '/large/', '--write-out=json'));
  await etcdc('restore', '--prefix=/large/', `--at=${header.revision - 1}`, decrypting, '--yes');
  const { count } = JSON.parse(await admin(run, 'get', '--prefix', '/large/', '--keys-only', '--write-out=json'));
  assertInvariant(count === 8, `${count} large values are back`);
}

async function prepare(run: ScenarioRun): Promise<ReturnType<typeof pluginIn>> {
  const folder = await mkdtemp(join(tmpdir(), 'etcdc-'));
  run.atEnd(() => rm(folder, { recursive: true }));
  const identity = await generateX25519Identity();
  await createSecret(run, 'identity', { 'key.txt': identity });
  await Promise.all([
    fromSources(folder),
    createBackupClaim(run),
    createSecret(run, 'login', { password: 'the-password' }),
  ]);
  const encryption = { recipients: [await identityToRecipient(identity)] };
  await applyCluster(run, 'etcd', {
    ...secureSpec,
    storage: { size: '2Gi' },
    etcd: { maxRequestSize: '10Mi' },
    backup: { destination, encryption, history: { interval: '1s' } },
  });
  await waitUntilSettled(run, 'etcd');
  await untilCluster(run, 'etcd', 'to have a history', ({ status }) =>
    status?.backup?.from === undefined ? { seen: 'no status.backup.from' } : { is: true },
  );
  return pluginIn(run, folder);
}

/**
 * When the agent that writes has its Pod: that Pod and the operator end, and a client writes one of the missing keys.
 */
async function disturb(run: ScenarioRun, key: string): Promise<void> {
  const { api, namespace } = run;
  const name = await until('the agent that writes', async () => {
    const names = (await api.list(podKind, { namespace })).map(({ metadata }) => metadata.name);
    const found = names.find((each) => each.startsWith('restore-keys-'));
    return found === undefined ? { seen: names.join() } : { is: found };
  });
  await Promise.all([
    killOperator(run),
    run.kubectl(['delete', 'pod', name, `--namespace=${namespace}`, '--grace-period=1', '--ignore-not-found']),
    admin(run, 'put', key, 'theirs'),
  ]);
}
