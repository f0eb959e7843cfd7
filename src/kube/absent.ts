// Reads an object that possibly does not exist, and writes what is possibly not allowed.
import { isRefusal, KubeError } from '../errors.ts';
import type { Kube } from './kube.ts';
import { namespaces } from './objects.ts';

/** Undefined if the object does not exist. Throws every other error. */
export async function orAbsent<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof KubeError && error.code === 'NotFound') return undefined;
    throw error;
  }
}

/** Undefined also if the operator is not allowed to read the object, or if its CRD is not installed. */
export async function orUnknown<T>(answer: Promise<T>): Promise<T | undefined> {
  try {
    return await answer;
  } catch (error) {
    if (error instanceof KubeError && (error.code === 'NotFound' || error.code === 'Forbidden')) return undefined;
    throw error;
  }
}

/** False also if the operator is not allowed to read the namespace. */
export async function isNamespaceEnding(kube: Kube, name: string): Promise<boolean> {
  const found = await orUnknown(kube.get(namespaces, { name }));
  return found?.metadata?.deletionTimestamp !== undefined;
}

/** For a write that the work can do without: a quota, a policy or an older role can refuse it. */
export async function unlessRefused(write: Promise<unknown>): Promise<void> {
  try {
    await write;
  } catch (error) {
    if (!isRefusal(error)) throw error;
  }
}
