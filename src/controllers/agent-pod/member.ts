// Which member of a cluster an agent asks, and how it reaches one as the user of the operator. Pure.
import { memberCertificateFolder } from '../../agent/protocol/task.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { operatorPasswordKey, tlsNames } from '../../crd/tls-names.ts';
import { clientPort } from '../../etcd/arguments.ts';
import type { VolumeWithMount } from './container.ts';

/**
 * The URL of the cluster's client Service. The certificates of members have this name, also those of another issuer.
 */
export function clientServiceUrlOf({ metadata: { namespace = '', name = '' } = {}, status }: EtcdCluster): string {
  const scheme = status?.endpoint?.startsWith('https:') === true ? 'https' : 'http';
  return `${scheme}://${name}-client.${namespace}.svc:${String(clientPort)}`;
}

/**
 * Mounts the operator's own client Secrets. The certificates controller renews them, and the kubelet brings the new
 * files into the running Pod.
 */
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

/** The member to save: a follower, to spare the leader's disk and network. Another one after each failure. */
export function chooseSnapshotMember<Member extends { readonly name: string; readonly isLeader: boolean }>(
  healthy: readonly Member[],
  cluster: EtcdCluster | undefined,
  failures: number,
): Member | undefined {
  const members = healthy.filter(({ name }) => !isAboutToDefragment(cluster, name));
  const followers = members.filter(({ isLeader }) => !isLeader);
  const candidates = followers.length > 0 ? followers : members;
  return candidates[failures % candidates.length];
}

/** Whether the status announces a defragmentation of this member, which would block it until a snapshot has ended. */
function isAboutToDefragment(cluster: EtcdCluster | undefined, member: string): boolean {
  const { kind = '', target } = cluster?.status?.step ?? {};
  return ['Compact', 'CancelSnapshot', 'Defragment'].includes(kind) && target === member;
}
