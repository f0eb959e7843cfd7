// Who can do what. It shows as much as the reader is allowed to see, and names the rest.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { grantsConfigMapName, readGrants, type Grant } from '../../crd/helpers/grants.ts';
import { etcdClusters, etcdUsers } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import type { ConfigMap } from '../../kube/objects.ts';
import { joinKey } from '../../values/object-key.ts';
import {
  accessData,
  accessScreen,
  clusterKeyOf,
  ownUsersData,
  ownUsersScreen,
  type VisibleUsers,
} from '../access-screen.ts';
import {
  clusterDisplayKey,
  describeNamespace,
  getNamedCluster,
  namespaceFlagOf,
  userResource,
  type Invocation,
  type Command,
} from '../command.ts';
import { CliError, type Kubectl } from '../kubectl.ts';
import { listObjects, tryListObjects } from '../list.ts';
import { printsData, show } from '../output.ts';
import { allNamespacesOption } from '../read-clusters.ts';

export const usersCommand: Command = {
  kind: 'reads',
  group: 'Access',
  usage: '[NAME]',
  does: 'Shows who can do what in a cluster',
  examples: [
    { does: 'List the users of shop, with their permissions', line: 'users shop' },
    { does: 'Export the users of all clusters', line: 'users -A -o json' },
  ],
  argCount: [0, 1],
  options: allNamespacesOption,
  async run(call) {
    const isEverywhere = call.options['all-namespaces'] === true;
    if (isEverywhere && call.args.length > 0) throw new CliError('Choose one: the name of a cluster, or -A.');
    const clusters = await clustersOf(call, isEverywhere);
    const [first] = clusters;
    if (first === undefined) return showOwnUsers(call, isEverywhere);
    const [{ users, scope }, grantsOf] = await Promise.all([
      listUsers(call.kubectl, isEverywhere ? undefined : first),
      isEverywhere ? listGrants(call.kubectl) : getGrants(call.kubectl, clusters),
    ]);
    const byCluster = Map.groupBy(users, clusterKeyOf);
    const all = clusters.map((cluster) => ({
      cluster,
      seen: { users: byCluster.get(clusterDisplayKey(cluster)) ?? [], scope, grants: grantsOf(cluster) },
    }));
    show(call, { items: all.map(({ cluster, seen }) => accessData(cluster, seen)) }, () =>
      all.map(({ cluster, seen }) => accessScreen(cluster, seen)).join('\n'),
    );
  },
};

/** The clusters that the command line asks for. In one namespace, none if the user cannot list them. */
async function clustersOf(call: Invocation, isEverywhere: boolean): Promise<readonly EtcdCluster[]> {
  if (call.args.length > 0) return [await getNamedCluster(call)];
  if (isEverywhere) return listObjects(call.kubectl, etcdClusters, { allNamespaces: true });
  return (await tryListObjects(call.kubectl, etcdClusters, {})) ?? [];
}

/** Shows the EtcdUsers, for a reader who sees no cluster. */
async function showOwnUsers(call: Invocation, isEverywhere: boolean): Promise<void> {
  const items = await listObjects(call.kubectl, etcdUsers, { allNamespaces: isEverywhere });
  if (items.length > 0 || printsData(call))
    return show(call, { items: ownUsersData(items) }, () => ownUsersScreen(items));
  const place = isEverywhere ? 'any namespace' : await describeNamespace(call);
  throw new CliError(`There is no EtcdCluster or EtcdUser that you can read in ${place}.`);
}

/** Lists objects with kubectl. Undefined if Kubernetes refuses the list. */
async function listIfAllowed<T>(kubectl: Kubectl, args: readonly string[]): Promise<readonly T[] | undefined> {
  const found = await kubectl.tryRead(['get', ...args, '--output=json']);
  return found === undefined ? undefined : JSON.parse(found).items;
}

type ListedUsers = Omit<VisibleUsers, 'grants'>;

/** The EtcdUsers of all namespaces. If the reader cannot list those, the ones in the namespace of `near`. */
async function listUsers(kubectl: Kubectl, near: EtcdCluster | undefined): Promise<ListedUsers> {
  const everywhere = await tryListObjects(kubectl, etcdUsers, { allNamespaces: true });
  if (everywhere !== undefined) return { users: everywhere, scope: 'everywhere' };
  const here = near && (await listIfAllowed<EtcdUser>(kubectl, [userResource, namespaceFlagOf(near)]));
  return { users: here ?? [], scope: here === undefined ? 'nowhere' : 'here' };
}

/** The EtcdUsers that name this cluster. */
export async function listClusterUsers(kubectl: Kubectl, cluster: EtcdCluster): Promise<ListedUsers> {
  const { users, scope } = await listUsers(kubectl, cluster);
  return { users: users.filter((user) => clusterKeyOf(user) === clusterDisplayKey(cluster)), scope };
}

/** Finds what a cluster records of its EtcdUsers. Undefined if that ConfigMap cannot be read. */
type GrantsLookup = (cluster: EtcdCluster) => readonly Grant[] | undefined;

/** Gets the ConfigMap of each cluster, which needs no permission to list. */
async function getGrants(kubectl: Kubectl, clusters: readonly EtcdCluster[]): Promise<GrantsLookup> {
  const grants = await Promise.all(
    clusters.map(async (cluster) => {
      const get = ['get', namespaceFlagOf(cluster), 'configmap', grantsConfigMapName(cluster.metadata?.name ?? '')];
      const found = await kubectl.tryRead([...get, '--ignore-not-found', '--output=json']);
      return found === undefined ? undefined : readGrants(found === '' ? {} : JSON.parse(found)).grants;
    }),
  );
  return (cluster) => grants[clusters.indexOf(cluster)];
}

/** Lists the ConfigMaps of all clusters at once: a fleet has too many for a kubectl each. */
async function listGrants(kubectl: Kubectl): Promise<GrantsLookup> {
  const found = await listIfAllowed<ConfigMap>(kubectl, [
    'configmaps',
    '--all-namespaces',
    `--selector=${labels.cluster}`,
  ]);
  const keyOf = ({ metadata }: ConfigMap): string => joinKey(metadata?.namespace ?? '', metadata?.name ?? '');
  const byKey = new Map(found?.map((configMap) => [keyOf(configMap), configMap]));
  return (cluster) => found && readGrants(byKey.get(grantsConfigMapName(clusterDisplayKey(cluster))) ?? {}).grants;
}
