// The namespace of one run: it enforces the restricted Pod Security level, and is gone afterwards with its volumes.
import { ApiError, pathOf, type Api } from './api.ts';
import { claimKind, etcdClusters, namespaces, podKind, volumes } from './kinds.ts';
import { until } from './wait.ts';

/** Creates the namespace of a scenario, with the restricted Pod Security level enforced. */
export async function createNamespace(api: Api, name: string): Promise<void> {
  const labels = { 'etcdoperator.dev/e2e': 'true', 'pod-security.kubernetes.io/enforce': 'restricted' };
  await api.create(namespaces, { metadata: { name, labels } });
}

/**
 * Deletes a namespace, and waits until it and every volume that was claimed from it are gone. Its content goes first: a
 * namespace that is deleted with Pods in it is checked again only after half of their grace period.
 */
export async function removeNamespace(api: Api, name: string): Promise<void> {
  for (const kind of [etcdClusters, podKind, claimKind]) {
    await api.raw('DELETE', `${pathOf(kind, { namespace: name })}?gracePeriodSeconds=1`);
  }
  await waitUntilGone(`the Pods, claims and volumes of ${name}`, async () => [
    ...(await deleteRemainingPods(api, name)),
    ...(await api.list(claimKind, { namespace: name })).map(({ metadata }) => `claim ${metadata.name}`),
    ...(await volumesOf(api, name)),
  ]);
  await api.delete(namespaces, { name });
  await waitUntilGone(`the namespace ${name}`, () => describeRemaining(api, name));
}

/**
 * Deletes the Pods that a controller has created meanwhile, because even a failed one keeps its claim. Resolves to all
 * that were still there.
 */
async function deleteRemainingPods(api: Api, namespace: string): Promise<string[]> {
  const pods = (await api.list(podKind, { namespace })).map(({ metadata }) => metadata);
  for (const { name, deletionTimestamp } of pods)
    if (deletionTimestamp === undefined) await api.delete(podKind, { namespace, name }, { gracePeriodSeconds: 1 });
  return pods.map(({ name }) => `Pod ${name}`);
}

/** Polls until `left` lists no remaining object. */
function waitUntilGone(what: string, left: () => Promise<string[]>): Promise<boolean> {
  return until(`${what} to be gone`, async () => {
    const found = await left();
    return found.length === 0 ? { is: true } : { seen: found.join('; ') };
  });
}

/** The phase and conditions of a namespace that is being deleted, as text. Empty once it is gone. */
async function describeRemaining(api: Api, name: string): Promise<string[]> {
  try {
    const { status } = await api.get(namespaces, { name });
    const why = (status?.conditions ?? []).filter((one) => one.status === 'True').map((one) => one.message);
    return [`namespace ${status?.phase}: ${why.join(', ')}`];
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return [];
    throw error;
  }
}

/** The name and phase of each PersistentVolume that was claimed from this namespace. */
async function volumesOf(api: Api, namespace: string): Promise<string[]> {
  const all = await api.list(volumes, {});
  return all
    .filter(({ spec }) => spec?.claimRef?.namespace === namespace)
    .map(({ metadata, status }) => `volume ${metadata.name} ${status?.phase}`);
}
