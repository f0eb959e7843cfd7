// The writes of the EtcdUser controller: one Secret for each step. Only here does it hold keys and passwords.
import { clusterOfUser } from '../../crd/helpers/access.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { etcdUsers } from '../../crd/kinds.ts';
import { annotations } from '../../crd/labels.ts';
import { KubeError } from '../../errors.ts';
import type { Kube } from '../../kube/kube.ts';
import { secrets, type ObjectMeta } from '../../kube/objects.ts';
import { earlierMs } from '../../pki/authority.ts';
import { certificateFacts } from '../../pki/certificate.ts';
import { issueLeaf } from '../../pki/issue.ts';
import { encode } from '../../pki/secret-data.ts';
import type { Writer } from '../runtime/status.ts';
import { issuerOf, passwordOf, type UserSources } from './offer.ts';
import type { UserPlan, Write } from './plan.ts';
import { secretLabels, secretNameOf, secretType } from './secret.ts';

export async function actOnUser(
  sources: UserSources,
  { kube, mayWrite }: Writer,
  user: EtcdUser,
  { step }: UserPlan,
): Promise<void> {
  if (step === undefined) return;
  const { namespace = '' } = user.metadata ?? {};
  mayWrite(namespace);
  if (step.kind === 'Delete') return kube.delete(secrets, { namespace, name: step.name }, step.uid);
  const login = { ...(await passwordFor(sources, user, step)), ...(await pairFor(sources, user, step)) };
  await write(kube, user, step, encode({ ...step.values, ...login })).catch(asRefusal);
}

/** Rethrows a failed webhook call as Invalid. It looks like an outage of Kubernetes, but only a person ends it. */
function asRefusal(error: unknown): never {
  const isOfWebhook = error instanceof KubeError && error.message.includes('failed calling webhook');
  throw isOfWebhook ? new KubeError('Invalid', error.message, { cause: error }) : error;
}

function write(kube: Kube, user: EtcdUser, step: Write, data: Record<string, string>): Promise<unknown> {
  const at = { namespace: user.metadata?.namespace ?? '', name: secretNameOf(user) };
  const metadata = marks(user, step);
  if (step.found === undefined)
    return kube.create(secrets, {
      apiVersion: 'v1',
      kind: 'Secret',
      type: secretType,
      metadata: { ...at, ...metadata },
      data,
    });
  const { uid, resourceVersion } = step.found;
  return kube.patch(secrets, at, {
    metadata: { ...metadata, uid, resourceVersion },
    data: { password: null, ...data },
  });
}

/** The Secret's labels, annotation and owners. No `blockOwnerDeletion`: some clusters allow that only to those who can change the owner's finalizers. */
function marks(user: EtcdUser, { found, replacements }: Write): ObjectMeta {
  const { name = '', uid = '' } = user.metadata ?? {};
  const others = (found?.owners ?? []).filter((owner) => owner.uid !== uid);
  const controller = !others.some((owner) => owner.controller === true);
  return {
    labels: secretLabels(user),
    annotations: { [annotations.replacements]: String(replacements) },
    ownerReferences: [{ apiVersion: etcdUsers.apiVersion, kind: etcdUsers.kind, name, uid, controller }, ...others],
  };
}

const changed = (what: string): KubeError => new KubeError('Conflict', `the ${what} of the cluster has just changed`);

async function passwordFor(sources: UserSources, user: EtcdUser, step: Write): Promise<Record<string, string>> {
  if (step.password === undefined) return {};
  const password = await passwordOf(sources, user, step.password);
  if (password === undefined) throw changed('seed');
  return { password };
}

async function pairFor(sources: UserSources, user: EtcdUser, step: Write): Promise<Record<string, string>> {
  if (step.certificate === 'Keep') return {};
  const { commonName, issuer, now, endsAt } = step.certificate;
  const authority = await issuerOf(sources, clusterOfUser(user));
  if (authority === undefined || certificateFacts(authority.certificate)?.digest !== issuer) throw changed('CA');
  const pair = await issueLeaf(authority, { commonName, names: [], startsAt: now - earlierMs, endsAt });
  return { 'tls.crt': pair.certificate, 'tls.key': pair.key };
}
