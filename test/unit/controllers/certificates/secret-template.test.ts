// `secretTemplate`: labels and annotations of the client Secret, or of the Secret of an EtcdUser.
import { beforeEach, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { annotations, labels } from '../../../../src/crd/labels.ts';
import { secretKind } from '../../../../src/kube/objects.ts';
import { admitsAll, refusing } from '../../../support/fakes/admission.ts';
import { tenantSecret, UserControllerHarness } from '../../../support/loop/bindings.ts';
import { tlsSpec } from '../../../support/loop/certificates.ts';
import { at } from '../../../support/loop/loop.ts';

const secretTemplate = { labels: { copy: 'yes', team: 'app' }, annotations: { 'example.com/copy': 'a,b' } };
const clientSecret = { ...at, name: 'shop-client-tls' };
let b: UserControllerHarness;

beforeEach(() => {
  b = new UserControllerHarness();
});

async function editTemplate(template: object | null): Promise<void> {
  await b.env.others.patch(etcdClusters, at, { spec: { tls: { client: { secretTemplate: template } } } });
  await b.issueCertificates();
}

test('the template of a cluster reaches only the Secret for applications', async () => {
  await b.cluster({ tls: tlsSpec('Require', 'Require', { secretTemplate }) });
  const { items } = await b.env.others.list(secretKind, {});
  expect(items.length).toBeGreaterThan(5);
  const marked = items.filter(({ metadata }) => JSON.stringify(metadata).includes('copy'));
  expect(marked).toMatchObject([{ metadata: { ...clientSecret, ...secretTemplate } }]);
});

test('a change keeps the certificate and the metadata of others, and an inherited label returns', async () => {
  const inheritedMetadata = { labels: { team: 'db' } };
  await b.cluster({ inheritedMetadata, tls: tlsSpec('Require', 'Require', { secretTemplate }) });
  const before = await b.env.others.patch(secretKind, clientSecret, { metadata: { labels: { mine: 'yes' } } });
  await editTemplate({ labels: { copy: 'no' } });
  expect((await b.env.others.get(secretKind, clientSecret)).metadata?.labels).toMatchObject({
    copy: 'no',
    team: 'app',
  });
  await editTemplate(null);
  const { metadata, data } = await b.env.others.get(secretKind, clientSecret);
  expect(metadata?.labels).toMatchObject({ team: 'db', mine: 'yes' });
  expect(JSON.stringify(metadata)).not.toMatch(/copy|template/);
  expect(data).toEqual(before.data);
});

test('a template that a policy refuses keeps no certificate back', async () => {
  b.env.policy = refusing(secretKind, ({ object }) => object.metadata.labels?.['copy'] !== undefined);
  await b.cluster({ tls: tlsSpec('Require', 'Require', { secretTemplate }) });
  const { metadata, data } = await b.env.others.get(secretKind, clientSecret);
  expect([metadata?.labels?.['copy'], data?.['tls.crt']]).toEqual([undefined, expect.any(String)]);
  b.env.policy = admitsAll;
  await b.issueCertificates();
  expect((await b.env.others.get(secretKind, clientSecret)).metadata).toMatchObject(secretTemplate);
});

test('the Secret of an EtcdUser follows its template, with the same credentials', async () => {
  await b.ready({ secretTemplate });
  const before = await b.env.others.get(secretKind, tenantSecret);
  expect(before.metadata).toMatchObject(secretTemplate);
  await b.edit({ secretTemplate: null });
  await b.grant();
  expect(await b.settle()).toBe('Ready LoginWorks');
  const { metadata, data } = await b.env.others.get(secretKind, tenantSecret);
  expect(JSON.stringify(metadata)).not.toMatch(/copy|template/);
  expect(data).toEqual(before.data);
});

test('an edited list of names removes no label of the operator, and an overridden value causes no write', async () => {
  await b.ready({ secretTemplate });
  const edited = { annotations: { [annotations.secretTemplate]: `labels:${labels.user}` } };
  await b.env.others.patch(secretKind, tenantSecret, { metadata: edited });
  await b.settle();
  const { metadata } = await b.env.others.patch(secretKind, tenantSecret, { metadata: { labels: { team: 'other' } } });
  expect(metadata?.labels?.[labels.user]).toBe('app');
  const writes = b.writes.length;
  expect(await b.settle()).toBe('Ready LoginWorks');
  expect(b.writes).toHaveLength(writes);
});
