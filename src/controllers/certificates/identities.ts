// The certificate with which the operator connects to the members of a cluster, read from its Secret.
import { EtcdError, KubeError } from '../../errors.ts';
import type { FindIdentity, Identity } from '../../etcd/credentials.ts';
import { orAbsent } from '../../kube/absent.ts';
import type { Kube } from '../../kube/kube.ts';
import { secrets } from '../../kube/objects.ts';
import { decode } from '../../pki/secret-data.ts';
import { loginsFor } from './logins.ts';

/** How long a read is reused: it serves all members that are asked at the same time. */
const keptMs = 10_000;

/**
 * How long the last certificate stands in for a deleted Secret. The certificates controller writes that again, but only in its next reconcile, up to five
 * minutes later.
 */
const lastMs = 3_600_000;

interface Known {
  readonly at: number;
  readonly identity: Promise<Identity>;
}

export function identitiesFrom(kube: Kube, now: () => number): FindIdentity {
  const known = new Map<string, Known>();
  const last = new Map<string, Known>();
  const ask = async (secret: string): Promise<Identity> => {
    const found = await read(kube, secret);
    if (found === undefined) return last.get(secret)?.identity ?? missing(secret);
    last.set(secret, { at: now(), identity: Promise.resolve(found) });
    return found;
  };
  return (secret) => {
    const found = known.get(secret);
    if (found !== undefined && now() - found.at < keptMs) return found.identity;
    forget(known, now() - keptMs);
    forget(last, now() - lastMs);
    const identity = ask(secret);
    known.set(secret, { at: now(), identity });
    identity.catch(() => known.delete(secret));
    return identity;
  };
}

function forget(known: Map<string, Known>, before: number): void {
  for (const [name, { at }] of known) if (at <= before) known.delete(name);
}

const missing = (secret: string): Promise<never> =>
  Promise.reject(
    new EtcdError('NoCertificate', `Secret ${secret} with the certificate of the operator does not exist`),
  );

async function read(kube: Kube, secret: string): Promise<Identity | undefined> {
  const [namespace = '', name = ''] = secret.split('/');
  try {
    const found = await orAbsent(kube.get(secrets, { namespace, name }));
    if (found === undefined) return undefined;
    return {
      authorities: decode(found.data, 'ca.crt'),
      certificate: decode(found.data, 'tls.crt'),
      key: decode(found.data, 'tls.key'),
      logins: () => loginsFor(kube, secret),
    };
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    throw new EtcdError('Unavailable', `the operator cannot read its certificate: ${error.message}`, { cause: error });
  }
}
