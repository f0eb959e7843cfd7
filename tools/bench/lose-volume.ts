// A member loses its volume for ever.
import type { Api } from '../../test/support/e2e/api.ts';
import { claimKind, podKind, volumes } from '../../test/support/e2e/kinds.ts';

/** Deletes PVC, PersistentVolume and Pod at once, although they are in use. PVC and Pod have the name of the member. */
export async function loseVolume(api: Api, at: { readonly namespace: string; readonly name: string }): Promise<void> {
  const { spec } = await api.get(claimKind, at);
  const volume = { name: spec?.volumeName ?? '' };
  await Promise.all([
    api.delete(claimKind, at),
    api.delete(volumes, volume).then(() => api.patch(volumes, volume, { metadata: { finalizers: null } })),
    api.delete(podKind, at, { gracePeriodSeconds: 1 }),
  ]);
}
