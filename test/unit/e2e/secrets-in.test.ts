// The search for secrets finds them in each form in which they could leave their Secret.
import { expect, test } from '@jest/globals';
import { issueAuthority } from '../../../src/pki/issue.ts';
import { encodeSecretData } from '../../../src/pki/secret-data.ts';
import { findLeakedSecrets } from '../../support/leaked-secrets.ts';

const { certificate, key } = await issueAuthority('CA', { startsAt: 0, endsAt: 1e12 });
const data = encodeSecretData({ 'tls.crt': certificate, 'tls.key': key, 'next.key': '', password: 'open-sesame\n' });
const found = [{ metadata: { name: 'login' }, data }];

test.each([
  ['a private key', key, 'login/tls.key'],
  ['a private key in JSON', JSON.stringify({ key }), 'login/tls.key'],
  ['a private key as a Secret has it', data['tls.key'] ?? '', 'login/tls.key'],
  ['a password', 'the password open-sesame is wrong', 'login/password'],
  ['a password as a Secret has it', JSON.stringify(data['password']), 'login/password'],
])('%s is found', (_, text, expected) => {
  expect(findLeakedSecrets(text, found)).toEqual([expected]);
});

test('certificates are public', () => {
  expect(findLeakedSecrets(`${certificate}${data['tls.crt'] ?? ''}`, found)).toEqual([]);
});
