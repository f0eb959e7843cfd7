// Observations of a cluster whose clients log in with a password alone.
import { rootEntries } from '../../../src/controllers/cluster/assess/auth/auth.ts';
import { operatorUser, type AuthEntry } from '../../../src/etcd/auth.ts';
import { tlsSpec } from '../loop/certificates.ts';
import { clusterID, now, pod, withSpec, type Modifier } from './observed.ts';
import { authSpec } from '../loop/users.ts';

/** The TLS modes of a test member's Pod: required for clients, off for peers. */
const tls = { peer: 'Off', client: 'Require', trust: '' } as const;

/** Fixture modifier: the member's Pod serves TLS, but asks clients for no certificate. */
export const withoutCertificates = pod({ tls, withoutCertificates: true });
/** Fixture modifier: the member's Pod serves TLS, and requires client certificates. */
export const withCertificates = pod({ tls });

/** The etcd auth entries of the operator's own user: the user, and its grant of the root role. */
export const operatorAuthEntries: readonly AuthEntry[] = [
  { kind: 'User', user: operatorUser },
  { kind: 'UserRole', user: operatorUser, role: 'root' },
];

/**
 * Fixture modifier: clients log in with a password alone. The operator's login Secret has version `uid/1`; `operator`
 * is the version last set in etcd.
 */
export const passwordOnly =
  (operator: string, entries = operatorAuthEntries): Modifier =>
  (o) => ({
    ...withSpec({ tls: tlsSpec('Require', 'Disabled', { requireCertificate: false }), auth: authSpec() })(o),
    auth: { at: now, entries: [{ kind: 'Enabled' }, ...rootEntries, ...entries], passwords: {} },
    authNotes: { uid: 'notes', owners: [], clusterID, made: [], passwords: {}, trimmed: [], operator },
    login: { at: now, uid: 'uid', version: 'uid/1', isOurs: true },
  });
