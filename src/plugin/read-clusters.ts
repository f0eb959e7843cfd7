// Reads the clusters that a command line selects, and what the operator's Leases say about them.
import { etcdClusters } from '../crd/kinds.ts';
import type { EtcdCluster } from '../crd/schema/etcdcluster.ts';
import { parseTimeMs } from '../values/time.ts';
import { describeNamespace, getNamedCluster, type Invocation } from './command.ts';
import type { OperatorContext } from './freshness.ts';
import { CliError } from './kubectl.ts';
import { listObjects, type ListScope } from './list.ts';
import { readOperatorHeartbeats } from './operator.ts';
import { printsData, show } from './output.ts';

export const allNamespacesOption = {
  'all-namespaces': { type: 'boolean', short: 'A', does: 'the clusters of all namespaces' },
} as const;

export const scopeOf = ({ options }: Invocation): ListScope => ({ allNamespaces: options['all-namespaces'] === true });

export interface ClusterInContext extends OperatorContext {
  readonly cluster: EtcdCluster;
}

/** The cluster that the command line names, or else all clusters in its scope. */
export async function readClusters(call: Invocation): Promise<readonly ClusterInContext[]> {
  const scope = scopeOf(call);
  const [clusters, operators] = await Promise.all([
    call.args.length > 0 ? getNamedCluster(call).then((one) => [one]) : listObjects(call.kubectl, etcdClusters, scope),
    readOperatorHeartbeats(call.kubectl, scope),
  ]);
  const now = Date.now();
  // A namespace that was deleted and created again has no Lease until the next renewal.
  const withNewPlan = new Set(clusters.filter((each) => hasNewPlan(each, now)).map(namespaceOf));
  return clusters.map((cluster) => {
    const withoutLease = withNewPlan.has(namespaceOf(cluster)) ? undefined : 'never';
    return { cluster, now, operator: operators && (operators.get(namespaceOf(cluster)) ?? withoutLease) };
  });
}

const namespaceOf = ({ metadata }: EtcdCluster): string => metadata?.namespace ?? '';

const hasNewPlan = ({ status }: EtcdCluster, now: number): boolean =>
  now - parseTimeMs(status?.plan?.sinceTime ?? '') < 120_000;

/**
 * Shows one item for each cluster. The data is a list unless the command line has a name, so that its form does not
 * depend on the number of clusters.
 */
export async function showClusters(call: Invocation, items: readonly object[], screen: () => string): Promise<void> {
  const [first] = items;
  if (first !== undefined || printsData(call))
    return show(call, call.args.length > 0 && first !== undefined ? first : { items }, screen);
  throw new CliError(
    scopeOf(call).allNamespaces === true
      ? 'There is no EtcdCluster in any namespace.'
      : `There is no EtcdCluster in ${await describeNamespace(call)}. To list the clusters of all namespaces, add -A. For EtcdUsers, run \`kubectl etcdc users\`.`,
  );
}
