// Finds the login that --user names: root, a user of `auth.users`, or an EtcdUser.
import { clusterOfUser } from '../../crd/helpers/access.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { isObjectName } from '../../crd/schema/patterns.ts';
import { userResource, type Invocation } from '../command.ts';
import { clusterConnectionInfo, isAuthOn, type ConnectionInfo } from './connection-info.ts';

/** `asked` can be `NAMESPACE/NAME` for an EtcdUser. Throws a CliError with the choices if it names no login. */
export async function chooseLogin(call: Invocation, cluster: EtcdCluster, asked?: string): Promise<ConnectionInfo> {
  if (!isAuthOn(cluster) || asked === 'root') return clusterConnectionInfo(cluster, asked);
  const { namespace = '', name } = cluster.metadata ?? {};
  const [first = '', second] = asked?.split('/') ?? [];
  const where = second !== undefined && isObjectName(first) ? first : namespace;
  const found = await call.kubectl.tryRead(['get', userResource, `--namespace=${where}`, '--output=json']);
  const { items }: { readonly items: readonly EtcdUser[] } = JSON.parse(found ?? '{"items":[]}');
  const isOfCluster = (user: EtcdUser): boolean =>
    clusterOfUser(user).namespace === namespace && clusterOfUser(user).name === name;
  return clusterConnectionInfo(cluster, asked, items.filter(isOfCluster));
}
