// The proxy variables of a member's etcd, after admission. Pure.
import type { Pod } from '../../../kube/objects.ts';
import { etcdContainerName } from '../desired/container.ts';
import { noProxyVariables } from '../desired/no-proxy.ts';

/**
 * The entries of the NO_PROXY that etcd obeys. Empty if it has none, or gets them by `valueFrom`. Undefined if the Pod
 * names no proxy.
 */
export function proxyExceptionsOf({ spec }: Pod): readonly string[] | undefined {
  const env = spec?.containers.find(({ name }) => name === etcdContainerName)?.env ?? [];
  // Of two variables with one name, the container gets the later one.
  const firstSet = (names: readonly string[]) =>
    names.map((name) => env.findLast((each) => each.name === name)).find((each) => each?.value || each?.valueFrom);
  if (firstSet(['HTTPS_PROXY', 'https_proxy', 'HTTP_PROXY', 'http_proxy']) === undefined) return undefined;
  return (
    firstSet(noProxyVariables)
      ?.value?.split(',')
      .map((entry) => entry.trim().toLowerCase()) ?? []
  );
}
