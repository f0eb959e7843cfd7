// Who can do what. It shows as much as the reader is allowed to see, and names the rest.
import { clusterOfUser } from '../../crd/helpers/access.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { grantsKey, grantsConfigMapName, type Grant, type Grants } from '../../crd/helpers/grants.ts';
import type { ConfigMap } from '../../kube/objects.ts';
import { accessScreen, ownUsersScreen, type VisibleUsers } from '../access-screen.ts';
import {
  clusterResource,
  getNamedCluster,
  namespaceFlagOf,
  userResource,
  type Invocation,
  type Command,
} from '../command.ts';
import { CliError, type Kubectl } from '../kubectl.ts';

export const usersCommand: Command = {
  kind: 'reads',
  group: 'Access',
  usage: '[NAME]',
  does: 'Shows who can do what in a cluster',
  examples: [{ does: 'List the users of shop, with their permissions', line: 'users shop' }],
  argCount: [0, 1],
  async run(call) {
    const clusters = await clustersOf(call);
    if (clusters.length === 0) return call.say(await renderOwnUsers(call.kubectl));
    const screens = clusters.map(async (cluster) => {
      const [found, grants] = await Promise.all([
        listClusterUsers(call.kubectl, cluster),
        readGrants(call.kubectl, cluster),
      ]);
      return accessScreen(cluster, { ...found, grants });
    });
    call.say((await Promise.all(screens)).join('\n'));
  },
};

/** The cluster that the command line names, or else those of the namespace. None if the user cannot list them. */
const clustersOf = async (call: Invocation): Promise<readonly EtcdCluster[]> =>
  call.args.length > 0
    ? [await getNamedCluster(call)]
    : ((await listIfAllowed<EtcdCluster>(call.kubectl, [clusterResource])) ?? []);

/** The table of the namespace's EtcdUsers, for a reader who sees no cluster. */
async function renderOwnUsers(kubectl: Kubectl): Promise<string> {
  const { items } = await kubectl.json<{ items: readonly EtcdUser[] }>(['get', userResource]);
  if (items.length === 0)
    throw new CliError('There is no EtcdCluster or EtcdUser that you can read in this namespace.');
  return ownUsersScreen(items);
}

/** Lists objects with kubectl. Undefined if Kubernetes refuses the list. */
async function listIfAllowed<T>(kubectl: Kubectl, args: readonly string[]): Promise<readonly T[] | undefined> {
  const found = await kubectl.tryRead(['get', ...args, '--output=json']);
  return found === undefined ? undefined : JSON.parse(found).items;
}

/** The EtcdUsers that name this cluster. */
export async function listClusterUsers(kubectl: Kubectl, cluster: EtcdCluster): Promise<Omit<VisibleUsers, 'grants'>> {
  const everywhere = await listIfAllowed<EtcdUser>(kubectl, [userResource, '--all-namespaces']);
  const found = everywhere ?? (await listIfAllowed<EtcdUser>(kubectl, [userResource, namespaceFlagOf(cluster)]));
  const isOurs = (user: EtcdUser): boolean => {
    const { namespace, name } = clusterOfUser(user);
    return namespace === cluster.metadata?.namespace && name === cluster.metadata.name;
  };
  const scope = everywhere === undefined ? (found === undefined ? 'nowhere' : 'here') : 'everywhere';
  return { users: (found ?? []).filter(isOurs), scope };
}

/** Reads the ConfigMap in which a cluster records its EtcdUsers. Undefined if it cannot be read. */
async function readGrants(kubectl: Kubectl, cluster: EtcdCluster): Promise<readonly Grant[] | undefined> {
  const name = grantsConfigMapName(cluster.metadata?.name ?? '');
  const get = ['get', namespaceFlagOf(cluster), 'configmap', name, '--ignore-not-found', '--output=json'];
  const found = await kubectl.tryRead(get);
  if (found === undefined) return undefined;
  const configMap: ConfigMap = found === '' ? {} : JSON.parse(found);
  const { grants = [] }: Partial<Grants> = JSON.parse(configMap.data?.[grantsKey] ?? '{}');
  return grants;
}
