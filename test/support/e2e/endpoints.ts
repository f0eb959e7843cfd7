// The members behind a client Service, as its EndpointSlices have them.
import type { ScenarioRun } from './scenario.ts';

interface Endpoint {
  readonly conditions: { readonly ready: boolean };
  readonly targetRef: { readonly name: string; readonly uid: string };
}

/** Ready or not. */
export async function clientEndpoints({ api, namespace }: ScenarioRun, cluster: string): Promise<readonly Endpoint[]> {
  const path = `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices?labelSelector=kubernetes.io/service-name=${cluster}-client`;
  const { items }: { items: { endpoints: Endpoint[] | null }[] } = JSON.parse(await api.raw('GET', path));
  return items.flatMap(({ endpoints }) => endpoints ?? []);
}

/** The names of the Pods to which Kubernetes routes clients. */
export const readyEndpoints = async (run: ScenarioRun, cluster: string): Promise<readonly string[]> =>
  (await clientEndpoints(run, cluster)).flatMap(({ conditions, targetRef }) =>
    conditions.ready ? targetRef.name : [],
  );
