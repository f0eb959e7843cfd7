// The Secrets with which applications reach a cluster, and until when their content works in a running Pod. Pure. The
// times come from the statuses, so the plugin reads no Secret.
import { clientUser } from '../../crd/helpers/client-user.ts';
import { certificateAt } from '../../crd/helpers/issued-certificates.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { isSecretName } from '../../crd/schema/patterns.ts';
import type { IssuedCertificate } from '../../crd/schema/tls.ts';
import { tlsNames } from '../../crd/tls-names.ts';
import { parseTimeMs } from '../../values/time.ts';
import { isAuthOn } from '../connect/connection-info.ts';
import type { SecretUse } from './pods.ts';

export interface ClientSecret {
  readonly namespace: string;
  readonly name: string;
  /** Its user in etcd. That counts only while authentication is on. */
  readonly user: string | undefined;
  /** The EtcdUser that it belongs to, in the same namespace. */
  readonly etcdUser?: string;
  /** The keys that a client needs. */
  readonly keys: readonly string[];
  /** The certificates that still work, the oldest first. */
  readonly certificates: readonly (IssuedCertificate & { readonly username?: string })[];
}

export const requiresCertificate = ({ spec }: EtcdCluster): boolean => spec.tls?.client.requireCertificate !== false;

/** The Secret that all applications can use. With authentication, it has rights only if the spec gives its user a role. */
export function sharedSecretOf(cluster: EtcdCluster): string | undefined {
  const hasRights = cluster.spec.auth?.users?.some(({ name, roles }) => name === clientUser && roles?.length) === true;
  return hasRights || !isAuthOn(cluster) ? cluster.status?.tls?.clientSecret : undefined;
}

export function clientSecretsOf(cluster: EtcdCluster, users: readonly EtcdUser[]): readonly ClientSecret[] {
  const { metadata: { namespace = '', name = '' } = {}, spec, status } = cluster;
  const tlsKeys = requiresCertificate(cluster) ? ['ca.crt', 'tls.crt', 'tls.key'] : ['ca.crt'];
  const withCertificate = (secret: string, user: string): ClientSecret => ({
    namespace,
    name: secret,
    user,
    keys: tlsKeys,
    certificates: (status?.clientCertificates ?? [])
      .filter((each) => each.secret === secret)
      .map(({ issueTime, expiryTime }) => ({ issueTime, expiryTime })),
  });
  const ofSpec = (spec.auth?.users ?? []).flatMap(({ name: user, certificate, passwordSecret: password }) => [
    ...(certificate ? [withCertificate(tlsNames(name).user(user), user)] : []),
    ...(password ? [{ namespace, name: password.name, user, keys: [password.key], certificates: [] }] : []),
  ]);
  const ofUsers = users.flatMap(({ metadata, status: { binding, username, login, certificates = [] } = {} }) => {
    if (binding === undefined) return [];
    const keys = login === 'Password' ? [...tlsKeys, 'username', 'password'] : tlsKeys;
    const place = { namespace: metadata?.namespace ?? '', name: binding.name };
    return [{ ...place, user: username, etcdUser: metadata?.name ?? '', keys, certificates }];
  });
  const shared = status?.tls?.clientSecret;
  return [...(shared === undefined ? [] : [withCertificate(shared, clientUser)]), ...ofSpec, ...ofUsers].filter(
    (secret) => isSecretName(secret.name),
  );
}

/** Until when a process works that has read its files only once, at the start of its container. */
export type FileValidity =
  | { readonly state: 'Until'; readonly at: number; readonly by: 'Certificate' | 'CAChange' | 'ReplacedLogin' }
  /** Its certificate has ended, has lost its CA, or is older than the operator's records. */
  | { readonly state: 'MustRestart' }
  /** The status lists no certificate of the Secret. */
  | { readonly state: 'Unknown' }
  /** It reads nothing that expires. */
  | { readonly state: 'NoEnd' }
  /** It gets the current files at its next start. */
  | { readonly state: 'NotRunning' };

/** The validity that ends first, of all uses of one Secret in one Pod. */
export function fileValidityOf(
  cluster: EtcdCluster,
  secret: ClientSecret,
  uses: readonly SecretUse[],
  now: number,
): FileValidity {
  const [first = { state: 'NotRunning' } as const] = uses
    .flatMap((use) => validitiesOf(cluster, secret, use))
    .toSorted(byUrgency);
  return first.state === 'Until' && first.at <= now ? { state: 'MustRestart' } : first;
}

function validitiesOf({ status }: EtcdCluster, secret: ClientSecret, use: SecretUse): readonly FileValidity[] {
  const { startedAt } = use;
  if (startedAt === undefined) return [];
  const reads = (key: string): boolean => secret.keys.includes(key) && (use.keys?.includes(key) ?? true);
  const reload = status?.caReload;
  const missesCA = reload && startedAt < parseTimeMs(reload.readBefore) && (reads('ca.crt') || reads('tls.crt'));
  return [
    reads('tls.crt') ? certificateValidityOf(secret, startedAt) : { state: 'NoEnd' },
    ...(missesCA ? [{ state: 'Until', at: parseTimeMs(reload.deadline), by: 'CAChange' } as const] : []),
  ];
}

function certificateValidityOf({ certificates, user }: ClientSecret, startedAt: number): FileValidity {
  if (certificates.length === 0) return { state: 'Unknown' };
  const held = certificateAt(certificates, startedAt);
  if (held === undefined) return { state: 'MustRestart' };
  const by = (held.username ?? user) === user ? 'Certificate' : 'ReplacedLogin';
  return { state: 'Until', at: parseTimeMs(held.expiryTime), by };
}

const statesByUrgency = ['MustRestart', 'Until', 'Unknown', 'NoEnd', 'NotRunning'] as const;

export const byUrgency = (a: FileValidity, b: FileValidity): number =>
  a.state === 'Until' && b.state === 'Until'
    ? a.at - b.at
    : statesByUrgency.indexOf(a.state) - statesByUrgency.indexOf(b.state);
