// Lets server-side apply empty an object of a spec again. Kubernetes 1.34 and earlier leave null when apply removes the
// last key, and then refuse that null. Why these keywords: docs/decisions/0050-empty-objects.md
import type { TSchema } from '@sinclair/typebox';

/** Sections of an EtcdCluster that mean the same when they are empty or absent. The default replaces the null. */
export const emptySections = { backup: {}, bootstrap: {}, maintenance: {}, pod: {} };

/** Sections that must not exist by default, and whose fields can have several managers. Null is read as absent. */
export const nullableSections = ['auth', 'tls'];

/** Adds the keywords to each object below `spec` that can be empty. `path`: below the spec. */
export function withRevertibleObjects(schema: Readonly<Record<string, unknown>>, path = ''): Record<string, unknown> {
  const keywords = path === '' ? {} : keywordsFor(schema, path);
  if ('x-kubernetes-map-type' in keywords || schema['x-kubernetes-list-type'] === 'atomic')
    return { ...schema, ...keywords };
  const { properties, items }: { properties?: Record<string, TSchema>; items?: TSchema } = schema;
  const fields = Object.entries(properties ?? {}).map(([name, field]) => [
    name,
    withRevertibleObjects(field, path === '' ? name : `${path}.${name}`),
  ]);
  return {
    ...schema,
    ...keywords,
    ...(properties && { properties: Object.fromEntries(fields) }),
    ...(items && { items: withRevertibleObjects(items, `${path}[]`) }),
  };
}

function keywordsFor({ type, required, default: byDefault }: Readonly<Record<string, unknown>>, path: string): object {
  if (path in emptySections) return { default: {} };
  if (nullableSections.includes(path)) return { nullable: true };
  // The default of `resources` differs from its empty value.
  const needsNothing = type !== 'object' || required !== undefined || (byDefault !== undefined && path !== 'resources');
  // Apply replaces an atomic object as a whole. A default would change the Pod hash of each cluster.
  return needsNothing || path === 'standby' ? {} : { 'x-kubernetes-map-type': 'atomic' };
}
