// Why a client was refused, in plain words, and what cures it. Pure.
import { serverLeaf } from '../../controllers/certificates/wanted.ts';
import { clientUser } from '../../crd/helpers/client-user.ts';
import { domainOfServiceURL } from '../../crd/helpers/cluster-domain.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { clientPort } from '../../etcd/arguments.ts';
import { formatList, formatShortList, quoteIfUnusual } from '../../values/sentence.ts';
import { coversHost, withoutTrailingDot } from '../../values/server-name.ts';
import { shellQuote } from '../../values/shell-word.ts';
import { clusterResource, pluginCommandFor } from '../command.ts';
import { isAuthOn } from '../connect/connection-info.ts';
import type { PodSummary } from './pods.ts';
import type { RefusedConnection, RefusedUser } from './refusal-log.ts';
import { sharedSecretOf, type ClientSecret } from './secrets.ts';

export interface Advice {
  readonly cause: RefusedConnection['cause'] | RefusedUser['cause'] | 'WrongServerName';
  readonly message: string;
  readonly action: string;
}

export interface AdviceContext {
  readonly cluster: EtcdCluster;
  readonly secrets: readonly ClientSecret[];
}

/** `pod`: undefined if no known Pod has the address. */
export function adviseConnection(
  context: AdviceContext,
  refusal: RefusedConnection,
  pod: PodSummary | undefined,
): Advice {
  const { cause, serverName, error = '' } = refusal;
  const { spec } = context.cluster;
  const address = `Connect to ${secureAddressOf(context.cluster)}.`;
  const files = filesAdvice(context, pod);
  const restart = restartAdvice(pod);
  const advice = (message: string, ...actions: readonly string[]) => ({ cause, message, action: actions.join(' ') });
  switch (cause) {
    case 'PlainHTTP':
      return advice('It speaks plain http, and the members accept only https.', address, files);
    case 'NoCertificate':
      return advice('It shows no certificate. Some clients also withhold one that is from another CA.', files, restart);
    case 'CertificateExpired':
      return advice('Its certificate has expired.', files, restart);
    case 'CertificateNotYetValid':
      return advice('Its certificate is not valid yet.', "Correct the clock of its issuer or of the members' nodes.");
    case 'AnotherCA':
      return advice('Its certificate is from another CA, which the members do not trust.', files, restart);
    case 'CertificateRevoked':
      return advice(
        'Its certificate is in the revocation list, spec.tls.client.revocationListSecret.',
        files,
        restart,
        ...reissueAdvice(secretOfPod(context.secrets, pod)),
      );
    case 'DistrustsMembers':
      return adviseDistrust(context.cluster, serverName, `${files} ${restart}`);
    case 'NoCommonProtocol':
      return advice(
        'It offers no version of TLS, or no cipher suite, that the members accept.',
        `Give it a library that has ${spec.tls?.minVersion ?? 'TLS1.2'} with ECDHE, or relax spec.tls.minVersion and spec.tls.cipherSuites.`,
      );
    case 'HandshakeFailed':
      return advice(`Its TLS handshake fails. etcd says: ${quoteIfUnusual(error)}`, address, files);
  }
}

/** A certificate that the user supplies needs only the name of the Service without a domain. */
function secureAddressOf({ metadata: { namespace = '', name = '' } = {}, spec, status }: EtcdCluster): string {
  const endpoint = spec.tls?.client.issuer.type === 'Secret' ? undefined : status?.endpoint;
  return endpoint?.replace(/^http:/, 'https:') ?? `https://${name}-client.${namespace}.svc:${String(clientPort)}`;
}

/** Go sends the same alert for an unknown CA and for a wrong name, so the name that it has dialed decides. */
function adviseDistrust(cluster: EtcdCluster, host: string, useFiles: string): Advice {
  const cause = 'DistrustsMembers';
  const message = 'It rejects the certificate of the members: it does not trust their CA';
  const address = `Connect to ${secureAddressOf(cluster)}.`;
  const names = serverNamesOf(cluster);
  if (host === '' || names === undefined) {
    const dialed = host === '' ? 'the IP address that it dials' : `the name ${quoteIfUnusual(host)}`;
    return { cause, message: `${message}, or the certificate lacks ${dialed}.`, action: `${address} ${useFiles}` };
  }
  if (coversHost(names, host)) return { cause, message: `${message}.`, action: useFiles };
  return {
    cause: 'WrongServerName',
    message: `It dials the name ${quoteIfUnusual(host)}, which the certificate of the members lacks.`,
    action: `${address} Or add that name to spec.tls.client.extraNames.`,
  };
}

/** Undefined for a certificate that the user supplies. */
function serverNamesOf(cluster: EtcdCluster): readonly string[] | undefined {
  const domain = domainOfServiceURL(cluster.status?.endpoint);
  if (domain === undefined || cluster.spec.tls?.client.issuer.type === 'Secret') return undefined;
  return serverLeaf({ cluster, domain: withoutTrailingDot(domain) }).names;
}

const restartAdvice = (pod: PodSummary | undefined): string =>
  pod === undefined
    ? 'If it has these already, restart it, so that it reads them again.'
    : `If it uses these already, it has read older ones: run \`${pod.restartCommand}\`.`;

const keyRoles = new Map(Object.entries({ 'ca.crt': 'CA', 'tls.crt': 'certificate', 'tls.key': 'key' }));

const formatKeys = ({ keys }: ClientSecret): string =>
  formatList(keys.map((key) => (keyRoles.has(key) ? `${key} as its ${keyRoles.get(key) ?? ''}` : key)));

/** The Secret with TLS files that the Pod reads. */
const secretOfPod = (secrets: readonly ClientSecret[], pod: PodSummary | undefined): ClientSecret | undefined =>
  secrets.find(
    ({ namespace, name, keys }) =>
      namespace === pod?.namespace && keys.includes('ca.crt') && pod.secretUses.some(({ secret }) => secret === name),
  );

function reissueAdvice(secret: ClientSecret | undefined): readonly string[] {
  if (secret === undefined) return [];
  const command = `kubectl delete secret ${secret.name} -n ${secret.namespace}`;
  return [`If the Secret still has the revoked one, first run \`${command}\`: the operator issues another.`];
}

/** Which files the client needs: those of the Secret that its Pod has, or else of the one that it can get. */
function filesAdvice({ cluster, secrets }: AdviceContext, pod: PodSummary | undefined): string {
  const { namespace = cluster.metadata?.namespace ?? '', secretUses = [] } = pod ?? {};
  const withTLS = secrets.filter(({ keys }) => keys.includes('ca.crt'));
  const near = withTLS.filter((secret) => secret.namespace === namespace);
  const own = secretOfPod(secrets, pod);
  if (own !== undefined) {
    const folder = secretUses.find((use) => use.secret === own.name && use.folder !== undefined)?.folder;
    return `Use ${formatKeys(own)}, from its Secret ${own.name}${folder === undefined ? '' : ` in ${quoteIfUnusual(folder)}`}.`;
  }
  const isUsable = ({ name }: ClientSecret): boolean =>
    name !== cluster.status?.tls?.clientSecret || name === sharedSecretOf(cluster);
  const usable = near.filter(isUsable);
  const [first] = usable;
  const [shared] = withTLS;
  const ofNewUser = `create an EtcdUser in the namespace ${namespace}, as in docs/connect.md, and mount its Secret`;
  if (first === undefined)
    return isAuthOn(cluster) || shared === undefined
      ? `It needs a user: ${ofNewUser}.`
      : copyAdvice(cluster, shared, namespace);
  const mount = `Mount the Secret ${first.name}, and use ${formatKeys(first)}. \`${connectCommand(cluster, first)} --only=env\` prints the volume and the variables.`;
  if (!isAuthOn(cluster)) return mount;
  const others = usable.slice(1).map(({ name }) => name);
  const instead = others.length === 0 ? '' : `take the Secret of another one (${formatShortList(others)}), or `;
  return `${mount} It is then the user ${quoteIfUnusual(first.user ?? '')}. If \`${pluginCommandFor(cluster, 'users')}\` shows that this user does not fit, ${instead}${ofNewUser}.`;
}

/** The copy gets another name, because a cluster in that namespace can have a Secret with this one. */
function copyAdvice({ metadata }: EtcdCluster, secret: ClientSecret, namespace: string): string {
  const copy = `${secret.namespace}-${secret.name}`;
  const steps = [
    'd=$(mktemp -d)',
    `kubectl etcdc credentials etcdcluster/${metadata?.name ?? ''} "$d" -n ${secret.namespace}`,
    `kubectl create secret generic ${copy} -n ${namespace} --from-file="$d" --dry-run=client -o yaml | kubectl apply --server-side --force-conflicts -f -`,
  ];
  return `It needs a Secret in its own namespace. Only that of an EtcdUser is renewed: see docs/connect.md. Until it has one, make a current copy of ${secret.name}: \`${steps.join(' && ')}; rm -r "$d"\`. Mount the Secret ${copy}, and use ${formatKeys(secret)}.`;
}

function connectCommand(cluster: EtcdCluster, { namespace, etcdUser, user = '' }: ClientSecret): string {
  if (etcdUser !== undefined) return `kubectl etcdc connect etcduser/${etcdUser} -n ${namespace}`;
  const login = isAuthOn(cluster) ? ` --user=${shellQuote(user)}` : '';
  return `kubectl etcdc connect etcdcluster/${cluster.metadata?.name ?? ''} -n ${namespace}${login}`;
}

/** `pods`: those that read a Secret of this user. */
export function adviseUser(
  { cluster, secrets }: AdviceContext,
  { cause, user }: RefusedUser,
  pods: readonly PodSummary[],
): Advice {
  const name = quoteIfUnusual(user);
  const own = secrets.filter((secret) => secret.user === user);
  const owner = own.find(({ etcdUser }) => etcdUser !== undefined);
  const users = `\`${pluginCommandFor(cluster, 'users')}\``;
  const commands = [...new Set(pods.map(({ restartCommand }) => `\`${restartCommand}\``))];
  const restart = commands.length === 0 ? 'restart it' : `restart it: ${formatShortList(commands)}`;
  const current = `Give it the Secret of a user that ${users} lists. If its Secret has a new login, ${restart}.`;
  const advice = (message: string, action: string): Advice => ({ cause, message, action });
  if (user === '')
    return advice('It names no user: it sends no password, and its certificate has no common name.', current);
  switch (cause) {
    case 'UnknownUser': {
      const message = `It logs in as the user ${name}, which etcd does not have.`;
      if (owner !== undefined)
        return advice(message, `\`kubectl describe etcduser ${owner.etcdUser ?? ''} -n ${owner.namespace}\` says why.`);
      if (isInSpec(cluster, user))
        return advice(
          message,
          `The spec has it now. If this goes on, \`${pluginCommandFor(cluster, 'status')}\` says why.`,
        );
      return advice(message, user === clientUser ? admitClientAdvice(cluster) : current);
    }
    case 'LoginFailed': {
      const secret = owner ?? own.find(({ keys }) => !keys.includes('ca.crt'));
      if (secret === undefined) return advice(`etcd has no user ${name} with this password.`, current);
      const keys = formatList(secret.keys.filter((key) => !keyRoles.has(key)).map(quoteIfUnusual));
      const action =
        keys === ''
          ? `Send no password, and use ${formatKeys(secret)}, from the Secret ${secret.namespace}/${secret.name}.`
          : `Use ${keys} from the Secret ${secret.namespace}/${secret.name}. If it uses that already, ${restart}.`;
      return advice(`Its password for the user ${name} is wrong.`, action);
    }
    case 'PermissionDenied': {
      const place = owner
        ? `spec.permissions of the EtcdUser ${owner.namespace}/${owner.etcdUser ?? ''}`
        : 'a role of that user in spec.auth.roles';
      return advice(
        `The user ${name} has no permission for its write.`,
        `Write only the keys that ${users} shows, or add a permission to ${place}.`,
      );
    }
  }
}

/** For the certificate in `NAME-client-tls`, whose user exists only if the spec lists it. */
function admitClientAdvice({ metadata, spec }: EtcdCluster): string {
  const user = { name: clientUser, roles: ['root'] };
  // A merge patch would replace the list, and a JSON patch needs its parent.
  const [type, change] = spec.auth?.users?.length
    ? ['json', [{ op: 'add', path: '/spec/auth/users/-', value: user }]]
    : ['merge', { spec: { auth: { enabled: true, users: [user] } } }];
  const patch = `kubectl patch ${clusterResource} ${metadata?.name ?? ''} -n ${metadata?.namespace ?? ''} --type=${type} -p '${JSON.stringify(change)}'`;
  return `Give all rights to each client with this certificate: \`${patch}\`. Or give it the Secret of an EtcdUser.`;
}

const isInSpec = ({ spec }: EtcdCluster, user: string | undefined): boolean =>
  (spec.auth?.users ?? []).some(({ name }) => name === user);
