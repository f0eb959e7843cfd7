// Helpers that tolerate expected API errors: an object that does not exist, or a request that is not allowed.
import { isKubeRejection, KubeError } from '../errors.ts';
import type { Kube } from './kube.ts';
import { namespaceKind } from './objects.ts';

/** Awaits a read, and returns undefined on NotFound. Throws every other error. */
export async function orAbsent<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof KubeError && error.code === 'NotFound') return undefined;
    throw error;
  }
}

/** Awaits a read, and returns undefined on NotFound (also: the CRD is not installed) or Forbidden. */
export async function orAbsentOrForbidden<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof KubeError && (error.code === 'NotFound' || error.code === 'Forbidden')) return undefined;
    throw error;
  }
}

/** Whether the namespace is being deleted. False also if the operator is not allowed to read it. */
export async function isNamespaceBeingDeleted(kube: Kube, name: string): Promise<boolean> {
  const found = await orAbsentOrForbidden(kube.get(namespaceKind, { name }));
  return found?.metadata?.deletionTimestamp !== undefined;
}

/** Awaits an optional write, and ignores a refusal: a quota, a policy or an older role can refuse it. */
export async function ignoreRefusal(write: Promise<unknown>): Promise<void> {
  try {
    await write;
  } catch (error) {
    if (!isKubeRejection(error)) throw error;
  }
}
