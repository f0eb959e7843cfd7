// The value of the label `partOf` on an object that can be in another namespace than its cluster. Pure.
import type { Name } from '../../kube/kube.ts';
import { hash } from '../../values/hash.ts';

const maxLabelValueLength = 63;

/**
 * In another namespace it is NAME.NAMESPACE, because that one can have a cluster with the same name. If this is too
 * long for a label, a hash replaces the namespace.
 */
export function partOfValue({ namespace, name }: Required<Name>, objectNamespace: string): string {
  if (namespace === objectNamespace) return name;
  const qualified = `${name}.${namespace}`;
  return qualified.length <= maxLabelValueLength ? qualified : `${name}.${hash(namespace).slice(0, 12)}`;
}
