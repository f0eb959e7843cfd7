// The user that an application is when it shows the certificate in CLUSTER-client-tls. Pure.
import { tlsNames } from '../tls-names.ts';

/** The common name of that certificate. */
export const clientUser = 'client';

/**
 * The entries of `auth.users` that decide what those applications can do once authentication is on. Each message that
 * advises authentication has them: without one, the advice locks the applications out.
 */
export const clientUserAdvice = (cluster = 'CLUSTER'): string =>
  `In auth.users, \`{name: ${clientUser}, roles: [root]}\` keeps the access of ${tlsNames(cluster).client}, and \`{name: ${clientUser}}\` ends it`;
