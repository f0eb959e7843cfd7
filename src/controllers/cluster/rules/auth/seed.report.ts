// Warns for a day that a recovered cluster has another password seed than the lost one. Pure.
import { inheritsCredentials } from '../../../../crd/helpers/kept-credentials.ts';
import { joinKey } from '../../../../values/object-key.ts';
import { formatShortList } from '../../../../values/sentence.ts';
import { parseTimeMs } from '../../../../values/time.ts';
import type { Observed } from '../../observed/observed.ts';
import type { Warning } from '../shared/warning.ts';

const noticeMs = 24 * 3_600_000;

export function newSeedWarning({ cluster, grants, now }: Observed): Warning | undefined {
  const { createdAt = 0 } = typeof grants?.seed === 'object' ? grants.seed : {};
  const isNew = createdAt >= parseTimeMs(cluster.metadata?.creationTimestamp ?? '') && now < createdAt + noticeMs;
  if (inheritsCredentials(cluster) !== true || !isNew) return undefined;
  const users = (grants?.users ?? [])
    .filter(({ isOlderThanCluster, access }) => isOlderThanCluster === true && access.login === 'Password')
    .map(({ namespace, name }) => joinKey(namespace, name));
  if (users.length === 0) return undefined;
  return {
    reason: 'PasswordsChanged',
    message: `Applications with an earlier password cannot log in, because its seed was lost. EtcdUsers with a new one: ${formatShortList(users, 1)}.`,
    action: 'Restart these applications, so that they read their Secrets again.',
  };
}
