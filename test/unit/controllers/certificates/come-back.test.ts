// A RotateCertificates that a backup tool brings back without its status would restart all members twice.
import { expect, test } from '@jest/globals';
import { etcdClusters, etcdOperations } from '../../../../src/crd/kinds.ts';
import { secretKind } from '../../../../src/kube/objects.ts';
import { plainTool, velero } from '../../../support/builders/backup-tools.ts';
import { CertificateControllerHarness, tlsSpec } from '../../../support/loop/certificates.ts';
import { at, TestEnv } from '../../../support/loop/loop.ts';
import { restartSpec } from '../../../support/loop/operations.ts';
import { exampleSpec } from '../cluster/desired/example.ts';

test('only a new operation creates another CA', async () => {
  const env = new TestEnv();
  const certificates = new CertificateControllerHarness(env);
  await env.others.create(etcdClusters, {
    metadata: { ...at },
    spec: exampleSpec({ tls: tlsSpec('Require', 'Require') }),
  });
  async function authority() {
    for (let pass = 0; pass < 12; pass += 1) await certificates.pass();
    env.now += 1_000;
    return (await env.others.get(secretKind, { ...at, name: 'shop-client-ca' })).data;
  }
  const before = await authority();
  const saved = { metadata: { ...at, name: 'old' }, spec: restartSpec({ type: 'RotateCertificates' }) };
  await env.others.create(etcdOperations, velero(saved));
  expect(await authority()).toEqual(before);
  await env.others.create(etcdOperations, plainTool(saved, { name: 'new' }));
  expect(await authority()).not.toEqual(before);
});
