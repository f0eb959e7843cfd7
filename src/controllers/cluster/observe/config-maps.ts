// The ConfigMaps of a cluster, other than tickets.
import { inheritsCredentials } from '../../../crd/helpers/kept-credentials.ts';
import { parsePublishedHistory, publishedHistoryName } from '../../../crd/helpers/published-history.ts';
import { findAuthRecord } from '../observed/auth/auth.ts';
import { findTrustedCAs } from '../observed/certificates.ts';
import { withoutInvalidBundles } from './invalid-cas.ts';
import type { ClockReading } from '../../../values/time.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import type { ClusterName } from '../desired/names.ts';
import type { Observed } from '../observed/observed.ts';
import { hasClusterUID, isOwned } from './join.ts';
import type { LabelledObjects } from './kube.ts';

/**
 * What the operator's ConfigMaps for a cluster say about its trusted CAs, its continuous backup and its authentication.
 */
export function configMapFacts(
  cluster: ClusterName,
  { configMaps, cluster: object }: LabelledObjects & Pick<Observed, 'cluster'>,
  clock: ClockReading,
): Pick<Observed, 'certificates' | 'history' | 'authNotes'> {
  const mine = configMaps.filter((each) => hasClusterUID(cluster)(each) || isOwned(cluster, each));
  const published = findTrustedCAs(cluster.name, mine);
  // The source of the data has changed, and the controller of certificates is about to withdraw this CA.
  const certificates = published?.hasLeftoverCA && inheritsCredentials(object) !== true ? undefined : published;
  return withoutUndefined({
    certificates: certificates && withoutInvalidBundles(certificates, clock),
    history: parsePublishedHistory(mine.find(({ metadata }) => metadata?.name === publishedHistoryName(cluster.name))),
    // A cluster that was deleted with cascade=orphan has left its auth ConfigMap, which is still true.
    authNotes: findAuthRecord(cluster, configMaps),
  });
}
