// How one client connects to etcd: the address, and the Secrets with its credentials. Pure. The plugin itself reads
// none of these Secrets.
import { clusterOfUser } from '../../crd/helpers/access.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { isSecretKey, isSecretName } from '../../crd/schema/patterns.ts';
import type { EtcdClusterStatus } from '../../crd/schema/status.ts';
import { operatorPasswordKey, tlsNames } from '../../crd/tls-names.ts';
import { operatorUser } from '../../etcd/auth.ts';
import { formatShortList, quoteIfUnusual } from '../../values/sentence.ts';
import { shellQuote } from '../../values/shell-word.ts';
import { pluginCommandFor, clusterDisplayKey } from '../command.ts';
import { formatPermission } from '../permission-text.ts';
import { CliError, nameArgument } from '../kubectl.ts';

export interface SecretKeyLocation {
  readonly secret: string;
  readonly key: string;
}

export type LiteralOrSecret = string | SecretKeyLocation;

export interface ConnectionInfo {
  /** Who logs in where, as a sentence. */
  readonly title: string;
  /** The namespace of the Secrets. */
  readonly namespace: string;
  readonly address: string;
  /** The key of a Secret that has the endpoints. Absent: `address` is the endpoint. */
  readonly endpoints?: SecretKeyLocation;
  /** Absent for http. The Secret has `ca.crt`, and with a certificate also `tls.crt` and `tls.key`. */
  readonly tls?: { readonly secret: string; readonly hasCertificate: boolean };
  readonly login?: { readonly user: LiteralOrSecret; readonly password: SecretKeyLocation };
  /** What else the reader must know, as sentences. */
  readonly remarks: readonly string[];
}

/** For each part of the credentials, by its usual file name: its literal content, or the key of a Secret that has it. */
export function credentialSourcesOf({ tls, login }: ConnectionInfo): Readonly<Record<string, LiteralOrSecret>> {
  const keys = tls?.hasCertificate === true ? ['ca.crt', 'tls.crt', 'tls.key'] : ['ca.crt'];
  return {
    ...(tls && Object.fromEntries(keys.map((key) => [key, { secret: tls.secret, key }]))),
    ...(login && { username: login.user, password: login.password }),
  };
}

/** How an EtcdUser connects. Reads only the EtcdUser: its owner often cannot read the cluster. */
export function userConnectionInfo(user: EtcdUser): ConnectionInfo {
  const { namespace = '', name = '' } = user.metadata ?? {};
  const { binding, login, certificateExpiryTime } = user.status ?? {};
  const problem = userNotReadyMessage(user);
  if (binding === undefined)
    throw new CliError([`EtcdUser ${namespace}/${name} has no Secret yet.`, problem].join(' ').trimEnd());
  const cluster = clusterOfUser(user);
  const secret = nameArgument(binding.name);
  const at = (key: string): SecretKeyLocation => ({ secret, key });
  const info: ConnectionInfo = {
    title: `EtcdUser ${namespace}/${name} logs in at ${cluster.namespace}/${cluster.name} with a ${login === 'Password' ? 'password' : 'certificate'}.`,
    namespace,
    // Each certificate of the members has this name, whatever the domain of Kubernetes is.
    address: `https://${cluster.name}-client.${cluster.namespace}.svc:2379`,
    endpoints: at('endpoints'),
    tls: { secret, hasCertificate: login !== 'Password' || certificateExpiryTime !== undefined },
    remarks: problem === undefined ? keyRemarks(user) : [`The EtcdUser is not ready. ${problem}`],
  };
  if (login !== 'Password') return info;
  const remarks = [...info.remarks, 'After a new password, restart the application within an hour.'];
  return { ...info, login: { user: at('username'), password: at('password') }, remarks };
}

/** A line that says which etcd keys the EtcdUser can access. */
function keyRemarks(user: EtcdUser): readonly string[] {
  const delegated = delegatedKeysOf(user);
  return delegated === undefined
    ? [`Keys: ${formatShortList((user.spec.permissions ?? []).map(formatPermission))}`]
    : [delegated];
}

const readyConditionOf = ({ status }: EtcdUser) => status?.conditions?.find(({ type }) => type === 'Ready');

/**
 * The text that says which etcd keys are delegated to an EtcdUser without `spec.permissions`: its Ready message, the
 * only place where a tenant sees them. Undefined if the spec has permissions.
 */
export const delegatedKeysOf = (user: EtcdUser): string | undefined =>
  user.spec.permissions === undefined ? (readyConditionOf(user)?.message ?? '') : undefined;

/** Why the login of the EtcdUser does not work now. Undefined if it does. */
export function userNotReadyMessage(user: EtcdUser): string | undefined {
  const ready = readyConditionOf(user);
  if (ready === undefined) return 'The operator has not seen it yet.';
  return ready.status === 'True' && ready.reason !== 'ClusterHibernated'
    ? undefined
    : `${ready.reason}: ${ready.message}`;
}

export const isAuthOn = ({ spec, status }: EtcdCluster): boolean =>
  status?.auth?.enabled ?? spec.auth?.enabled === true;

/** How to connect to a cluster. `asked`: root, the name of a user of `auth`, or of one of its `etcdUsers`. */
export function clusterConnectionInfo(
  cluster: EtcdCluster,
  asked?: string,
  etcdUsers: readonly EtcdUser[] = [],
): ConnectionInfo {
  const open = anonymousConnectionInfo(cluster);
  const remarks = asked === undefined ? [] : ['Authentication is off, so no user is needed.'];
  const info = isAuthOn(cluster) ? chooseUser(cluster, asked, etcdUsers) : { ...open, remarks };
  return { ...info, remarks: [...addressRemarks(cluster), ...info.remarks] };
}

/**
 * The remarks of `kubectl etcdc connect` on a cluster's addresses: the one for use outside Kubernetes, and why clients
 * can fail to connect.
 */
export function addressRemarks({ spec: { service }, status }: EtcdCluster): readonly string[] {
  if (status === undefined) return [];
  // With `mode: Allow`, one port has both schemes, and the forms need that of the endpoint.
  const external = externalAddressOf(status)?.replaceAll(
    'http://',
    status.endpoint?.startsWith('https:') ? 'https://' : 'http://',
  );
  const advertisesHttp = status.tls?.clientMode === 'Allow' && !service.advertiseURLs?.length;
  return [
    ...(external === undefined ? [] : [`Outside Kubernetes, add: --address=${shellQuote(external)}`]),
    ...(advertisesHttp ? [advertisesHttpRemark] : []),
    ...addressWarningsIn(status),
  ];
}

const advertisesHttpRemark =
  'Members advertise http, so clients that discover them leave https. service.advertiseURLs changes that.';

/** The warnings in a cluster's status about addresses at which clients can fail, as lines of text. */
const addressWarningsIn = ({ plan }: EtcdClusterStatus): readonly string[] =>
  (plan?.also ?? [])
    .filter(({ reason }) =>
      ['CertificateLacksAddress', 'AdvertisedSchemeNotServed', 'NoClientService', 'ServiceRestricted'].includes(reason),
    )
    .map(({ message, action = '' }) => `Warning: ${message} ${action}`);

/** The URLs for clients outside Kubernetes. `NODE` stands for the address of any node. */
export const externalAddressOf = ({
  endpoint = '',
  externalEndpoints,
  nodePort,
}: EtcdClusterStatus): string | undefined =>
  externalEndpoints?.join() ??
  (nodePort === undefined ? undefined : endpoint.replace(/\/\/.*/, `//NODE:${String(nodePort)}`));

/**
 * How the requested user connects, or else the first one of the spec. Only a request leads to an EtcdUser, or to the
 * credentials of the operator. Throws a CliError if there is no such login.
 */
function chooseUser(cluster: EtcdCluster, asked: string | undefined, etcdUsers: readonly EtcdUser[]): ConnectionInfo {
  const ofOperator = operatorConnectionInfo(cluster);
  const logins = availableCredentialsOf(cluster);
  const chosen = asked === undefined ? logins[0] : logins.find(({ name }) => name === asked);
  const keyOf = ({ metadata }: EtcdUser): string => `${metadata?.namespace ?? ''}/${metadata?.name ?? ''}`;
  const names = new Set([...logins.map(({ name }) => name), ...(ofOperator ? ['root'] : []), ...etcdUsers.map(keyOf)]);
  const others = formatShortList([...names].filter((name) => name !== chosen?.name).map(quoteIfUnusual));
  const offer = others === '' ? [] : [`With --user, you can choose: ${others}.`];
  if (chosen !== undefined) {
    const { name, ...login } = chosen;
    const title = `The user ${quoteIfUnusual(name)} logs in at ${clusterDisplayKey(cluster)} with a ${login.login === undefined ? 'certificate' : 'password'}.`;
    return { ...anonymousConnectionInfo(cluster), ...login, title, remarks: offer };
  }
  if ((asked === 'root' || asked === operatorUser) && ofOperator !== undefined) return ofOperator;
  const key = asked?.includes('/') ? asked : `${cluster.metadata?.namespace ?? ''}/${asked ?? ''}`;
  const etcdUser = etcdUsers.find((each) => keyOf(each) === key);
  if (etcdUser !== undefined) return userConnectionInfo(etcdUser);
  throw new CliError(noCredentialsMessage(cluster, asked, offer));
}

/**
 * How to connect with all rights, as the operator does. Its certificate needs no quorum, unlike a password. Undefined
 * for members without https, where the operator has no login.
 */
export function operatorConnectionInfo(cluster: EtcdCluster): ConnectionInfo | undefined {
  const open = anonymousConnectionInfo(cluster);
  if (open.tls === undefined && cluster.status?.tls?.clientMode !== 'Allow') return undefined;
  const names = tlsNames(cluster.metadata?.name ?? '');
  const needsPassword = cluster.spec.tls?.client.requireCertificate === false;
  return {
    ...open,
    title: `The user ${needsPassword ? operatorUser : 'root'} logs in at ${clusterDisplayKey(cluster)} with the ${needsPassword ? 'password' : 'certificate'} of the operator.`,
    address: open.address.replace(/^http:/, 'https:'),
    tls: { secret: names.operator, hasCertificate: true },
    ...(needsPassword && {
      login: { user: operatorUser, password: { secret: names.login, key: operatorPasswordKey } },
    }),
    remarks: ['This login has all rights. Give an application an EtcdUser instead.'],
  };
}

/**
 * How to connect to a cluster, before the credentials of a user are added. Throws a CliError if it has no address yet.
 */
function anonymousConnectionInfo(cluster: EtcdCluster): ConnectionInfo {
  const { namespace = '', name = '' } = cluster.metadata ?? {};
  const address = cluster.status?.endpoint;
  if (address === undefined)
    throw new CliError(
      `${clusterDisplayKey(cluster)} has no address yet. To see why: ${pluginCommandFor(cluster, 'status')}`,
    );
  const info = { namespace, address, remarks: [] };
  if (!address.startsWith('https:'))
    return { ...info, title: `${clusterDisplayKey(cluster)} needs neither TLS nor a user.` };
  const hasCertificate = asksForCertificate(cluster);
  const title = `${clusterDisplayKey(cluster)} needs https${hasCertificate ? ' and a certificate, but' : ', and'} no user.`;
  return { ...info, title, tls: { secret: tlsNames(name).client, hasCertificate } };
}

const asksForCertificate = ({ spec, status }: EtcdCluster): boolean =>
  status?.endpoint?.startsWith('https:') === true && spec.tls?.client.requireCertificate !== false;

type NamedCredentials = { readonly name: string } & Pick<ConnectionInfo, 'tls' | 'login'>;
type SpecUser = NonNullable<NonNullable<EtcdCluster['spec']['auth']>['users']>[number];

/** The users of the spec whose credentials are in a Secret. root comes last: nobody gets all rights by accident. */
function availableCredentialsOf(cluster: EtcdCluster): readonly NamedCredentials[] {
  const { users = [], rootPasswordSecret } = cluster.spec.auth ?? {};
  const names = tlsNames(cluster.metadata?.name ?? '');
  const ofUser = ({ name, certificate, passwordSecret }: SpecUser): readonly NamedCredentials[] => {
    const secret = certificate ? names.user(name) : name === 'client' ? names.client : undefined;
    return secret !== undefined && asksForCertificate(cluster)
      ? [{ name, tls: { secret, hasCertificate: true } }]
      : passwordCredentials(name, passwordSecret);
  };
  return [...users.flatMap(ofUser), ...passwordCredentials('root', rootPasswordSecret)];
}

/** The credentials of a user with a password. None for a name or key that no Secret can have, which the CRD accepts. */
const passwordCredentials = (name: string, place: SpecUser['passwordSecret']): readonly NamedCredentials[] =>
  place !== undefined && isSecretName(place.name) && isSecretKey(place.key)
    ? [{ name, login: { user: name, password: { secret: place.name, key: place.key } } }]
    : [];

/** The error message for a cluster that needs a login, if `asked` names none that is in a Secret. */
const noCredentialsMessage = (
  cluster: EtcdCluster,
  asked: string | undefined,
  offer: readonly string[],
): readonly string[] => [
  `${clusterDisplayKey(cluster)} has the address ${cluster.status?.endpoint ?? ''}, and needs a user.`,
  ...(asked === undefined ? [] : [`No Secret is known with the login of ${quoteIfUnusual(asked)}.`]),
  ...offer,
  asked === 'root'
    ? 'root gets a password from spec.auth.rootPasswordSecret, and a certificate with spec.tls.client.'
    : 'For an application, create an EtcdUser, and give this command its name. docs/connect.md has the manifest.',
];
