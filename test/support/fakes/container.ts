// What a container of etcd is started with, as its Pod and its ticket say.
import { defragmentsAtStart } from '../../../src/etcd/arguments.ts';
import { ticketKeys } from '../../../src/etcd/ticket.ts';
import type { Pod } from '../../../src/kube/objects.ts';

/** The image of a Pod's first container. */
export const imageOf = (pod: Pod): string => pod.spec?.containers[0]?.image ?? '';

/**
 * Reads etcd's start options from a member Pod's flags and image tag: name, peer URL, version, snapshot count and
 * quota.
 */
export function startOptionsFromPod(pod: Pod) {
  const { args = [], image = '' } = pod.spec?.containers?.[0] ?? {};
  const value = (flag: string) => args.find((arg) => arg.startsWith(`--${flag}=`))?.slice(flag.length + 3) ?? '';
  const version = /:v([^@]+)/.exec(image)?.[1] ?? '';
  const count = value('snapshot-count');
  const quota = value('quota-backend-bytes');
  const identity = { name: value('name'), peerURL: value('initial-advertise-peer-urls'), version };
  return {
    ...identity,
    ...(count === '' ? {} : { snapshotCount: Number(count) }),
    ...(quota === '' ? {} : { quota: Number(quota) }),
  };
}

/**
 * Reads etcd's start options, such as initial cluster, state and token, from the environment variables in a member's
 * ticket ConfigMap.
 */
export const startOptionsFromTicket = (ticket: Readonly<Record<string, string>>) => ({
  initialCluster: ticket[ticketKeys.initialCluster] ?? '',
  state: ticket[ticketKeys.state] === 'new' ? ('new' as const) : ('existing' as const),
  token: ticket[ticketKeys.token] ?? '',
  defragments: defragmentsAtStart(ticket),
  ...('ETCD_SNAPSHOT_COUNT' in ticket ? { snapshotCount: Number(ticket['ETCD_SNAPSHOT_COUNT']) } : {}),
});
