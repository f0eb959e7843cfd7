// The Secret of an EtcdUser, with the names that servicebinding.io gives its entries. Pure.
import { clusterOfUser } from '../../crd/helpers/access.ts';
import { passwordOfLogin, type Login } from '../../crd/helpers/grants.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { labels } from '../../crd/labels.ts';
import { clientPort } from '../../etcd/arguments.ts';

/** The `type` of an EtcdUser's Secret, as servicebinding.io defines it. */
export const userSecretType = 'servicebinding.io/etcd';

export const userSecretNameOf = ({ metadata, spec }: EtcdUser): string =>
  spec.secretName ?? `${metadata?.name ?? ''}-etcd`;

export const userSecretLabels = ({ metadata }: EtcdUser): Record<string, string> => ({
  [labels.managedBy]: 'etcd-operator',
  [labels.user]: metadata?.name ?? '',
});

/**
 * The entries of the Secret that are not confidential. The host is the client Service, which outlives each member. Its
 * name has no DNS domain: a certificate from another issuer must have only this form. `authorities`: as PEM.
 */
export function publicSecretValues(user: EtcdUser, username: string, authorities: string): Record<string, string> {
  const { namespace, name } = clusterOfUser(user);
  const host = `${name}-client.${namespace}.svc`;
  const port = String(clientPort);
  const uri = `https://${host}:${port}`;
  return { type: 'etcd', provider: 'etcd-operator', endpoints: uri, host, port, uri, username, 'ca.crt': authorities };
}

/**
 * The common name of the user's certificate. None beside a password: etcd takes a common name as a user, and its JSON
 * gateway refuses one.
 */
export const userCommonNameOf = (login: Login): string | undefined =>
  passwordOfLogin(login) === undefined ? login.username : undefined;
