// Creates the Pod of an agent.
import { labels } from '../../crd/labels.ts';
import { isRefusal, KubeError } from '../../errors.ts';
import type { Kube } from '../../kube/kube.ts';
import { pods, serviceAccounts, type Pod } from '../../kube/objects.ts';
import { besideOthers, sharingLabels, storeClaimOf } from './node.ts';
import type { PodVariants } from './pod.ts';

/** Creates the first variant of the Pod that Kubernetes accepts. */
export function createOneOf(
  kube: Kube,
  { larger, pod, ifRefused, withoutPriority, accountOfToday }: PodVariants,
): Promise<Pod> {
  const instead = (other: Pod | undefined, error: unknown): Promise<Pod> => {
    if (other === undefined || !isRefusal(error)) throw error;
    return createAgentPod(kube, other, accountOfToday);
  };
  return createAgentPod(kube, larger ?? pod, accountOfToday)
    .catch((error: unknown) => instead(larger && pod, error))
    .catch((error: unknown) => instead(ifRefused, error))
    .catch((error: unknown) =>
      // A policy that demands a priority would hide the cause.
      instead(withoutPriority, error).catch((last: unknown) => {
        throw isRefusal(last) ? error : last;
      }),
    );
}

export const createAgentPod = (kube: Kube, pod: Pod, accountOfToday?: string): Promise<Pod> =>
  placed(kube, pod).then((each) => withAccount(kube, each, accountOfToday));

/** Adds the affinity to a recorder whose labels say that the store's volume is for one node. Without such a Pod, an agent runs anywhere. */
function placed(kube: Kube, pod: Pod): Promise<Pod> {
  const claim = storeClaimOf(pod);
  const { namespace = '', labels: its = {} } = pod.metadata ?? {};
  if (claim === undefined || its[labels.records] !== undefined) return Promise.resolve(pod);
  return kube
    .list(pods, { namespace, labels: sharingLabels(claim), cached: true })
    .then(({ items }) => (items.length === 0 ? pod : besideOthers(pod, claim)));
}

/**
 * Creates the Pod, with `accountOfToday` if the ServiceAccount that took the snapshot is gone. The refusal tells that, also if the operator is not allowed to
 * read ServiceAccounts.
 */
function withAccount(kube: Kube, pod: Pod, accountOfToday?: string): Promise<Pod> {
  return withPullSecrets(kube, pod).catch((error: unknown) => {
    const { spec } = pod;
    const name = spec?.serviceAccountName ?? '';
    const isGone = isRefusal(error) && String(error).includes(`serviceaccount "${name}" not found`);
    if (!isGone || spec === undefined || accountOfToday === undefined || accountOfToday === name) throw error;
    return withPullSecrets(kube, { ...pod, spec: { ...spec, serviceAccountName: accountOfToday } });
  });
}

/**
 * Creates the Pod with the pull Secrets of its ServiceAccount added, which Kubernetes does only if the Pod names none. Ours must not displace them: those of
 * the operator are possibly not in this namespace.
 */
function withPullSecrets(kube: Kube, pod: Pod): Promise<Pod> {
  const { metadata: { namespace = '' } = {}, spec } = pod;
  if (spec?.imagePullSecrets === undefined) return kube.create(pods, pod);
  const { imagePullSecrets: own, serviceAccountName = '' } = spec;
  return kube
    .get(serviceAccounts, { namespace, name: serviceAccountName === '' ? 'default' : serviceAccountName })
    .then(({ imagePullSecrets = [] }) => imagePullSecrets, noneIfUnknown)
    .then((more) => more.filter(({ name }) => !own.some((each) => each.name === name)))
    .then((more) => kube.create(pods, { ...pod, spec: { ...spec, imagePullSecrets: [...own, ...more] } }));
}

/** No pull Secrets if the ServiceAccount cannot be read. If it does not exist, Kubernetes refuses the Pod and says so. */
function noneIfUnknown(error: unknown): never[] {
  if (isRefusal(error) || (error instanceof KubeError && error.code === 'NotFound')) return [];
  throw error;
}
