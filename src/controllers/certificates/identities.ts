// The certificate with which the operator connects to the members of a cluster, read from its Secret.
import { EtcdError, KubeError } from '../../errors.ts';
import type { FindIdentity, ClientIdentity } from '../../etcd/credentials.ts';
import { orAbsent } from '../../kube/absent.ts';
import type { Kube } from '../../kube/kube.ts';
import { secretKind } from '../../kube/objects.ts';
import { secretFieldText } from '../../pki/secret-data.ts';
import { splitKey } from '../../values/object-key.ts';
import { readOperatorCredentials } from './credentials.ts';

/**
 * How long the operator's client certificate is cached: one read serves all members that are asked at the same time.
 */
const cacheTtlMs = 10_000;

/**
 * How long the last certificate stands in for a deleted Secret. The certificates controller writes that again, but only
 * in its next reconcile, up to five minutes later.
 */
const fallbackTtlMs = 3_600_000;

interface CachedIdentity {
  readonly at: number;
  readonly identity: Promise<ClientIdentity>;
}

/**
 * Creates a cached lookup of the operator's TLS client certificate, key and CAs, by the `namespace/name` of their
 * Secret.
 */
export function createIdentityCache(
  kube: Kube,
  now: () => number,
): FindIdentity & { readonly forget: (secret: string) => void } {
  const known = new Map<string, CachedIdentity>();
  const last = new Map<string, CachedIdentity>();
  const ask = async (secret: string): Promise<ClientIdentity> => {
    const found = await readIdentity(kube, secret);
    if (found === undefined) return last.get(secret)?.identity ?? rejectAsMissing(secret);
    last.set(secret, { at: now(), identity: Promise.resolve(found) });
    return found;
  };
  const find: FindIdentity = (secret) => {
    const found = known.get(secret);
    if (found !== undefined && now() - found.at < cacheTtlMs) return found.identity;
    evictOlderThan(known, now() - cacheTtlMs);
    evictOlderThan(last, now() - fallbackTtlMs);
    const identity = ask(secret);
    known.set(secret, { at: now(), identity });
    identity.catch(() => known.delete(secret));
    return identity;
  };
  return Object.assign(find, { forget: (secret: string) => void known.delete(secret) });
}

function evictOlderThan(known: Map<string, CachedIdentity>, before: number): void {
  for (const [name, { at }] of known) if (at <= before) known.delete(name);
}

const rejectAsMissing = (secret: string): Promise<never> =>
  Promise.reject(
    new EtcdError('NoCertificate', `Secret ${secret} with the certificate of the operator does not exist`),
  );

/** Reads the operator's TLS client certificate, key and CAs from their Secret. Undefined if it does not exist. */
async function readIdentity(kube: Kube, secret: string): Promise<ClientIdentity | undefined> {
  const { namespace, name } = splitKey(secret);
  try {
    const found = await orAbsent(kube.get(secretKind, { namespace, name }));
    if (found === undefined) return undefined;
    return {
      authorities: secretFieldText(found.data, 'ca.crt'),
      certificate: secretFieldText(found.data, 'tls.crt'),
      key: secretFieldText(found.data, 'tls.key'),
      logins: () => readOperatorCredentials(kube, secret),
    };
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    throw new EtcdError('Unavailable', `the operator cannot read its certificate: ${error.message}`, { cause: error });
  }
}
