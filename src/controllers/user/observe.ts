// One observation of an EtcdUser. Its Secret is read by its name, and counts only as far as the cluster confirms it: a
// tenant can edit it.
import { resolveUserAccess, clusterOfUser } from '../../crd/helpers/access.ts';
import { withDefaults } from '../../crd/defaults.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { maxUserBytes } from '../../crd/helpers/accounts.ts';
import { passwordOfLogin } from '../../crd/helpers/grants.ts';
import { templateAnnotationOf, templateAnnotationOn } from '../../crd/helpers/secret-template.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { etcdUsers } from '../../crd/kinds.ts';
import { annotations, labels } from '../../crd/labels.ts';
import { isKubeRejection, KubeError } from '../../errors.ts';
import { isNamespaceBeingDeleted, orAbsent } from '../../kube/absent.ts';
import type { Name } from '../../kube/kube.ts';
import { hasNoOwner, secretKind, type Secret } from '../../kube/objects.ts';
import {
  splitPEMCertificates,
  certificateFacts,
  certificateCommonName,
  isSignedByCA,
  type CertificateFacts,
} from '../../pki/certificate.ts';
import { secretFieldText, keyPairOf } from '../../pki/secret-data.ts';
import { memoizeByObject } from '../../values/memo.ts';
import { joinKey } from '../../values/object-key.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { readClock } from '../../kube/operator-clock.ts';
import type { ObservedUser, ObservedUserSecret } from './observed.ts';
import { readClusterOffer, deriveUserPassword, type UserSources } from './offer.ts';
import { userCommonNameOf, publicSecretValues, userSecretLabels, userSecretNameOf, userSecretType } from './secret.ts';

/** Reads an EtcdUser and all that it depends on. Undefined if it does not exist, or is being deleted. */
export async function observeUser(sources: UserSources, at: Required<Name>): Promise<ObservedUser | undefined> {
  const user = await orAbsent(sources.kube.get(etcdUsers, at));
  if (user === undefined) sources.onGone(joinKey(at.namespace, at.name));
  return user === undefined || user.metadata?.deletionTimestamp !== undefined
    ? undefined
    : observeUserDependencies(sources, user);
}

/**
 * Reads the cluster and Secrets that an EtcdUser depends on. A refused read or an unwatched namespace is recorded in
 * the observation, not thrown.
 */
export async function observeUserDependencies(sources: UserSources, user: EtcdUser): Promise<ObservedUser> {
  const { namespaces, now } = sources;
  const alone = { now: now(), user, access: resolveUserAccess(user, undefined) };
  if (namespaces.length > 0 && !namespaces.includes(clusterOfUser(user).namespace))
    return { ...alone, isUnwatched: true };
  try {
    return await withSecrets(sources, await withCluster(sources, user));
  } catch (error) {
    if (!(error instanceof KubeError) || !isKubeRejection(error)) throw error;
    return { ...alone, unreadable: error.message };
  }
}

const withSpecDefaults = memoizeByObject((found: EtcdCluster): EtcdCluster => ({
  ...found,
  spec: withDefaults(found.spec),
}));

/**
 * Begins an EtcdUser's observation: reads its cluster, resolves its access, and reads what the cluster provides for it.
 */
async function withCluster(sources: UserSources, user: EtcdUser): Promise<ObservedUser> {
  const found = await sources.clusters.get(clusterOfUser(user));
  const cluster = found && withSpecDefaults(found);
  const access = resolveUserAccess(user, cluster);
  const isRefused = cluster === undefined || access.refusal !== undefined;
  const offer = isRefused ? undefined : await readClusterOffer(sources, cluster, user, access);
  const { namespace = '' } = user.metadata ?? {};
  const bytes = namespace === clusterOfUser(user).namespace ? 0 : sources.budgets.sizes.bytesIn(etcdUsers, namespace);
  const isOversized = bytes > maxUserBytes || undefined;
  return withoutUndefined<ObservedUser>({ ...readClock(sources), user, access, offer, isOversized });
}

/** Adds an EtcdUser's Secret to its observation, and the one under an earlier `secretName`. */
async function withSecrets(sources: UserSources, o: ObservedUser): Promise<ObservedUser> {
  const { namespace = '' } = o.user.metadata ?? {};
  const found = await orAbsent(sources.kube.get(secretKind, { namespace, name: userSecretNameOf(o.user) }));
  if (found === undefined)
    return (await isNamespaceBeingDeleted(sources.kube, namespace)) ? { ...o, isNamespaceEnding: true } : o;
  const [secret, formerSecret] = await Promise.all([
    observeSecret(sources, o, found),
    readFormerSecret(sources, o.user),
  ]);
  return withoutUndefined<ObservedUser>({ ...o, secret, formerSecret });
}

/** Reads the EtcdUser's Secret under an earlier `secretName`, if that is left to delete. */
async function readFormerSecret({ kube }: UserSources, user: EtcdUser): Promise<ObservedUser['formerSecret']> {
  const name = formerSecretNameOf(user);
  if (name === undefined) return undefined;
  const found = await orAbsent(kube.get(secretKind, { namespace: user.metadata?.namespace ?? '', name }));
  if (found === undefined || secretOwnership(user, found) !== 'ThisUser') return undefined;
  const { uid = '', deletionTimestamp } = found.metadata ?? {};
  return deletionTimestamp === undefined ? { name, uid } : undefined;
}

function formerSecretNameOf(user: EtcdUser): string | undefined {
  const name = user.status?.binding?.name;
  return name === userSecretNameOf(user) ? undefined : name;
}

const isOwner = (user: EtcdUser, { metadata }: Secret): boolean =>
  metadata?.ownerReferences?.some(({ uid }) => uid === user.metadata?.uid) === true;

/**
 * Whose Secret this is: this user's, an earlier one's of the same name, or others'. The status remembers a Secret whose
 * owner somebody has removed.
 */
function secretOwnership(user: EtcdUser, secret: Secret): ObservedUserSecret['belongsTo'] {
  if (secret.type !== userSecretType) return 'Others';
  if (isOwner(user, secret) || secret.metadata?.uid === user.status?.secret?.uid) return 'ThisUser';
  if (isOrphanOf(user, secret)) return 'Nobody';
  return namesOnlyUser(secret, user.metadata?.name) ? 'EarlierUser' : 'Others';
}

/** Whether the label and all owners of the Secret have this name. */
const namesOnlyUser = ({ metadata }: Secret, name: string | undefined): boolean =>
  metadata?.labels?.[labels.user] === name && (metadata?.ownerReferences ?? []).every((owner) => owner.name === name);

/** Whether the Secret has no owner, and the operator has written it for an EtcdUser with this name and cluster. */
const isOrphanOf = (user: EtcdUser, secret: Secret): boolean =>
  hasNoOwner(secret) &&
  isLabelledFor(user, secret) &&
  secretFieldText(secret.data, 'host').startsWith(`${user.spec.cluster.name}-client.`);

const isLabelledFor = (user: EtcdUser, { metadata }: Secret): boolean =>
  Object.entries(userSecretLabels(user)).every(([name, value]) => metadata?.labels?.[name] === value);

/** Parses an EtcdUser's Secret and checks its password and certificate, leaving out the confidential values. */
async function observeSecret(sources: UserSources, o: ObservedUser, secret: Secret): Promise<ObservedUserSecret> {
  const { user, offer } = o;
  const { uid = '', resourceVersion = '', ownerReferences = [] } = secret.metadata ?? {};
  const { data } = secret;
  const turn = passwordOfLogin(offer?.grant?.given?.current);
  const password = turn && (await deriveUserPassword(sources, user, turn));
  const open = Object.keys(publicSecretValues(user, '', ''));
  return withoutUndefined<ObservedUserSecret>({
    uid,
    resourceVersion,
    belongsTo: secretOwnership(user, secret),
    ...marksOf(user, secret),
    lastTemplate: templateAnnotationOn(secret.metadata),
    owners: ownerReferences,
    values: Object.fromEntries(open.map((key) => [key, secretFieldText(data, key)])),
    keys: Object.keys(data ?? {}),
    hasPassword: password === secretFieldText(data, 'password'),
    certificate: validCertificateOf(secret, o),
  });
}

/** Whether an EtcdUser's Secret has the operator's labels and owner, and its count of credential replacements. */
function marksOf(user: EtcdUser, secret: Secret): Pick<ObservedUserSecret, 'isMarked' | 'replacements'> {
  const { annotations: annotated = {} } = secret.metadata ?? {};
  const hasTemplate = templateAnnotationOn(secret.metadata) === templateAnnotationOf(user.spec.secretTemplate);
  return {
    isMarked: isLabelledFor(user, secret) && isOwner(user, secret) && hasTemplate,
    replacements: Number(annotated[annotations.replacements]),
  };
}

/** The certificate in an EtcdUser's Secret, if it has the right common name and a CA of the cluster has signed it. */
function validCertificateOf({ data }: Secret, { offer }: ObservedUser): CertificateFacts | undefined {
  const { certificate } = keyPairOf(data, 'tls') ?? {};
  const login = offer?.grant?.given?.current;
  if (certificate === undefined || login === undefined) return undefined;
  if (certificateCommonName(certificate) !== userCommonNameOf(login)) return undefined;
  const isOurs = splitPEMCertificates(offer?.authorities ?? '').some((authority) =>
    isSignedByCA(certificate, authority),
  );
  return isOurs ? certificateFacts(certificate) : undefined;
}
