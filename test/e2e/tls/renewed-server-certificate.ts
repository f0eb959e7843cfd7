// A person renews the certificate of the members: well, with a byte order mark, and badly. The CA in ca.crt is no root.
import { secretKind } from '../../../src/kube/objects.ts';
import { secretFieldText, encodeSecretData } from '../../../src/pki/secret-data.ts';
import { der, extension, subjectAltNames, type BuiltCertificate } from '../../support/builders/any-certificate.ts';
import { applyCluster, conditionOf, getCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, namesOf, uidsOf } from '../../support/e2e/members.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';
import { intermediateCA, serverCertificate } from '../../support/builders/company-pki.ts';

export const tlsRenewed: Scenario = {
  name: 'tls-renewed',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['WrongSecret', 'TLSFailed'] },
  run: async (run) => {
    const service = `etcd-client.${run.namespace}.svc`;
    const forAll = subjectAltNames(service, `*.etcd-peers.${run.namespace}.svc`, 'localhost');
    const issue = (...more: readonly Buffer[]) => serverCertificate({ extensions: [forAll, ...more] });
    const first = issue();
    await createSecret(run, 'theirs', { ...filesOf(first), 'ca.crt': intermediateCA.pem });
    const client = { mode: 'Require', issuer: { type: 'Secret', secretName: 'theirs' } } as const;
    await applyCluster(run, 'etcd', { size: 3, tls: { client, peer: { mode: 'Require' } } });
    await waitUntilSettled(run, 'etcd');
    const before = uidsOf(await memberPods(run, 'etcd')).join();
    const writer = await startWriter(run, 'etcd', { endpoint: `https://${service}:2379`, rate: 5 });

    await renew(run, issue(), '');
    const marked = issue();
    await renew(run, marked, '\uFEFF');

    // Only Go minds this extension, and no check of the operator knows it.
    await write(run, 'theirs', filesOf(issue(extension('1.3.6.1.5.5.7.1.1', der(0x05)))));
    await says(run, 'Stalled', 'WrongSecret');
    const { status } = await getCluster(run, 'etcd');
    assertInvariant(
      status?.plan?.message?.includes('tried') === true,
      `the status says: ${status?.plan?.message ?? ''}`,
    );
    await allServe(run, marked);
    const last = issue();
    await renew(run, last, '');

    // A stored Secret can have the mark. The kubelets renew the files when the Pods change.
    await write(run, 'etcd-server-tls', { 'tls.crt': `\uFEFF${last.pem}` });
    const names = namesOf(await memberPods(run, 'etcd'));
    await run.kubectl(['annotate', '--namespace', run.namespace, 'pods', ...names, 'changed=now']);
    await until(
      'the status to leave Healthy',
      async () => {
        const { phase = '' } = { ...(await getCluster(run, 'etcd')).status };
        return phase === 'Healthy' ? { seen: phase } : { is: true };
      },
      45,
    );
    await allServe(run, last);
    await waitUntilSettled(run, 'etcd');
    assertInvariant(uidsOf(await memberPods(run, 'etcd')).join() === before, 'a member has restarted');
    await expectServedThroughout(writer, 3);
  },
};

const filesOf = ({ pem, key }: BuiltCertificate, start = '') => ({ 'tls.crt': start + pem, 'tls.key': start + key });

function write(run: ScenarioRun, name: string, files: Record<string, string>): Promise<unknown> {
  const patch = JSON.stringify({ data: encodeSecretData(files) });
  return run.kubectl(['patch', '--namespace', run.namespace, 'secret', name, '--type=merge', '--patch', patch]);
}

async function renew(run: ScenarioRun, next: BuiltCertificate, start: string): Promise<void> {
  await write(run, 'theirs', filesOf(next, start));
  await allServe(run, next);
  await waitUntilSettled(run, 'etcd');
}

const says = (run: ScenarioRun, type: string, reason: string) =>
  until(
    `${type} with ${reason}`,
    async () => {
      const found = conditionOf(await getCluster(run, 'etcd'), type);
      return found?.status === 'True' && found.reason === reason ? { is: true } : { seen: JSON.stringify(found) };
    },
    120,
  );

/** Each call of etcdctl is a new connection. */
const allServe = (run: ScenarioRun, { pem }: BuiltCertificate) =>
  until(
    'all members to serve with the certificate',
    async () => {
      const { data } = await run.api.get(secretKind, { namespace: run.namespace, name: 'etcd-server-tls' });
      if (secretFieldText(data, 'tls.crt') !== pem) return { seen: 'another one in the Secret' };
      for (const name of namesOf(await memberPods(run, 'etcd'))) await etcdctl(run, name, 'get', 'greeting');
      return { is: true };
    },
    120,
  );
