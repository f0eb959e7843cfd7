// How an agent reaches any member of a cluster, as the user of the operator. Pure.
import { memberFolder } from '../../agent/protocol/task.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { loginKey, tlsNames } from '../../crd/tls-names.ts';
import { clientPort } from '../../etcd/arguments.ts';
import type { Mounted } from './container.ts';

/** The URL of the cluster's client Service. The certificates of members have this name, also those of another issuer. */
export function endpointOf({ metadata: { namespace = '', name = '' } = {}, status }: EtcdCluster): string {
  const scheme = status?.endpoint?.startsWith('https:') === true ? 'https' : 'http';
  return `${scheme}://${name}-client.${namespace}.svc:${String(clientPort)}`;
}

/** Mounts the operator's own client Secrets. The certificates controller renews them, and the kubelet brings the new files into the running Pod. */
export function identityOf({ metadata, status }: EtcdCluster): readonly Mounted[] {
  if ((status?.tls?.clientMode ?? 'Disabled') === 'Disabled') return [];
  const { operator, login } = tlsNames(metadata?.name ?? '');
  const sources = [
    { secret: { name: operator } },
    { secret: { name: login, optional: true, items: [{ key: loginKey, path: loginKey }] } },
  ];
  return [
    {
      volume: { name: 'member', projected: { sources, defaultMode: 0o440 } },
      mount: { name: 'member', mountPath: memberFolder, readOnly: true },
    },
  ];
}
