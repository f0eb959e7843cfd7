// What the spec asks for, as far as the operator can apply it. Pure.
import type { EtcdClusterSpec } from '../../../crd/etcdcluster.ts';
import { isPausedByAnnotation } from '../../../crd/labels.ts';
import { problems } from '../../../crd/validate.ts';
import { oncePerKey, oncePerObject } from '../../../values/memo.ts';
import type { Observed } from '../observed/observed.ts';
import { areFirstMembersFinal, latchedVersion } from './identity.ts';
import { mediaOf } from './medium.ts';
import { presumedVoters, voterCount } from './members.ts';

/** What is wrong with the spec although the API server has accepted it, as sentences. */
export const specProblems: (o: Observed) => readonly string[] = oncePerObject((o) => {
  const latched = areFirstMembersFinal(o) ? `${latchedVersions(o).join()} ${mediaOf(o).join()}` : '';
  return problemsOf(o.cluster.spec, latched);
});

/** The versions of the voters. Before there are voters, the version that bootstrap chose. */
function latchedVersions(o: Observed): readonly string[] {
  const voters = presumedVoters(o).map(({ latch }) => latch.version);
  const versions = voters.length > 0 ? voters : [latchedVersion(o)];
  return [...new Set(versions)].filter((version) => version !== undefined);
}

/** `latched`: versions and media. A part is empty if it is unknown. */
const problemsOf = oncePerKey((spec: EtcdClusterSpec, latched: string) => {
  const [versions = '', media = ''] = latched.split(' ');
  return problems(spec, {
    ...(versions === '' ? {} : { versions: versions.split(',') }),
    media: media === '' ? [] : media.split(','),
  });
});

/**
 * The size in the spec, or in the last valid spec, which the status keeps. If no spec was ever valid, it is the number
 * of voters at the first look. Later counts would grow with each replacement. Undefined: the number of voters is
 * unknown.
 */
export function effectiveSize(o: Observed): number | undefined {
  if (specProblems(o).length === 0) return o.cluster.spec.size;
  const voters = voterCount(o);
  return o.cluster.status?.wantedSize ?? (voters === 0 ? undefined : voters);
}

/** How many voters the cluster must get. 0 while that is unknown. */
export const wantedSize: (o: Observed) => number = oncePerObject((o) => effectiveSize(o) ?? 0);

export const isPaused = ({ cluster }: Observed): boolean => cluster.spec.paused || isPausedByAnnotation(cluster);

/** No member is to run. An invalid spec neither stops nor starts a cluster. */
export const isHibernated = (o: Observed): boolean => effectiveSize(o) === 0;
