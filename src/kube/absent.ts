// Reads an object that possibly does not exist.
import { KubeError } from '../errors.ts';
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
