// The whole Kubernetes is lost under writes, twice. What is left is a bucket, and the files of a Git repository.
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { agentContainer } from '../../../src/agent/protocol/task.ts';
import { apiVersion } from '../../../src/crd/kinds.ts';
import { createOutsideStore, inNewKubernetes, outsideDestination } from '../../support/e2e/disposable-kubernetes.ts';
import { getCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { containerSignaller, expectLossWithinRPO, secureSpec, waitUntilRecorded } from '../../support/e2e/histories.ts';
import { memberPods, namesOf } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { startWriter, type TimedWrite } from '../../support/e2e/writer.ts';
import { s3Keys } from '../../support/environments/s3.ts';
import { storeProgram } from '../../support/environments/store.ts';
import { expectMatch, tenantClientOf } from '../../support/tenants/scenario.ts';

export const disaster: Scenario = {
  name: 'disaster',
  level: 'full',
  group: 'nodes',
  prepare: () => storeProgram('versitygw'),
  async run(scenarioRun) {
    const store = await createOutsideStore(scenarioRun);
    const repository = join(store, 'repository.json');
    await writeFile(repository, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: await filesInGit() }));
    let lost: readonly TimedWrite[] = [];
    for (const life of [0, 1, 2]) {
      const writes = lost;
      const before = await objectsIn(store);
      lost = await inNewKubernetes(scenarioRun, store, async (run) => {
        await applyAndUse(run, repository, life);
        if (life > 0) await expectLossWithinRPO(run, writes);
        return life < 2 ? freezeUnderWrites(run) : [];
      });
      const after = new Set(await objectsIn(store));
      assertInvariant(
        before.every((name) => after.has(name)),
        'the new cluster has deleted backups of an earlier one',
      );
    }
  },
};

const objectsIn = async (store: string) =>
  (await readdir(store, { recursive: true })).filter((name) => /\.(json|age)$/.test(name));

const logins = ['Certificate', 'Password'];

async function filesInGit(): Promise<readonly object[]> {
  const key = await generateX25519Identity();
  const secrets = { keys: s3Keys, age: { key }, login: { password: 'the-password' } };
  const backup = {
    destination: outsideDestination,
    encryption: { recipients: [await identityToRecipient(key)] },
    history: { interval: '1s' },
  };
  const bootstrap = { fromBackup: { policy: 'IfPresent', decryptionSecret: 'age' } };
  const permissions = [{ access: 'ReadWrite', prefix: '/shop/' }];
  return [
    ...Object.entries(secrets).map(([name, stringData]) => ({
      apiVersion: 'v1',
      kind: 'Secret',
      metadata: { name },
      stringData,
    })),
    {
      apiVersion,
      kind: 'EtcdCluster',
      metadata: { name: 'etcd' },
      spec: { ...secureSpec, size: 3, backup, bootstrap },
    },
    ...logins.map((login) => ({
      apiVersion,
      kind: 'EtcdUser',
      metadata: { name: login.toLowerCase() },
      spec: { cluster: { name: 'etcd' }, login, permissions },
    })),
  ];
}

/** Each application finds the keys of its earlier lives, and adds one. */
async function applyAndUse(run: ScenarioRun, repository: string, life: number): Promise<void> {
  const { namespace } = run;
  const startedAt = Date.now();
  const seconds = () => Math.round((Date.now() - startedAt) / 1000);
  await run.kubectl(['apply', `--namespace=${namespace}`, `--filename=${repository}`]);
  for (const login of logins) {
    const { etcdctl } = await tenantClientOf(run, { namespace, name: login.toLowerCase() });
    expectMatch(await etcdctl(['put', `/shop/${login}/${life}`, 'x']), /^OK$/);
    expectMatch(await etcdctl(['get', '--prefix', `/shop/${login}/`, '-wjson']), new RegExp(`"count":${life + 1}\\b`));
  }
  const served = seconds();
  await waitUntilSettled(run, 'etcd');
  const { reached } = (await getCluster(run, 'etcd')).status?.bootstrap ?? {};
  const waited = reached === undefined ? 0 : Math.round((Date.parse(reached.readTime) - startedAt) / 1000);
  run.logProgress(
    `life ${life}: restore from ${waited} s on, applications work after ${served} s, three voters after ${seconds()} s`,
  );
}

/** No process stores a last write. Resolves to the acknowledged writes. */
async function freezeUnderWrites(run: ScenarioRun): Promise<readonly TimedWrite[]> {
  const writer = await startWriter(run, 'etcd');
  await waitUntilRecorded(run);
  const members = namesOf(await memberPods(run, 'etcd')).map((name) => containerSignaller(run, name, 'etcd'));
  const all = await Promise.all([containerSignaller(run, 'etcd-recorder', agentContainer), ...members]);
  await writer.waitForWrites(100);
  for (const send of all) send('SIGSTOP');
  return writer.stopUnverified();
}
