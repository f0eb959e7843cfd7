// Whether the first switch to authentication waits for a decision about the user `client`. Pure.
// Danger avoided: applications that share the client certificate lose their access, because etcd has no such user.
import { clientUser } from '../../../../crd/helpers/client-user.ts';
import { isStandbyBeforeTakeover } from '../../../../crd/helpers/standby-takeover.ts';
import { isTLSReported } from '../../../../crd/helpers/tls-modes.ts';
import type { EtcdClusterStatus } from '../../../../crd/schema/etcdcluster.ts';
import type { Observed } from '../../observed/observed.ts';
import { reachableAnswerOf } from '../members.ts';
import { tlsInEffect } from '../tls/tls.ts';
import { awaitsAuth, isAuthOn, wantsAuth } from './auth.ts';
import { runsWithoutClientCertAuth } from './login.ts';

export const awaitsClientUser = (o: Observed): boolean =>
  wantsAuth(o) &&
  authSwitchStatus(o) === undefined &&
  hasKeys(o) &&
  o.cluster.spec.auth?.users?.some(({ name }) => name === clientUser) !== true;

/** The next `status.authSwitch`: why a switch does not wait. Neither cause can be observed later. */
export function authSwitchStatus(o: Observed): EtcdClusterStatus['authSwitch'] {
  const { authSwitch: before, tenants } = o.cluster.status ?? {};
  if (before === 'Done' || isAuthOn(o) || tenants !== undefined) return 'Done';
  return wantsAuth(o) && (before === 'Exempt' || isNew(o) || hasOpenPort(o)) ? 'Exempt' : undefined;
}

/** Whether this EtcdCluster has yet to serve clients. Its data can come from a restore, an adoption or a migration. */
const isNew = (o: Observed): boolean =>
  !isTLSReported(o.cluster.status) || awaitsAuth(o) || isStandbyBeforeTakeover(o.cluster);

const hasOpenPort = (o: Observed): boolean =>
  tlsInEffect(o).some(({ client }) => client !== 'Require') || o.members.some(runsWithoutClientCertAuth);

/** Deleted keys count: an application that only holds locks has none at times. An empty etcd has revision 1. */
const hasKeys = (o: Observed): boolean => o.members.some((m) => (reachableAnswerOf(m)?.headerRevision ?? 0) > 1);
