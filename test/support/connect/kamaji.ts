// What Kamaji does with a DataStore for one tenant: a user, a role, a certificate, and the flags of a kube-apiserver.
import { createPrivateKey, KeyObject, webcrypto, X509Certificate } from 'node:crypto';
import { parse } from 'yaml';
import * as x509 from '../../../src/pki/x509.ts';
import { withFiles } from './containers.ts';
import type { Container } from './control-plane.ts';
import { applicationSampleOf } from './page.ts';
import { etcdctl, fileOf, type Files, type Site } from './site.ts';

interface SecretKeyReference {
  readonly secretReference: { readonly name: string; readonly keyPath: string };
}

type CertificateAndKey = Readonly<Record<'certificate' | 'privateKey', SecretKeyReference>>;

interface DataStore {
  readonly spec: {
    readonly endpoints: readonly [string];
    readonly tlsConfig: Readonly<Record<'certificateAuthority' | 'clientCertificate', CertificateAndKey>>;
  };
}

/** Kamaji names the user, the role and the prefix after the namespace and the name of the tenant. */
const tenant = 'default_tenant';

export async function kamajiContainer(site: Site): Promise<Container> {
  const { spec }: DataStore = parse(applicationSampleOf('Kamaji'));
  const { certificateAuthority: authority, clientCertificate: client } = spec.tlsConfig;
  const read = async ({ secretReference: { name, keyPath } }: SecretKeyReference) =>
    fileOf(await site.secret(name), keyPath);
  const asKamaji = async (...args: readonly string[]) =>
    etcdctl(
      await site.address(spec.endpoints[0]),
      {
        'ca.crt': await read(authority.certificate),
        'tls.crt': await read(client.certificate),
        'tls.key': await read(client.privateKey),
      },
      ...args,
    );
  await asKamaji('user', 'add', tenant, '--no-password');
  await asKamaji('role', 'add', tenant);
  await asKamaji('role', 'grant-permission', tenant, 'readwrite', `/${tenant}/`, '--prefix');
  await asKamaji('user', 'grant-role', tenant, tenant);
  let issued: Files = {};
  const files = async () => {
    await asKamaji('auth', 'status');
    await asKamaji('user', 'get', tenant);
    const authorities = await read(authority.certificate);
    // Only a change of this file makes Kamaji sign again.
    if (issued['ca.crt'] !== authorities) issued = await issueLikeKamaji(authorities, await read(authority.privateKey));
    return issued;
  };
  const servers = spec.endpoints.map((endpoint) => `https://${endpoint}`);
  return withFiles(files, servers, [`--etcd-prefix=/${tenant}`, '--etcd-compaction-interval=0']);
}

const rsa = { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256', modulusLength: 2048, publicExponent: Uint8Array.of(1, 0, 1) };
const ecdsa = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

async function issueLikeKamaji(authorities: string, key: string): Promise<Files> {
  const first = new X509Certificate(authorities);
  const signing = createPrivateKey(key);
  if (!first.checkPrivateKey(signing)) throw new Error('the key is not that of the first CA in the file');
  const keys = await webcrypto.subtle.generateKey(rsa, true, ['sign', 'verify']);
  const { clientAuth, serverAuth, codeSigning } = x509.ExtendedKeyUsage;
  const certificate = await x509.X509CertificateGenerator.create({
    subject: [{ O: ['system:masters'] }, { CN: [tenant] }],
    issuer: new x509.X509Certificate(first.toString()).subjectName,
    publicKey: keys.publicKey,
    signingKey: signing.toCryptoKey(ecdsa, false, ['sign']),
    signingAlgorithm: ecdsa,
    extensions: [
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([clientAuth, serverAuth, codeSigning]),
    ],
  });
  return {
    'ca.crt': authorities,
    'tls.crt': certificate.toString('pem'),
    'tls.key': KeyObject.from(keys.privateKey).export({ type: 'pkcs1', format: 'pem' }).toString(),
  };
}
