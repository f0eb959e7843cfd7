// The CAs of a company, and certificates that they issue for members.
import { caExtension, buildCertificate, subjectAltNames, type CertificateOptions } from './any-certificate.ts';

/** The DNS name of the test cluster's client Service, for which test certificates are issued. */
export const serviceName = 'shop-client.prod.svc';

/** Builds a CA certificate for tests, self-signed unless an issuer is given. */
export const buildCA = (name: string, wishes: CertificateOptions = {}) =>
  buildCertificate(name, { extensions: [caExtension()], ...wishes });
export const rootCA = buildCA('root');
export const intermediateCA = buildCA('between', { issuer: rootCA });

/** Builds a test server certificate for the client Service, issued by the intermediate CA. */
export const serverCertificate = (wishes: CertificateOptions = {}) =>
  buildCertificate('server', { issuer: intermediateCA, extensions: [subjectAltNames(serviceName)], ...wishes });

/** The names that the peer certificate of a cluster needs, as docs/tls.md lists them. */
export const peerNamesOf = (cluster: string, namespace: string) => [
  `${cluster}.peer-identity.${namespace}.svc.cluster.local`,
  `*.${namespace}.svc.cluster.local`,
];

/** The files of a Secret for `tls.peer.issuer`. Its `ca.crt` is no root. */
export function peerFiles(cluster: string, namespace: string, wishes: CertificateOptions = {}) {
  const { issuer = intermediateCA } = wishes;
  const extensions = [subjectAltNames(...peerNamesOf(cluster, namespace))];
  const { pem, key } = buildCertificate('peer', { issuer, extensions, ...wishes });
  return { 'tls.crt': pem + issuer.pem, 'tls.key': key, 'ca.crt': issuer.pem };
}
