// Observations of a cluster whose clients log in with a password alone.
import { rootEntries } from '../../../src/controllers/cluster/assess/auth/auth.ts';
import { operatorUser, type AuthEntry } from '../../../src/etcd/auth.ts';
import { tlsSpec } from '../loop/certificates.ts';
import { clusterID, now, pod, withSpec, type Modifier } from './observed.ts';
import { authSpec } from '../loop/users.ts';

const tls = { peer: 'Off', client: 'Require', trust: '' } as const;

export const withoutCertificates = pod({ tls, withoutCertificates: true });
export const withCertificates = pod({ tls });

export const operatorAuthEntries: readonly AuthEntry[] = [
  { kind: 'User', user: operatorUser },
  { kind: 'UserRole', user: operatorUser, role: 'root' },
];

/** The Secret has the version `uid/1`. `operator`: as in the notes. */
export const passwordOnly =
  (operator: string, entries = operatorAuthEntries): Modifier =>
  (o) => ({
    ...withSpec({ tls: tlsSpec('Require', 'Disabled', { requireCertificate: false }), auth: authSpec() })(o),
    auth: { at: now, entries: [{ kind: 'Enabled' }, ...rootEntries, ...entries], passwords: {} },
    authNotes: { uid: 'notes', owners: [], clusterID, made: [], passwords: {}, trimmed: [], operator },
    login: { at: now, uid: 'uid', version: 'uid/1', isOurs: true },
  });
