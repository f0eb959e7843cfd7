// The writes of the EtcdUser controller: one Secret for each step. Only here does it hold keys and passwords.
import { clusterOfUser } from '../../crd/helpers/access.ts';
import { partOfValue } from '../../crd/helpers/part-of.ts';
import { withRemovals, withTemplate } from '../../crd/helpers/secret-template.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { etcdUsers } from '../../crd/kinds.ts';
import { annotations, labels } from '../../crd/labels.ts';
import { KubeError } from '../../errors.ts';
import type { Kube } from '../../kube/kube.ts';
import { secretKind, type ObjectMeta } from '../../kube/objects.ts';
import { certificateFacts } from '../../pki/certificate.ts';
import { issueLeaf } from '../../pki/issue.ts';
import { encodeSecretData } from '../../pki/secret-data.ts';
import type { GuardedWriter } from '../runtime/status.ts';
import type { ObservedUserSecret } from './observed.ts';
import { readTrustedIssuer, deriveUserPassword, type UserSources } from './offer.ts';
import type { UserPlan, WriteSecretStep } from './plan.ts';
import { userSecretLabels, userSecretNameOf, userSecretType } from './secret.ts';

export async function actOnUser(
  sources: UserSources,
  { kube, mayWrite }: GuardedWriter,
  user: EtcdUser,
  { step }: UserPlan,
): Promise<void> {
  if (step === undefined) return;
  const { namespace = '' } = user.metadata ?? {};
  mayWrite(namespace);
  if (step.kind === 'Delete') return kube.delete(secretKind, { namespace, name: step.name }, step.uid);
  if (step.kind === 'Adopt') return adoptSecret(kube, user, step.found);
  const login = { ...(await passwordFor(sources, user, step)), ...(await keyPairFor(sources, user, step)) };
  await writeSecret(kube, user, step, encodeSecretData({ ...step.values, ...login })).catch(
    rethrowWebhookFailureAsInvalid,
  );
}

/** Makes the EtcdUser the owner of this Secret, and leaves its values. */
async function adoptSecret(kube: Kube, user: EtcdUser, found: ObservedUserSecret): Promise<void> {
  const { uid, resourceVersion, replacements } = found;
  const at = { namespace: user.metadata?.namespace ?? '', name: userSecretNameOf(user) };
  const metadata = { ...secretMetadata(user, { replacements }), uid, resourceVersion };
  await kube.patch(secretKind, at, { metadata }).catch(rethrowWebhookFailureAsInvalid);
}

/** Rethrows a failed webhook call as Invalid. It looks like an outage of Kubernetes, but only a person ends it. */
function rethrowWebhookFailureAsInvalid(error: unknown): never {
  const isOfWebhook = error instanceof KubeError && error.message.includes('failed calling webhook');
  throw isOfWebhook ? new KubeError('Invalid', error.message, { cause: error }) : error;
}

/** Creates an EtcdUser's Secret, or patches the one that was read if it has not changed since. */
function writeSecret(
  kube: Kube,
  user: EtcdUser,
  step: WriteSecretStep,
  data: Record<string, string>,
): Promise<unknown> {
  const at = { namespace: user.metadata?.namespace ?? '', name: userSecretNameOf(user) };
  const metadata = withTemplate(secretMetadata(user, step), user.spec.secretTemplate);
  if (step.found === undefined)
    return kube.create(secretKind, {
      apiVersion: 'v1',
      kind: 'Secret',
      type: userSecretType,
      metadata: { ...at, ...metadata },
      data,
    });
  const { uid, resourceVersion, lastTemplate } = step.found;
  return kube.patch(secretKind, at, {
    metadata: withRemovals({ ...metadata, uid, resourceVersion }, lastTemplate),
    data: { password: null, ...data },
  });
}

/**
 * The Secret's labels, annotation and owners. No `blockOwnerDeletion`: some clusters allow that only to those who can
 * change the owner's finalizers.
 */
function secretMetadata(
  user: EtcdUser,
  { found, replacements }: Pick<WriteSecretStep, 'found' | 'replacements'>,
): ObjectMeta {
  const { namespace = '', name = '', uid = '' } = user.metadata ?? {};
  const others = (found?.owners ?? []).filter((owner) => owner.uid !== uid);
  const controller = !others.some((owner) => owner.controller === true);
  return {
    labels: { ...userSecretLabels(user), [labels.partOf]: partOfValue(clusterOfUser(user), namespace) },
    annotations: { [annotations.replacements]: String(replacements) },
    ownerReferences: [{ apiVersion: etcdUsers.apiVersion, kind: etcdUsers.kind, name, uid, controller }, ...others],
  };
}

/** The Conflict for a cluster's CA or password seed that has changed since it was observed. */
const changedError = (what: string): KubeError =>
  new KubeError('Conflict', `the ${what} of the cluster has just changed`);

/** The `password` entry of an EtcdUser's Secret, derived from the cluster's seed. Empty if it has none. */
async function passwordFor(
  sources: UserSources,
  user: EtcdUser,
  step: WriteSecretStep,
): Promise<Record<string, string>> {
  if (step.password === undefined) return {};
  const password = await deriveUserPassword(sources, user, step.password);
  if (password === undefined) throw changedError('seed');
  return { password };
}

/** Issues the client certificate and key for an EtcdUser's Secret. Empty if it keeps those that it has. */
async function keyPairFor(
  sources: UserSources,
  user: EtcdUser,
  step: WriteSecretStep,
): Promise<Record<string, string>> {
  if (step.certificate === 'Keep') return {};
  const { commonName, issuer, ...lifetime } = step.certificate;
  const authority = await readTrustedIssuer(sources, clusterOfUser(user));
  if (authority === undefined || certificateFacts(authority.certificate)?.digest !== issuer) throw changedError('CA');
  const pair = await issueLeaf(authority, { commonName, names: [], ...lifetime });
  return { 'tls.crt': pair.certificate, 'tls.key': pair.key };
}
