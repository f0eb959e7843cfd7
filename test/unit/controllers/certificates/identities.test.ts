// The certificate with which the operator connects to members.
import { expect, test } from '@jest/globals';
import { createIdentityCache } from '../../../../src/controllers/certificates/identities.ts';
import { secretKind } from '../../../../src/kube/objects.ts';
import { encodeSecretData } from '../../../../src/pki/secret-data.ts';
import { at, TestEnv } from '../../../support/loop/loop.ts';

const name = 'shop-operator-tls';

test('the last certificate stays in use for an hour after its Secret was deleted', async () => {
  const ground = new TestEnv();
  const find = createIdentityCache(ground.kube, () => ground.now);
  await ground.others.create(secretKind, { metadata: { ...at, name }, data: encodeSecretData({ 'tls.crt': 'mine' }) });
  const identity = await find(`${at.namespace}/${name}`);
  expect(identity.certificate).toBe('mine');
  ground.others.remove(secretKind, { ...at, name });
  ground.now += 59 * 60_000;
  expect(await find(`${at.namespace}/${name}`)).toEqual(identity);
  ground.now += 2 * 60_000;
  await expect(find(`${at.namespace}/${name}`)).rejects.toMatchObject({ code: 'NoCertificate' });
});
