// Lists the objects of a kind, in the namespace of the command line or in all.
import { apiVersion, group } from '../crd/kinds.ts';
import type { Kind, KubeObject } from '../kube/objects.ts';
import { collectionPath } from '../kube/paths.ts';
import { KubectlError, type Kubectl } from './kubectl.ts';

export interface ListScope {
  readonly allNamespaces?: boolean;
  readonly fieldSelector?: string;
}

/** Rejects with KubectlError. */
export async function listObjects<T extends KubeObject>(
  kubectl: Kubectl,
  kind: Kind<T>,
  { allNamespaces = false, fieldSelector }: ListScope,
  options?: { readonly quiet: true },
): Promise<readonly T[]> {
  const resource = kind.apiVersion === apiVersion ? `${kind.plural}.${group}` : kind.plural;
  const selector = fieldSelector === undefined ? [] : [`--field-selector=${fieldSelector}`];
  // `--output=json` takes kubectl seconds for a thousand objects. But `--raw` does not know the default namespace.
  const args = allNamespaces
    ? ['get', `--raw=${collectionPath(kind, {}, { fieldSelector })}`]
    : ['get', resource, ...selector, '--output=json'];
  return JSON.parse(await kubectl.read(args, options)).items;
}

/** Like `listObjects`, but silent and undefined if kubectl fails, mostly for lack of a permission. */
export const tryListObjects = <T extends KubeObject>(
  kubectl: Kubectl,
  kind: Kind<T>,
  scope: ListScope,
): Promise<readonly T[] | undefined> =>
  listObjects(kubectl, kind, scope, { quiet: true }).catch((error: unknown) => {
    if (error instanceof KubectlError) return undefined;
    throw error;
  });
