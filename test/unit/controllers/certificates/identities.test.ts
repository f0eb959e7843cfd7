// The certificate with which the operator connects to members.
import { expect, test } from '@jest/globals';
import { createIdentityCache } from '../../../../src/controllers/certificates/identities.ts';
import { secretKind } from '../../../../src/kube/objects.ts';
import { encodeSecretData } from '../../../../src/pki/secret-data.ts';
import { at, TestEnv } from '../../../support/loop/loop.ts';

const name = 'shop-operator-tls';

test('the last certificate stays in use for an hour after its Secret was deleted', async () => {
  const env = new TestEnv();
  const find = createIdentityCache(env.kube, () => env.now);
  await env.others.create(secretKind, { metadata: { ...at, name }, data: encodeSecretData({ 'tls.crt': 'mine' }) });
  const identity = await find(`${at.namespace}/${name}`);
  expect(identity.certificate).toBe('mine');
  env.others.remove(secretKind, { ...at, name });
  env.now += 59 * 60_000;
  expect(await find(`${at.namespace}/${name}`)).toEqual(identity);
  env.now += 2 * 60_000;
  await expect(find(`${at.namespace}/${name}`)).rejects.toMatchObject({ code: 'NoCertificate' });
});
