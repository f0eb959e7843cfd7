// The images that members are about to run, and whether a Pod on the member's node has checked them. Pure.
import { olderFirst } from '../../../etcd/upgrade-path.ts';
import { minorOf } from '../../../etcd/versions.ts';
import { desiredImage } from '../desired/container.ts';
import { hashesOf } from '../desired/hashes.ts';
import { imagePodHash } from '../desired/image-pod.ts';
import type { ImageFacts } from '../observed/image-pod.ts';
import type { Member } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import { voterCount } from './members.ts';
import { pathNow } from './upgrade-path.ts';

/**
 * Versions that the member is about to run with another image, the next version first. Versions that only a newer
 * operator knows are left out.
 */
export function versionsToCome(o: Observed, { listed: as, latch, pod }: Member): readonly string[] {
  if (as?.isLearner !== false || pod === undefined || latch.version === undefined) return [];
  const versions = pathNow(o)?.path ?? [latch.version];
  const imageOf = (version: string) => hashesOf(o.cluster.spec, o.settings, version).image;
  return versions.filter((version) => minorOf(version) !== undefined && imageOf(version) !== pod.imageHash);
}

/** The image Pod checks what the member is about to run. */
export function isOfToday(o: Observed, m: Member): boolean {
  const { imagePod } = m;
  const versions = versionsToCome(o, m);
  if (imagePod === undefined || versions.length === 0) return false;
  const isSameSpec = imagePod.podHash === imagePodHash(o.cluster.spec, o.settings, versions);
  return isSameSpec && versions.every((version) => imageOf(o, m, version) !== undefined);
}

const imageOf = (
  { cluster: { spec }, settings }: Observed,
  { imagePod }: Member,
  version: string,
): ImageFacts | undefined => imagePod?.images.find(({ image }) => image === desiredImage({ spec, settings, version }));

/** All images are there, and each contains the version of its tag. */
export const isChecked = (o: Observed, m: Member): boolean =>
  versionsToCome(o, m).every((version) => isOfToday(o, m) && imageOf(o, m, version)?.says === version);

/**
 * Why no Pod can check the images on the node of the member: Kubernetes refuses the Pod, or the node has had no room for
 * 30 s. The first member that restarts is then the trial. Undefined also where a failed trial costs too much: for the
 * only voter, and for a downgrade.
 */
export const whyUncheckable = (o: Observed, m: Member): string | undefined =>
  voterCount(o) === 1 || isOnWayDown(o, m) ? undefined : (whyRefused(o, m) ?? whyNoRoom(o, m));

function whyRefused({ earlier, cluster }: Observed, { imagePod }: Member): string | undefined {
  const refused = earlier?.imagePodsRefused;
  return imagePod === undefined && refused?.generation === cluster.metadata?.generation ? refused?.message : undefined;
}

const whyNoRoom = ({ now }: Observed, { imagePod }: Member): string | undefined =>
  imagePod?.hasNoRoom === true && now - imagePod.triedSince >= noRoomMs ? imagePod.failed : undefined;

const isOnWayDown = (o: Observed, m: Member): boolean =>
  versionsToCome(o, m).some((version) => olderFirst(version, m.latch.version ?? version) < 0);

export const noRoomMs = 30_000;
