// Whether a cluster uses the Secret with the password seed that it finds. Pure.
// Dangers avoided: the passwords of running applications end with their lost cluster. Those of an earlier cluster work
// in one with other data.
import { inheritsCredentials } from '../../../../crd/helpers/kept-credentials.ts';
import type { SeedFacts } from '../../observed/auth/grants.ts';
import type { AccountInputs } from './accounts.ts';

/**
 * Whether this cluster is to use the seed: its own, one that the operator has not written, or an inherited one.
 * Undefined for that of an earlier cluster, until the source of the data is known.
 */
export function isSeedOfCluster({ cluster }: AccountInputs, { clusterUID, owners }: SeedFacts): boolean | undefined {
  const { uid = '' } = cluster.metadata ?? {};
  return clusterUID === undefined || [clusterUID, ...owners].includes(uid) || inheritsCredentials(cluster);
}

/** The UID of the Secret with the seed. Undefined if it is missing, unusable, or not for this cluster. */
export function usableSeedUID(o: AccountInputs): string | undefined {
  const seed = o.grants?.seed;
  return typeof seed === 'object' && seed.isUsable && isSeedOfCluster(o, seed) === true ? seed.uid : undefined;
}
