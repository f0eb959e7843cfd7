// What Kamaji does with a DataStore for one tenant: a user, a role, a certificate, and the flags of a kube-apiserver.
import { createPrivateKey, KeyObject, webcrypto, X509Certificate } from 'node:crypto';
import { parse } from 'yaml';
import * as x509 from '../../../src/pki/x509.ts';
import { apiserverContainerWith } from './containers.ts';
import type { Container } from './control-plane.ts';
import { applicationSampleOf } from './page.ts';
import { etcdctl, fileOf, type Files, type Site } from './site.ts';

/** A reference to one key of a Secret, in the format of a Kamaji DataStore. */
interface SecretKeyReference {
  readonly secretReference: { readonly name: string; readonly keyPath: string };
}

/** The Secret references to a certificate and its private key in a Kamaji DataStore. */
type CertificateAndKey = Readonly<Record<'certificate' | 'privateKey', SecretKeyReference>>;

/** The etcd endpoints and TLS settings of a Kamaji DataStore resource. */
interface DataStore {
  readonly spec: {
    readonly endpoints: readonly [string];
    readonly tlsConfig: Readonly<Record<'certificateAuthority' | 'clientCertificate', CertificateAndKey>>;
  };
}

/**
 * The name of the test tenant's etcd user, role and key prefix. Kamaji derives it from the tenant's namespace and name.
 */
const tenant = 'default_tenant';

/**
 * Sets up a tenant's etcd user, role and certificate as Kamaji does, and returns the flags and TLS files of its
 * kube-apiserver.
 */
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
  return apiserverContainerWith(files, servers, [`--etcd-prefix=/${tenant}`, '--etcd-compaction-interval=0']);
}

/** The WebCrypto parameters of the 2048-bit RSA key in a Kamaji tenant's certificate. */
const rsa = { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256', modulusLength: 2048, publicExponent: Uint8Array.of(1, 0, 1) };
/** The WebCrypto parameters for signing with the CA's ECDSA P-256 key. */
const ecdsa = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };

/** Issues a tenant's etcd client certificate as Kamaji does, signed by the first CA in the bundle. */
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
    'tls.key': KeyObject.from(keys.privateKey).export({ type: 'pkcs1', format: 'pem' }),
  };
}
