// Strips objects before the operator keeps them in memory. Pure.
import type { KubeObject } from './objects.ts';

/**
 * The Kubernetes object without `managedFields`: they are up to half of the bytes, and the operator keeps these objects
 * in memory.
 */
export function withoutManagedFields<T extends KubeObject>(object: T): T {
  const { managedFields: _, ...metadata } = object.metadata ?? {};
  return { ...object, metadata };
}
