// `status.rollout`. Pure.
import type { EtcdClusterStatus } from '../../../crd/etcdcluster.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { isReturning } from '../assess/down.ts';
import { presumedVoters } from '../assess/members.ts';
import { isOutdated, isPostponed } from '../assess/outdated.ts';
import { upgradePath } from '../assess/upgrade-path.ts';
import type { Member } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';

/** `member` restarts now. The name stays until the member is back. `snapshot`: the EtcdSnapshot that the operator creates now. */
export function rolloutStatus(o: Observed, snapshot?: string): EtcdClusterStatus['rollout'] {
  const voters = presumedVoters(o);
  const behind = voters.filter((m) => isOutdated(o, m));
  const moving =
    voters.find((m) => !behind.includes(m) && isRestarting(o, m)) ?? behind.find((m) => m.pod?.deleting !== false);
  if (behind.length === 0 && moving === undefined) return undefined;
  const way = upgradePath(o);
  return withoutUndefined<NonNullable<EtcdClusterStatus['rollout']>>({
    ...(way === undefined ? {} : { from: way.from, to: way.path.at(-1), next: way.path[0], hop: way.path[0] }),
    updated: voters.filter((m) => m.pod !== undefined && !behind.includes(m) && !isPostponed(o, m)).length,
    member: moving?.name,
    // Only this says later that the change has its snapshot.
    snapshot: snapshot ?? (way === undefined ? undefined : o.cluster.status?.rollout?.snapshot),
  });
}

const isRestarting = (o: Observed, m: Member): boolean =>
  m.pod?.changing === true ||
  isReturning(o, m) ||
  (m.pod?.deleting !== false && o.cluster.status?.rollout !== undefined);
