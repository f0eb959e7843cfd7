// `status.certificates` of an EtcdUser: until when the files work that an application has read.
import { beforeEach, expect, test } from '@jest/globals';
import { etcdUsers } from '../../../../src/crd/kinds.ts';
import { configMapKind } from '../../../../src/kube/objects.ts';
import { isSignedByCA, splitPEMCertificates } from '../../../../src/pki/certificate.ts';
import { parseTimeMs, rfc3339 } from '../../../../src/values/time.ts';
import { tenant, UserControllerHarness } from '../../../support/loop/bindings.ts';
import { editSpec } from '../../../support/loop/lifecycle.ts';
import { at } from '../../../support/loop/loop.ts';
import { createOperation } from '../../../support/loop/operations.ts';

const day = 24 * 3_600_000;
let b: UserControllerHarness;
let start: number;

beforeEach(async () => {
  b = new UserControllerHarness();
  start = b.env.now;
  await b.cluster();
  await editSpec(b.env, { tls: { duration: null, renewBefore: null } });
  await b.create();
  await b.grant();
  await b.settle();
});

/** The days of issue and end, from the start of the test. */
const listed = async () =>
  (await b.status()).certificates?.map(({ issueTime, expiryTime }) =>
    [issueTime, expiryTime].map((time) => Math.round((parseTimeMs(time) - start) / day)).join('-'),
  );

async function after(ms: number): Promise<void> {
  b.env.now += ms;
  await b.issueCertificates();
  await b.settle();
}

const renewals = () => b.events.filter(({ reason }) => reason === 'CertificateIssued').map(({ message }) => message);

test('a renewed certificate is listed until it ends, and the Event names that end', async () => {
  await after(364 * day);
  expect([await listed(), renewals()]).toEqual([['0-730'], []]);
  await after(2 * day);
  expect(await listed()).toEqual(['0-730', '366-1096']);
  await after(364 * day);
  expect([await listed(), renewals()]).toEqual([['366-1096'], [expect.stringContaining(rfc3339(start + 730 * day))]]);
});

test('the certificate of 0.5.0 is listed before it is replaced, and the EtcdUser stays Ready', async () => {
  await editSpec(b.env, { tls: { duration: '2160h' } });
  await after(700 * day);
  const unlisted = { metadata: {}, status: { certificates: null } };
  await b.env.others.patch(etcdUsers, tenant, unlisted, 'status');
  await editSpec(b.env, { tls: { duration: null } });
  b.events.length = 0;
  await after(10 * day);
  expect(await listed()).toEqual(['700-790', '710-1440']);
  expect(b.events.map(({ message }) => message)).toEqual([expect.stringContaining(rfc3339(start + 790 * day))]);
});

test('a certificate leaves the list when members no longer trust its CA', async () => {
  await after(day);
  await createOperation(b.env, 'now', { type: 'RotateCertificates' });
  const seen = new Set<string | undefined>();
  for (let step = 0; step < 8; step += 1) {
    await after(660_000);
    seen.add((await listed())?.join());
  }
  expect([...seen]).toEqual(['0-730', '0-730,1-731', '1-731']);
});

test('through the planned rotation of a CA, each listed certificate works until its end', async () => {
  await after(7 * 365 * day);
  const files = new Map<string, string>();
  for (let step = 0; step < 40; step += 1) {
    await after(28 * day);
    const { certificates = [], certificateExpiryTime = '' } = await b.status();
    files.set((await b.secretValues())?.['tls.crt'] ?? '', certificateExpiryTime);
    const { data } = await b.env.others.get(configMapKind, { ...at, name: 'shop-trust' });
    const trusted = splitPEMCertificates(data?.['client-ca.crt'] ?? '');
    const valid = [...files].filter(([, end]) => parseTimeMs(end) > b.env.now);
    const refused = valid.filter(([certificate]) => !trusted.some((ca) => isSignedByCA(certificate, ca)));
    expect([step, refused, certificates.map(({ expiryTime }) => expiryTime)]).toEqual([
      step,
      [],
      valid.map(([, end]) => end),
    ]);
  }
  expect((await b.status()).secret?.caChangeTime).toBeDefined();
}, 60_000);
