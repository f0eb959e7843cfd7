// A CA rotation announces its deadlines, and the user can hold each step that needs applications to have reloaded.
import { beforeEach, expect, test } from '@jest/globals';
import { parseRotationNotice } from '../../../../src/crd/helpers/rotation-notice.ts';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { annotations } from '../../../../src/crd/labels.ts';
import { configMapKind, secretKind } from '../../../../src/kube/objects.ts';
import { certificateFacts, parseCertificateBundle } from '../../../../src/pki/certificate.ts';
import { issueAuthority, issueLeaf } from '../../../../src/pki/issue.ts';
import { encodeSecretData, secretFieldText } from '../../../../src/pki/secret-data.ts';
import { UserControllerHarness } from '../../../support/loop/bindings.ts';
import { editSpec } from '../../../support/loop/lifecycle.ts';
import { at } from '../../../support/loop/loop.ts';
import { createOperation } from '../../../support/loop/operations.ts';
import { lintMessages } from '../../../support/wording.ts';

const minute = 60_000;
const day = 1_440 * minute;
let b: UserControllerHarness;

beforeEach(async () => {
  b = new UserControllerHarness();
  await b.ready();
  await editSpec(b.env, { tls: { peer: { mode: 'Require' } } });
  await after(0);
  b.env.now += day;
});

async function after(ms: number): Promise<void> {
  b.env.now += ms;
  await b.issueCertificates();
  await b.settle();
}

const trust = () => b.env.others.get(configMapKind, { ...at, name: 'shop-trust' });
const trusted = async (side: string) => parseCertificateBundle((await trust()).data?.[`${side}-ca.crt`] ?? '');
const trustedCounts = async () => [(await trusted('client')).length, (await trusted('peer')).length];

async function notice() {
  const found = parseRotationNotice((await trust()).metadata?.annotations ?? {});
  expect(lintMessages(found)).toEqual([]);
  return found;
}

const announcedTime = async () => Date.parse(/\d{4}-\S+Z/.exec((await notice())?.message ?? '')?.[0] ?? '');

async function shown() {
  const { data } = await b.env.others.get(secretKind, { ...at, name: 'shop-server-tls' });
  return certificateFacts(secretFieldText(data, 'tls.crt'));
}

const hold = (isHeld: boolean) =>
  b.env.others.patch(etcdClusters, at, {
    metadata: { annotations: { [annotations.holdCARotation]: String(isHeld) } },
  });

const rotate = () => createOperation(b.env, 'now', { type: 'RotateCertificates' });

async function loseKey(): Promise<void> {
  b.env.others.remove(secretKind, { ...at, name: 'shop-client-ca' });
  await after(0);
  await after(11 * minute);
}

async function useOtherIssuer(): Promise<void> {
  const lifetime = { startsAt: b.env.now - minute, endsAt: b.env.now + 365 * day };
  const authority = await issueAuthority('company', lifetime);
  const names = ['shop-client.prod.svc', '*.shop-peers.prod.svc', 'shop-client.prod.svc.cluster.local'];
  const leaf = await issueLeaf(authority, { commonName: 'etcd', names, ...lifetime });
  const data = encodeSecretData({ 'tls.crt': leaf.certificate, 'tls.key': leaf.key, 'ca.crt': authority.certificate });
  await b.env.others.create(secretKind, { metadata: { ...at, name: 'own' }, data });
  await editSpec(b.env, { tls: { client: { issuer: { type: 'Secret', secretName: 'own' } } } });
}

test.each<[string, boolean, () => Promise<unknown>]>([
  ['RotateCertificates', false, rotate],
  ['RotateCertificates', true, rotate],
  ['a lost key', false, loseKey],
  ['a lost key and RotateCertificates', true, () => rotate().then(loseKey)],
  ['another issuer', false, useOtherIssuer],
  ['another issuer', true, useOtherIssuer],
])(
  'after %s (held: %s), members change their CA at the announced time, before anything expires',
  async (_, isHeld, begin) => {
    const [old] = await trusted('client');
    await hold(isHeld);
    expect(await notice()).toBeUndefined();
    await begin();
    await after(0);
    expect(await notice()).toMatchObject({
      reason: isHeld ? 'CARotationHeld' : 'CAReloadDue',
      action: expect.stringMatching(/ca\.crt.*EtcdUser \S+ and Secret shop-client-tls/),
    });
    const deadline = await announcedTime();
    await after(deadline - b.env.now - minute);
    const last = await shown();
    expect(last?.issuer).toBe(old?.subject);
    await after(11 * minute);
    expect((await shown())?.issuer).not.toBe(old?.subject);
    expect(Math.min(...[last, old].map((each) => each?.endsAt ?? 0))).toBeGreaterThan(b.env.now);
  },
);

test('the rotation of an old CA is announced too', async () => {
  await after(8.1 * 365 * day);
  expect((await notice())?.reason).toBe('CAReloadDue');
  expect(await announcedTime()).toBeGreaterThan(b.env.now + day);
});

test('members accept old client certificates until the hold ends', async () => {
  await rotate();
  await after(0);
  await after(11 * minute);
  expect((await notice())?.reason).toBe('CertificateReloadDue');
  await hold(true);
  await after(day);
  expect([(await notice())?.reason, await trustedCounts()]).toEqual(['CARotationHeld', [2, 2]]);
  await hold(false);
  await after(0);
  expect([await notice(), await trustedCounts()]).toEqual([undefined, [1, 1]]);
});

test('members forget both CAs in one restart, also if the Secret of an EtcdUser follows late', async () => {
  await rotate();
  await after(0);
  b.env.now += 11 * minute;
  await b.issueCertificates();
  await after(5 * minute);
  await after(6 * minute);
  expect(await trustedCounts()).toEqual([2, 2]);
  await after(5 * minute);
  expect(await trustedCounts()).toEqual([1, 1]);
});
