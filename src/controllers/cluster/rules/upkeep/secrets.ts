// Reports TLS Secrets that are missing, wrong, or belong to others, while the members still have good certificates.
// Everything else is more urgent.
import { haveAllCertificates } from '../../assess/tls.ts';
import { isHibernated } from '../../assess/wanted.ts';
import type { Rule } from '../../gates/rule.ts';
import { reportCertificateProblem, waitForPeerCertificates } from '../../gates/tls.ts';

/** The rule that reports unusable TLS Secrets while the members still have good certificates. */
export const secretsRule: Rule = {
  name: 'secrets',
  does: 'Reports Secrets for TLS that members cannot use.',
  avoids: 'Certificates expire, or an edit has no effect, and the status does not say so.',
  decide: (o) =>
    isHibernated(o) || !haveAllCertificates(o)
      ? undefined
      : (reportCertificateProblem(o) ?? waitForPeerCertificates(o)),
};
