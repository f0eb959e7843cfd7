// The names of the objects with certificates. Manifests of users depend on them. Pure.

/** The names of a cluster's objects with CAs, certificates and the operator's password. */
export const tlsNames = (cluster: string) => ({
  /** Secrets of the CAs. Only the operator reads them. */
  peerAuthority: `${cluster}-peer-ca`,
  clientAuthority: `${cluster}-client-ca`,
  /** Secrets with a certificate and its key. Members have the first two. */
  peer: `${cluster}-peer-tls`,
  server: `${cluster}-server-tls`,
  operator: `${cluster}-operator-tls`,
  /** The Secret with the password of the operator. Exists only with authentication and without client certificates. */
  login: `${cluster}-operator-login`,
  /** The Secret with the next certificate. Exists only while this member tests it. */
  canary: (member: string) => `${member}-trial-tls`,
  peerCanary: (member: string) => `${member}-peer-trial-tls`,
  /** What cert-manager issues for the members. */
  issued: `${cluster}-server-issued`,
  peerIssued: `${cluster}-peer-issued`,
  /** The Secret with the client certificate for applications. */
  client: `${cluster}-client-tls`,
  /** The Secret with the certificate for applications that are this user of etcd. */
  user: (name: string) => `${cluster}-user-${name}`,
  /** The ConfigMap with the CAs that members trust. */
  trust: `${cluster}-trust`,
});

/** The Secrets with keys that the operator writes for a cluster. `users`: those of its spec with a certificate. */
export function ownSecretNames(cluster: string, users: readonly string[] = []): readonly string[] {
  const { peerAuthority, clientAuthority, peer, server, operator, login, client, user } = tlsNames(cluster);
  return [peerAuthority, clientAuthority, peer, server, operator, login, client, ...users.map(user)];
}

/**
 * The name that members demand of each other while they trust a CA of another issuer. No wildcard in a peer or server
 * certificate of any cluster matches it.
 */
export const exclusivePeerName = (cluster: string, namespace: string, domain: string): string =>
  `${cluster}.peer-identity.${namespace}.svc.${domain}`;

/** The key with the password: in the Secret of the operator, and in that of an agent. */
export const operatorPasswordKey = 'password';
