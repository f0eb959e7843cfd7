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
