// What the operator makes of the Secrets that `tls.client` names.
import { expect, test } from '@jest/globals';
import { readUserProvidedTls } from '../../../../src/controllers/certificates/user-provided.ts';
import { issueAuthority, issueRevocationList } from '../../../../src/pki/issue.ts';
import { encodeSecretData } from '../../../../src/pki/secret-data.ts';
import { tlsSpec } from '../../../support/loop/certificates.ts';
import { intermediateCA, rootCA } from '../../../support/builders/company-pki.ts';
import { at, TestEnv } from '../../../support/loop/loop.ts';
import { revocationListPEM, revokedSerialsIn } from '../../../support/builders/revocation-lists.ts';
import { putSecret } from '../../../support/loop/users.ts';
import { exampleSpec } from '../cluster/desired/example.ts';

type Client = Parameters<typeof tlsSpec>[2];
const theirs = { name: 'theirs', key: 'file' };

async function given(client: Client, file = '') {
  const env = new TestEnv();
  await putSecret(env, theirs.name, encodeSecretData({ file }));
  const cluster = { metadata: { ...at }, spec: exampleSpec({ tls: tlsSpec('Require', 'Require', client) }) };
  const nothing = { shown: {}, published: '', own: '', pods: [], request: undefined };
  return readUserProvidedTls(env.others, { cluster, now: 0, domain: 'cluster.local', ...nothing });
}

test.each(['', 'other/theirs', 'Theirs', '..'])(
  'the name "%s" is not asked for, and leads to its field',
  async (name) => {
    const { problems, read } = await given({
      issuer: { type: 'Secret', secretName: name },
      trustedCAs: [{ ...theirs, name }],
      revocationListSecret: { ...theirs, name },
    });
    const fields = ['issuer.secretName', 'trustedCAs', 'revocationListSecret'];
    expect(problems).toEqual(fields.map((field) => expect.stringContaining(`tls.client.${field}`)));
    expect(read).toEqual({});
  },
);

test('no trusted CA is skipped for its label', async () => {
  const file = rootCA.pem + intermediateCA.pem.replaceAll('CERTIFICATE', 'TRUSTED CERTIFICATE');
  const { problems, trustedCAs } = await given({ trustedCAs: [theirs] }, file);
  expect(problems).toEqual([expect.stringMatching(/trustedCAs.*TRUSTED CERTIFICATE.*openssl x509/)]);
  expect(trustedCAs).toBeUndefined();
});

test('each revocation list of a file counts', async () => {
  const authority = await issueAuthority('CA', { startsAt: 0, endsAt: 1_000_000 });
  const lists = await Promise.all([[], ['11'], ['22']].map((serials) => issueRevocationList(authority, 0, serials)));
  const { revocationList = '' } = await given({ revocationListSecret: theirs }, lists.map(revocationListPEM).join(''));
  expect(revokedSerialsIn(Buffer.from(revocationList, 'base64'))).toEqual(['11', '22']);
});
