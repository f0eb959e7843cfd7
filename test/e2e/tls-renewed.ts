// A person renews the certificate of the members: well, with a byte order mark, and badly. The CA in ca.crt is no root.
import { secretKind } from '../../src/kube/objects.ts';
import { secretFieldText, encodeSecretData } from '../../src/pki/secret-data.ts';
import { der, extension, subjectAltNames, type BuiltCertificate } from '../support/builders/any-certificate.ts';
import { applyCluster, conditionOf, getCluster, waitUntilSettled } from '../support/e2e/etcdcluster.ts';
import { etcdctl } from '../support/e2e/etcdctl.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { memberPods, namesOf, uidsOf } from '../support/e2e/members.ts';
import { createSecret } from '../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { expectServedThroughout } from '../support/e2e/under-writer.ts';
import { until } from '../support/e2e/wait.ts';
import { startWriter } from '../support/e2e/writer.ts';
import { intermediateCA, serverCertificate } from '../support/builders/company-pki.ts';

export const tlsRenewed: Scenario = {
  name: 'tls-renewed',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    const service = `etcd-client.${trial.namespace}.svc`;
    const forAll = subjectAltNames(service, `*.etcd-peers.${trial.namespace}.svc`, 'localhost');
    const issue = (...more: readonly Buffer[]) => serverCertificate({ extensions: [forAll, ...more] });
    const first = issue();
    await createSecret(trial, 'theirs', { ...filesOf(first), 'ca.crt': intermediateCA.pem });
    const client = { mode: 'Require', issuer: { type: 'Secret', secretName: 'theirs' } } as const;
    await applyCluster(trial, 'etcd', { size: 3, tls: { client, peer: { mode: 'Require' } } });
    await waitUntilSettled(trial, 'etcd');
    const before = uidsOf(await memberPods(trial, 'etcd')).join();
    const writer = await startWriter(trial, 'etcd', { endpoint: `https://${service}:2379`, rate: 5 });

    await renew(trial, issue(), '');
    const marked = issue();
    await renew(trial, marked, '\uFEFF');

    // Only Go minds this extension, and no check of the operator knows it.
    await write(trial, 'theirs', filesOf(issue(extension('1.3.6.1.5.5.7.1.1', der(0x05)))));
    await says(trial, 'Stalled', 'WrongSecret');
    const { status } = await getCluster(trial, 'etcd');
    assertInvariant(
      status?.plan?.message?.includes('tried') === true,
      `the status says: ${status?.plan?.message ?? ''}`,
    );
    await allServe(trial, marked);
    const last = issue();
    await renew(trial, last, '');

    // As the operator 0.1.0 did it. The kubelets renew the files when the Pods change.
    await write(trial, 'etcd-server-tls', { 'tls.crt': `\uFEFF${last.pem}` });
    const names = namesOf(await memberPods(trial, 'etcd'));
    await trial.kubectl(['annotate', '--namespace', trial.namespace, 'pods', ...names, 'changed=now']);
    await until(
      'the status to leave Healthy',
      async () => {
        const { phase = '' } = { ...(await getCluster(trial, 'etcd')).status };
        return phase === 'Healthy' ? { seen: phase } : { is: true };
      },
      45,
    );
    await allServe(trial, last);
    await waitUntilSettled(trial, 'etcd');
    assertInvariant(uidsOf(await memberPods(trial, 'etcd')).join() === before, 'a member has restarted');
    await expectServedThroughout(writer, 3);
  },
};

const filesOf = ({ pem, key }: BuiltCertificate, start = '') => ({ 'tls.crt': start + pem, 'tls.key': start + key });

function write(trial: ScenarioRun, name: string, files: Record<string, string>): Promise<unknown> {
  const patch = JSON.stringify({ data: encodeSecretData(files) });
  return trial.kubectl(['patch', '--namespace', trial.namespace, 'secret', name, '--type=merge', '--patch', patch]);
}

async function renew(trial: ScenarioRun, next: BuiltCertificate, start: string): Promise<void> {
  await write(trial, 'theirs', filesOf(next, start));
  await allServe(trial, next);
  await waitUntilSettled(trial, 'etcd');
}

const says = (trial: ScenarioRun, type: string, reason: string) =>
  until(
    `${type} with ${reason}`,
    async () => {
      const found = conditionOf(await getCluster(trial, 'etcd'), type);
      return found?.status === 'True' && found.reason === reason ? { is: true } : { seen: JSON.stringify(found) };
    },
    120,
  );

/** Each call of etcdctl is a new connection. */
const allServe = (trial: ScenarioRun, { pem }: BuiltCertificate) =>
  until(
    'all members to serve with the certificate',
    async () => {
      const { data } = await trial.api.get(secretKind, { namespace: trial.namespace, name: 'etcd-server-tls' });
      if (secretFieldText(data, 'tls.crt') !== pem) return { seen: 'another one in the Secret' };
      for (const name of namesOf(await memberPods(trial, 'etcd'))) await etcdctl(trial, name, 'get', 'greeting');
      return { is: true };
    },
    120,
  );
