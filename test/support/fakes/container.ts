// What a container of etcd is started with, as its Pod and its ticket say.
import { defragmentsAtStart } from '../../../src/etcd/arguments.ts';
import { ticketKeys } from '../../../src/etcd/ticket.ts';
import type { Pod } from '../../../src/kube/objects.ts';

export const imageOf = (pod: Pod): string => pod.spec?.containers[0]?.image ?? '';

export function argumentsOf(pod: Pod) {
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

export const variablesOf = (ticket: Readonly<Record<string, string>>) => ({
  initialCluster: ticket[ticketKeys.initialCluster] ?? '',
  state: ticket[ticketKeys.state] === 'new' ? ('new' as const) : ('existing' as const),
  token: ticket[ticketKeys.token] ?? '',
  defragments: defragmentsAtStart(ticket),
  ...('ETCD_SNAPSHOT_COUNT' in ticket ? { snapshotCount: Number(ticket['ETCD_SNAPSHOT_COUNT']) } : {}),
});
