// The certificate with which the operator connects to members.
import { expect, test } from '@jest/globals';
import { identitiesFrom } from '../../../../src/controllers/certificates/identities.ts';
import { secrets } from '../../../../src/kube/objects.ts';
import { encode } from '../../../../src/pki/secret-data.ts';
import { at, Ground } from '../../../support/loop/loop.ts';

const name = 'shop-operator-tls';

test('the last certificate stays in use for an hour after its Secret was deleted', async () => {
  const ground = new Ground();
  const find = identitiesFrom(ground.kube, () => ground.now);
  await ground.others.create(secrets, { metadata: { ...at, name }, data: encode({ 'tls.crt': 'mine' }) });
  const identity = await find(`${at.namespace}/${name}`);
  expect(identity.certificate).toBe('mine');
  ground.others.remove(secrets, { ...at, name });
  ground.now += 59 * 60_000;
  expect(await find(`${at.namespace}/${name}`)).toEqual(identity);
  ground.now += 2 * 60_000;
  await expect(find(`${at.namespace}/${name}`)).rejects.toMatchObject({ code: 'NoCertificate' });
});
