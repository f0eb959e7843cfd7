// The CAs of a company, and certificates that they issue for members.
import { isCA, buildCertificate, subjectAltNames, type CertificateOptions } from './any-certificate.ts';

export const serviceName = 'shop-client.prod.svc';

export const buildCA = (name: string, wishes: CertificateOptions = {}) =>
  buildCertificate(name, { extensions: [isCA()], ...wishes });
export const rootCA = buildCA('root');
export const intermediateCA = buildCA('between', { issuer: rootCA });

export const serverCertificate = (wishes: CertificateOptions = {}) =>
  buildCertificate('server', { issuer: intermediateCA, extensions: [subjectAltNames(serviceName)], ...wishes });
