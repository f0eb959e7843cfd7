// The lifetimes of certificates, and what is remembered of those that applications can still hold.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { certificateLifetimesOf, certManagerLifetimesOf } from '../../../../src/crd/helpers/certificate-lifetimes.ts';
import {
  parseClientCertificates,
  serializeClientCertificates,
} from '../../../../src/crd/helpers/issued-certificates.ts';
import { annotations } from '../../../../src/crd/labels.ts';
import { configMapKind, secretKind } from '../../../../src/kube/objects.ts';
import { parseCertificateBundle } from '../../../../src/pki/certificate.ts';
import { rfc3339 } from '../../../../src/values/time.ts';
import { tlsSpec } from '../../../support/loop/certificates.ts';
import { editSpec } from '../../../support/loop/lifecycle.ts';
import { at } from '../../../support/loop/loop.ts';
import { SecuredCluster } from '../../../support/loop/secured-cluster.ts';

const day = 86_400_000;

test.each([
  [{}, [730, 365], ['2160h', '720h']],
  [{ duration: '2160h', renewBefore: '720h' }, [90, 30], ['2160h', '720h']],
  [{ duration: '240h' }, [10, 5], ['240h', '120h']],
  [{ duration: '8760h' }, [365, 182.5], ['8760h', '720h']],
  [{ renewBefore: '4800h' }, [730, 200], ['2160h', '1080h']],
  [{ renewBefore: '9600h' }, [730, 365], ['2160h', '1080h']],
])('%j gives these days, and this to cert-manager', (tls, days, ofCertManager) => {
  expect(Object.values(certificateLifetimesOf(tls)).map((ms) => ms / day)).toEqual(days);
  expect(Object.values(certManagerLifetimesOf(tls))).toEqual(ofCertManager);
});

/** A cluster with certificates of 90 days, whose spec has lost its lifetimes a day later. */
async function renewed() {
  const cluster = new SecuredCluster();
  await cluster.create(tlsSpec('Require', 'Require'));
  const pods = await cluster.pods();
  const end = (await cluster.env.cluster()).status?.clientCertificates?.[0]?.expiryTime;
  await editSpec(cluster.env, { tls: { duration: null, renewBefore: null } });
  await cluster.settle(day);
  const ends = async () => (await cluster.env.cluster()).status?.clientCertificates?.map((each) => each.expiryTime);
  return { cluster, pods, end, ends };
}

test('a short certificate is renewed at once without a restart, and its end is shown until it has passed', async () => {
  const { cluster, pods, end, ends } = await renewed();
  const [current] = parseCertificateBundle(await cluster.fileOf('shop-client-tls', 'tls.crt'));
  expect(Math.round(((current?.endsAt ?? 0) - cluster.env.now) / day)).toBe(730);
  expect((await cluster.pods()).map(({ metadata }) => metadata?.uid)).toEqual(
    pods.map(({ metadata }) => metadata?.uid),
  );
  expect(cluster.certificates.events.findLast(({ message }) => message.includes('client-tls'))?.message).toContain(end);
  await cluster.settle(88 * day);
  expect(await ends()).toEqual([end, rfc3339(current?.endsAt ?? 0)]);
  await cluster.settle(2 * day);
  expect(await ends()).toEqual([rfc3339(current?.endsAt ?? 0)]);
});

test.each(['its note', 'the trust ConfigMap', 'the client Secret'])(
  'that end survives the loss of %s',
  async (lost) => {
    const { cluster, end, ends } = await renewed();
    const { others } = cluster.env;
    const erased = { metadata: { annotations: { [annotations.clientCertificates]: '' } } };
    if (lost === 'its note') await others.patch(secretKind, { ...at, name: 'shop-client-ca' }, erased);
    else if (lost === 'the client Secret') others.remove(secretKind, { ...at, name: 'shop-client-tls' });
    else others.remove(configMapKind, { ...at, name: 'shop-trust' });
    await cluster.settle(day);
    expect((await ends())?.[0]).toBe(end);
  },
);

test('a deleted CA stays trusted for 90 days, and the status says who must restart before', async () => {
  const { cluster, ends } = await renewed();
  const trusted = async () => parseCertificateBundle((await cluster.notesOfPods(annotations.clientAuthorities)).join());
  cluster.env.others.remove(secretKind, { ...at, name: 'shop-client-ca' });
  for (const ms of [0, 700_000, 700_000]) await cluster.settle(ms);
  const { readBefore = '', deadline = '' } = (await cluster.env.cluster()).status?.caReload ?? {};
  expect(
    [readBefore, deadline].map((time) => Math.abs(Math.round((Date.parse(time) - cluster.env.now) / day))),
  ).toEqual([0, 90]);
  await cluster.settle(89 * day);
  expect(await trusted()).toHaveLength(2);
  for (const ms of [day, 700_000, 700_000]) await cluster.settle(ms);
  expect(await trusted()).toHaveLength(1);
  expect(await ends()).toHaveLength(1);
});

test('a damaged note gives only entries that the status accepts, and those are read again unchanged', () => {
  const word = fc.oneof(
    fc.string(),
    fc.constant('shop-client-tls'),
    fc.date({ noInvalidDate: true }).map((date) => date.toISOString()),
  );
  const note = fc
    .array(fc.array(word, { maxLength: 5 }).map((words) => words.join(' ')))
    .map((lines) => lines.join('\n'));
  return fc.assert(
    fc.asyncProperty(note, async (text) => {
      const found = parseClientCertificates(text);
      for (const { issueTime, expiryTime } of found)
        expect(`${issueTime}${expiryTime}`).toMatch(/^(\d{4}-\S{14}Z){2}$/);
      expect(parseClientCertificates(serializeClientCertificates(found))).toEqual(found);
    }),
    { seed: 1, numRuns: 500 },
  );
});
