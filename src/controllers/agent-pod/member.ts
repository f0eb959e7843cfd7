// How an agent reaches any member of a cluster, as the user of the operator. Pure.
import { memberCertificateFolder } from '../../agent/protocol/task.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { operatorPasswordKey, tlsNames } from '../../crd/tls-names.ts';
import { clientPort } from '../../etcd/arguments.ts';
import type { VolumeWithMount } from './container.ts';

/** The URL of the cluster's client Service. The certificates of members have this name, also those of another issuer. */
export function clientServiceUrlOf({ metadata: { namespace = '', name = '' } = {}, status }: EtcdCluster): string {
  const scheme = status?.endpoint?.startsWith('https:') === true ? 'https' : 'http';
  return `${scheme}://${name}-client.${namespace}.svc:${String(clientPort)}`;
}

/** Mounts the operator's own client Secrets. The certificates controller renews them, and the kubelet brings the new files into the running Pod. */
export function operatorCredentialMounts({ metadata, status }: EtcdCluster): readonly VolumeWithMount[] {
  if ((status?.tls?.clientMode ?? 'Disabled') === 'Disabled') return [];
  const { operator, login } = tlsNames(metadata?.name ?? '');
  const sources = [
    { secret: { name: operator } },
    { secret: { name: login, optional: true, items: [{ key: operatorPasswordKey, path: operatorPasswordKey }] } },
  ];
  return [
    {
      volume: { name: 'member', projected: { sources, defaultMode: 0o440 } },
      mount: { name: 'member', mountPath: memberCertificateFolder, readOnly: true },
    },
  ];
}
