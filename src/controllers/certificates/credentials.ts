// The passwords with which the operator logs in at members that ask for no certificate, read from their Secrets.
import { etcdClusters } from '../../crd/kinds.ts';
import { isSecretName } from '../../crd/schema/patterns.ts';
import { operatorPasswordKey, tlsNames } from '../../crd/tls-names.ts';
import { EtcdError, KubeError } from '../../errors.ts';
import { operatorUser } from '../../etcd/auth.ts';
import type { EtcdCredentials } from '../../etcd/credentials.ts';
import { orAbsent } from '../../kube/absent.ts';
import type { Kube } from '../../kube/kube.ts';
import { secretKind } from '../../kube/objects.ts';
import { splitKey } from '../../values/object-key.ts';
import { decodePassword } from '../../values/password.ts';

/**
 * Reads the operator's password, and root's as a fallback. `certificate`: the Secret with the certificate of the
 * operator, as `namespace/name`.
 */
export async function readOperatorCredentials(kube: Kube, certificate: string): Promise<readonly EtcdCredentials[]> {
  const { namespace, name: secret } = splitKey(certificate);
  const name = secret.slice(0, -tlsNames('').operator.length);
  const loginOf = async (
    user: string,
    from?: { readonly name: string; readonly key: string },
  ): Promise<EtcdCredentials[]> => {
    if (from === undefined || !isSecretName(from.name)) return [];
    const found = await orAbsent(kube.get(secretKind, { namespace, name: from.name }));
    const password = decodePassword(found?.data?.[from.key] ?? '');
    return password === undefined ? [] : [{ user, password, isStandIn: user !== operatorUser }];
  };
  try {
    const cluster = await orAbsent(kube.get(etcdClusters, { namespace, name }));
    const own = await loginOf(operatorUser, { name: tlsNames(name).login, key: operatorPasswordKey });
    return [...own, ...(await loginOf('root', cluster?.spec.auth?.rootPasswordSecret))];
  } catch (error) {
    if (!(error instanceof KubeError)) throw error;
    throw new EtcdError('Unavailable', `the operator cannot read its password: ${error.message}`, { cause: error });
  }
}
