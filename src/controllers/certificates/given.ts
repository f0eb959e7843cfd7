// What others give: the certificate of the members, more CAs for clients, and a list of client certificates that are refused.
import type { EtcdCluster } from '../../crd/etcdcluster.ts';
import { tlsNames } from '../../crd/tls-names.ts';
import { orAbsent } from '../../kube/absent.ts';
import type { Kube } from '../../kube/kube.ts';
import { secrets, type Secret } from '../../kube/objects.ts';
import {
  certificateFacts,
  certificatesIn,
  isDamaged,
  isFor,
  isForServers,
  isTrustedBy,
} from '../../pki/certificate.ts';
import { isOverdue } from '../../pki/renewal.ts';
import { decode, pairIn } from '../../pki/secret-data.ts';
import { rfc3339 } from '../../values/time.ts';
import { joined } from './stored.ts';

export interface Given {
  /** With another issuer than the operator. Absent until the Secret has a usable certificate. */
  readonly issued?: Secret;
  /** As PEM. Absent while one of the Secrets has no CA: the others must not be dropped. */
  readonly trustedCAs?: string;
  /** In the binary form, as base64. Absent while the Secret has none. */
  readonly revocationList?: string;
  /** What people must correct, as sentences. */
  readonly problems: readonly string[];
}

type Client = NonNullable<EtcdCluster['spec']['tls']>['client'];
type Reference = NonNullable<Client['revocationListSecret']>;

/** Reads a Secret in the namespace of the cluster. */
type Read = (name: string) => Promise<Secret | undefined>;

export async function readGiven(kube: Kube, cluster: EtcdCluster, now: number): Promise<Given> {
  const client = cluster.spec.tls?.client;
  if (client === undefined) return { trustedCAs: '', problems: [] };
  const { namespace = '' } = cluster.metadata ?? {};
  const read: Read = (name) => orAbsent(kube.get(secrets, { namespace, name }));
  const parts = await Promise.all([
    issuedFor(cluster, client.issuer, read, now),
    authoritiesOf(client.trustedCAs ?? [], read),
    client.revocationListSecret === undefined ? { problems: [] } : listOf(client.revocationListSecret, read),
  ]);
  return Object.assign({}, ...parts, { problems: parts.flatMap(({ problems }) => problems) });
}

async function issuedFor(
  cluster: EtcdCluster,
  { type, secretName }: Client['issuer'],
  read: Read,
  now: number,
): Promise<Given> {
  const { name: own = '', namespace = '' } = cluster.metadata ?? {};
  const name = type === 'CertManager' ? tlsNames(own).issued : secretName;
  if (name === undefined) return { problems: [] };
  const issued = await read(name);
  if (issued === undefined) return { problems: [`Secret ${name} does not exist yet.`] };
  const why = whyUnusable(issued, `${own}-client.${namespace}.svc`, now);
  return why === undefined
    ? { issued, problems: endsSoon(issued, name, now) }
    : { problems: [`Members cannot use Secret ${name}: ${why}.`] };
}

/** Undefined: members can use the certificate. `service`: the name that every client can look for. */
function whyUnusable({ data }: Secret, service: string, now: number): string | undefined {
  const { certificate } = pairIn(data, 'tls') ?? {};
  if (certificate === undefined) return 'tls.crt and tls.key are no certificate with its key';
  const authorities = decode(data, 'ca.crt');
  if (certificatesIn(authorities).length === 0) return 'ca.crt has no CA';
  if (isDamaged(certificate)) return 'a certificate in tls.crt is damaged';
  if (isDamaged(authorities)) return 'a certificate in ca.crt is damaged';
  if (!isFor(certificate, service)) return `tls.crt does not have the name ${service}`;
  if (!isForServers(certificate)) return 'tls.crt is not for servers (extended key usage)';
  return (
    whyInvalid(certificate, now) ??
    (isTrustedBy(certificate, authorities, now) ? undefined : 'ca.crt has no valid root CA for tls.crt')
  );
}

function whyInvalid(certificate: string, now: number): string | undefined {
  const { startsAt = 0, endsAt = 0 } = certificateFacts(certificate) ?? {};
  if (startsAt > now) return `tls.crt is not valid before ${rfc3339(startsAt)}`;
  return endsAt > now ? undefined : 'tls.crt has ended';
}

function endsSoon({ data }: Secret, name: string, now: number): readonly string[] {
  const found = certificateFacts(decode(data, 'tls.crt'));
  if (found === undefined || !isOverdue(found, now)) return [];
  return [`The certificate in Secret ${name} ends at ${rfc3339(found.endsAt)}, and its issuer has not renewed it.`];
}

async function authoritiesOf(wanted: readonly Reference[], read: Read): Promise<Given> {
  const found = await Promise.all(wanted.map(async ({ name, key }) => decode((await read(name))?.data, key)));
  const problems = wanted
    .filter((_, index) => certificatesIn(found[index] ?? '').length === 0 || isDamaged(found[index] ?? ''))
    .map(({ name, key }) => `Secret ${name} has no certificate of a CA in ${key}, or a damaged one.`);
  // Such a file often has the key of the CA as well. Everybody can read what members trust.
  return problems.length > 0 ? { problems } : { trustedCAs: joined(...found), problems };
}

async function listOf({ name, key }: Reference, read: Read): Promise<Given> {
  const { data } = (await read(name)) ?? {};
  const [, body] = /-----BEGIN X509 CRL-----([^-]+)-----END/.exec(decode(data, key)) ?? [];
  const revocationList = body?.replaceAll(/\s/g, '') ?? data?.[key] ?? '';
  return (await isRevocationList(Buffer.from(revocationList, 'base64')))
    ? { revocationList, problems: [] }
    : { problems: [`Secret ${name} has no revocation list in ${key} that etcd can read (X.509 CRL, version 2).`] };
}

/**
 * Whether every version of etcd can read the list, in its binary form. Otherwise etcd refuses all clients. etcd 3.6 and later need version 2 of
 * the format, and `openssl ca` writes version 1 by default.
 */
async function isRevocationList(list: Buffer): Promise<boolean> {
  // The library is large, so it is loaded at the first use.
  const { X509Crl } = await import('../../pki/x509.ts');
  try {
    // The format counts from 0.
    return Number(new X509Crl(list).version) === 1;
  } catch {
    return false;
  }
}
