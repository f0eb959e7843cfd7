// Reports TLS Secrets that are missing, wrong, or belong to others, while the members still have good certificates.
// Everything else is more urgent. Without TLS, the controller of certificates has stopped, and its last report is stale.
import { haveAllCertificates, needsCertificates } from '../../assess/tls/tls.ts';
import { isHibernated } from '../../assess/wanted.ts';
import type { Rule } from '../shared/rule.ts';
import { stallOnStaleCertificate } from './restarts.ts';
import { reportCertificateProblem, waitForPeerCertificates } from './tls.ts';

export const secretsRule: Rule = {
  name: 'secrets',
  does: 'Reports Secrets for TLS that members cannot use, or do not follow.',
  avoids: 'Certificates expire, or an edit has no effect, and the status does not say so.',
  decide: (o) =>
    isHibernated(o) || !needsCertificates(o) || !haveAllCertificates(o)
      ? undefined
      : (reportCertificateProblem(o) ?? stallOnStaleCertificate(o) ?? waitForPeerCertificates(o)),
};
