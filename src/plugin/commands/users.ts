// Who can do what. It shows as much as the reader is allowed to see, and names the rest.
import { clusterOfUser } from '../../crd/helpers/access.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { grantsKey, grantsName, type Grant, type Grants } from '../../crd/helpers/grants.ts';
import type { ConfigMap } from '../../kube/objects.ts';
import { accessScreen, ownUsersScreen, type SeenUsers } from '../access-screen.ts';
import { clusterKind, clusterOf, inNamespaceOf, userKind, type Call, type Command } from '../command.ts';
import { Complaint, type Kubectl } from '../kubectl.ts';

export const users: Command = {
  usage: '[NAME]',
  does: 'Shows who can do what in a cluster',
  words: [0, 1],
  async run(call) {
    const clusters = await clustersOf(call);
    if (clusters.length === 0) return call.say(await ownUsers(call.kubectl));
    const screens = clusters.map(async (cluster) => {
      const [found, grants] = await Promise.all([usersOf(call.kubectl, cluster), grantsOf(call.kubectl, cluster)]);
      return accessScreen(cluster, { ...found, grants });
    });
    call.say((await Promise.all(screens)).join('\n'));
  },
};

const clustersOf = async (call: Call): Promise<readonly EtcdCluster[]> =>
  call.words.length > 0 ? [await clusterOf(call)] : ((await listOf<EtcdCluster>(call.kubectl, [clusterKind])) ?? []);

async function ownUsers(kubectl: Kubectl): Promise<string> {
  const { items } = await kubectl.json<{ items: readonly EtcdUser[] }>(['get', userKind]);
  if (items.length === 0)
    throw new Complaint('There is no EtcdCluster or EtcdUser that you can read in this namespace.');
  return ownUsersScreen(items);
}

/** Undefined if Kubernetes refuses the list. */
async function listOf<T>(kubectl: Kubectl, args: readonly string[]): Promise<readonly T[] | undefined> {
  const found = await kubectl.ifAllowed(['get', ...args, '--output=json']);
  return found === undefined ? undefined : JSON.parse(found).items;
}

/** The EtcdUsers that name this cluster. */
export async function usersOf(kubectl: Kubectl, cluster: EtcdCluster): Promise<Omit<SeenUsers, 'grants'>> {
  const everywhere = await listOf<EtcdUser>(kubectl, [userKind, '--all-namespaces']);
  const found = everywhere ?? (await listOf<EtcdUser>(kubectl, [userKind, inNamespaceOf(cluster)]));
  const isOurs = (user: EtcdUser): boolean => {
    const { namespace, name } = clusterOfUser(user);
    return namespace === cluster.metadata?.namespace && name === cluster.metadata.name;
  };
  const scope = everywhere === undefined ? (found === undefined ? 'nowhere' : 'here') : 'everywhere';
  return { users: (found ?? []).filter(isOurs), scope };
}

async function grantsOf(kubectl: Kubectl, cluster: EtcdCluster): Promise<readonly Grant[] | undefined> {
  const name = grantsName(cluster.metadata?.name ?? '');
  const get = ['get', inNamespaceOf(cluster), 'configmap', name, '--ignore-not-found', '--output=json'];
  const found = await kubectl.ifAllowed(get);
  if (found === undefined) return undefined;
  const notes: ConfigMap = found === '' ? {} : JSON.parse(found);
  const { grants = [] }: Partial<Grants> = JSON.parse(notes.data?.[grantsKey] ?? '{}');
  return grants;
}
