// Daily work with the kubectl plugin alone: maintenance, a login in files, and a CA rotation that the user holds.
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { etcdUsers } from '../../../src/crd/kinds.ts';
import { annotations } from '../../../src/crd/labels.ts';
import { splitPEMCertificates } from '../../../src/pki/certificate.ts';
import { secretPropagationMs } from '../../../src/values/platform-times.ts';
import { applyCluster, getCluster, untilCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectStays, until } from '../../support/e2e/wait.ts';
import { fromSources, pluginIn, says } from './status-and-report.ts';

type Plugin = ReturnType<typeof pluginIn>;

/**
 * The hold must outlast the ten minutes that applications get anyway, so this mostly waits. `ca-replaced` has the end
 * of a rotation.
 */
export const pluginOperations: Scenario = {
  name: 'plugin-operations',
  level: 'full',
  group: 'namespace',
  idle: true,
  run: async (run) => {
    const folder = await mkdtemp(join(tmpdir(), 'etcdc-'));
    run.atEnd(() => rm(folder, { recursive: true }));
    await fromSources(folder);
    const etcdc = pluginIn(run, folder);
    const kubectl = (...args: readonly string[]) => run.kubectl([`--namespace=${run.namespace}`, ...args]);
    const annotate = (change: string) =>
      kubectl('annotate', 'etcdclusters.etcdoperator.dev/etcd', `${annotations.holdCARotation}${change}`);
    const renew = () => etcdc('credentials', 'app', 'vm');
    const untilRenewed = (file: string) =>
      until(`a new ${file}`, async () => ((await renew()).includes(file) ? { is: true } : { seen: 'the old one' }));

    await createClusterWithUser(run);
    await kubectl('wait', 'etcdusers.etcdoperator.dev/app', '--for=condition=Ready', '--timeout=5m');
    says(await renew(), 'ca.crt', 'tls.crt', 'tls.key');
    await etcdc('replace-login', 'app', '--wait');
    says(await renew(), 'tls.key');

    await etcdc('rotate-ca', 'etcd', '--yes');
    await untilAnnounced(run, 'CAReloadDue');
    says(await etcdc('status', 'etcd'), 'ca.crt', `${run.namespace}/app`, annotations.holdCARotation);
    await annotate('=true');
    await untilAnnounced(run, 'CARotationHeld');
    await untilRenewed('ca.crt');
    const overdueAt = Date.now() + secretPropagationMs + 30_000;
    const bundle = await readFile(join(folder, 'vm/ca.crt'), 'utf8');
    assertInvariant(splitPEMCertificates(bundle).length === 2, 'ca.crt does not have the old and the new CA');

    await maintain(run, etcdc);
    says(await kubectl('get', 'events', '--field-selector=reason=CAReloadDue'), 'ca.crt');
    says(await kubectl('get', 'etcdoperations.etcdoperator.dev', '--output=wide'), annotations.holdCARotation);
    await expectStays('the hold', Math.max(30, (overdueAt - Date.now()) / 1000), async () => {
      const seen = JSON.stringify((await getCluster(run, 'etcd')).status?.plan?.also ?? []);
      return seen.includes('CARotationHeld') ? { is: true } : { seen };
    });
    assertInvariant((await renew()) === '', 'the files have changed during the hold');
    await annotate('-');
    await untilAnnounced(run, 'CertificateReloadDue');
    await untilRenewed('tls.crt');
  },
};

async function createClusterWithUser(run: ScenarioRun): Promise<void> {
  const tls = { client: { mode: 'Require' }, peer: { mode: 'Require' } } as const;
  await applyCluster(run, 'etcd', { size: 3, tls, auth: { enabled: true, roles: [], users: [] } });
  const spec = { cluster: { name: 'etcd' }, permissions: [{ access: 'ReadWrite', prefix: '/app/' }] };
  const user: object = { metadata: { namespace: run.namespace, name: 'app' }, spec };
  await run.api.apply(etcdUsers, user);
  await waitUntilSettled(run, 'etcd');
}

const untilAnnounced = (run: ScenarioRun, reason: string) =>
  untilCluster(run, 'etcd', `to announce ${reason}`, ({ status }) => {
    const reasons = (status?.plan?.also ?? []).map((each) => each.reason);
    return reasons.includes(reason) ? { is: true } : { seen: reasons.join() };
  });

async function maintain(run: ScenarioRun, etcdc: Plugin): Promise<void> {
  const leader = (await waitUntilSettled(run, 'etcd')).status?.leader ?? '';
  says(await etcdc('move-leader', 'etcd', '--wait'), 'is the leader.');
  says(await etcdc('defragment', 'etcd', '--compact', '--yes', '--wait'), '3 of 3 members defragmented.');
  says(await etcdc('replace-member', 'etcd', leader, '--yes', '--wait'), `${leader} has left, and a new member votes.`);
  says(await etcdc('check-integrity', 'etcd'), 'The data is the same');
  says(await etcdc('recover-quorum', 'etcd', '--yes', '--wait').catch(String), 'quorum is not lost');
  await etcdc('hibernate', 'etcd', '--wait');
  says(await etcdc('status', 'etcd'), 'HIBERNATED');
  await etcdc('wake', 'etcd', '--wait');
  says(await etcdc('status', 'etcd'), 'WORKS');
}
