// What to wait for before a member stops for another image. The operator pulls each image on the member's node, and checks
// its version, before that.
// Danger avoided: a slow registry, or a tag with another etcd version, costs redundancy. Pure.
import { labels } from '../../../crd/labels.ts';
import { olderFirst } from '../../../etcd/upgrade-path.ts';
import { minorOf } from '../../../etcd/versions.ts';
import { listedShortly } from '../../../values/sentence.ts';
import { healthyVoters, isVoter, namesOf, voterCount } from '../assess/members.ts';
import { pathNow } from '../assess/upgrade-path.ts';
import { desiredImage } from '../desired/container.ts';
import { imagePodHash } from '../desired/image-pod.ts';
import { hashesOf } from '../desired/pod.ts';
import type { ImageFacts, ImagePodFacts } from '../observed/image-pod.ts';
import type { Member } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import { stalled, wait, type Verdict } from './rule.ts';

/** Holds back restarts until the new images are pulled and verified. Undefined: all images are verified, or the next member that restarts is the trial. */
export function imageGate(o: Observed, members: readonly Member[] = o.members): Verdict | undefined {
  const unseen = members.filter(
    (m) => isVoter(m) && m.pod?.deleting === false && !isChecked(o, m) && !isPassedOver(o, m),
  );
  if (unseen.length === 0) return undefined;
  const current = unseen.filter((m) => isOfToday(o, m));
  return (
    failedPod(o, current) ??
    imageTrouble(current.flatMap(troublesOf)) ??
    wait('PullingImages', `The operator pulls and checks the new images on the nodes of ${namesOf(unseen)}.`, {
      next: 'No member restarts before that.',
    })
  );
}

/** Whether a trial restart replaces an image check that cannot run. A trial can fail, so all voters must be healthy. */
const isPassedOver = (o: Observed, m: Member): boolean =>
  whyUncheckable(o, m) !== undefined && healthyVoters(o).length === voterCount(o);

/** The status message while members restart with images that no Pod could check. */
export function trialInWords(o: Observed, members: readonly Member[]): string | undefined {
  const [why] = members.flatMap((m) => whyUncheckable(o, m) ?? []);
  return why && `The restarted member is the trial: no Pod could check its image before. ${why}`;
}

/** Why a node cannot run the image of one etcd version. */
interface Trouble {
  readonly node: string;
  readonly version: string;
  readonly words: string;
}

/** Stalls the rollout with the first problem, and names all nodes that have the same one. */
function imageTrouble(troubles: readonly Trouble[]): Verdict | undefined {
  const [first] = troubles;
  if (first === undefined) return undefined;
  const { version, words } = first;
  const nodes = listedShortly([...new Set(troubles.filter((each) => each.words === words).map(({ node }) => node))]);
  return stalled('RolloutStalled', `No member restarts: ${nodes} cannot run etcd ${version} (${words}).`, {
    action: 'Fix the image, or change `spec.version` or `spec.image`. The rollout then continues.',
  });
}

/** Waits, and later stalls, if a node does not run the Pod that checks images. The rule `images` creates the Pod again. */
function failedPod(o: Observed, members: readonly Member[]): Verdict | undefined {
  const [m] = members.filter(({ imagePod }) => imagePod?.failed !== undefined);
  if (m?.imagePod === undefined) return undefined;
  const { failed = '', triedSince } = m.imagePod;
  const node = m.pod?.node ?? '';
  const message = `No member restarts: ${node} does not run the Pod that checks the new image (${failed}).`;
  const next = 'The operator tries again.';
  if (o.now - triedSince < noRoomMs) return wait('PullingImages', message, { next });
  return stalled('RolloutStalled', message, { next, action: whatToDo(m.imagePod, node) });
}

/** Tells the user how to get the image check Pod running. */
function whatToDo({ isUnscheduled, hasNoRoom }: ImagePodFacts, node: string): string {
  if (isUnscheduled)
    return `Make room on ${node}, or end its cordon. If \`spec.pod.affinity\` keeps Pods apart, let it select only those with the label ${labels.member}.`;
  return hasNoRoom ? `Make room for one more Pod on the node ${node}.` : 'Fix what the message names.';
}

const troublesOf = ({ pod, imagePod }: Member): readonly Trouble[] =>
  (imagePod?.images ?? []).flatMap((image) => {
    const words = troubleOf(image);
    return words === undefined ? [] : [{ node: pod?.node ?? '', version: image.version, words }];
  });

/** Why the image is unusable: it does not run, or contains another etcd version. Undefined: no problem is known. */
function troubleOf({ image, version, says, trouble }: ImageFacts): string | undefined {
  if (says === undefined || says === version) return says === undefined ? trouble : undefined;
  return says === '' ? `${image} reports no etcd version` : `${image} contains etcd ${says}`;
}

// The images that members are about to run, and whether a Pod on the member's node has checked them.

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

/** Whether the image Pod of the member checks exactly the images that it is about to run. */
export function isOfToday(o: Observed, m: Member): boolean {
  const { imagePod } = m;
  const versions = versionsToCome(o, m);
  if (imagePod === undefined || versions.length === 0) return false;
  const isSameSpec = imagePod.podHash === imagePodHash(o.cluster.spec, o.settings, versions);
  return isSameSpec && versions.every((version) => imageOf(o, m, version) !== undefined);
}

/** What the image Pod of the member has found out about the image of this version. */
const imageOf = (
  { cluster: { spec }, settings }: Observed,
  { imagePod }: Member,
  version: string,
): ImageFacts | undefined => imagePod?.images.find(({ image }) => image === desiredImage({ spec, settings, version }));

/** Whether all upcoming images are on the member's node, and each contains the version of its tag. */
export const isChecked = (o: Observed, m: Member): boolean =>
  versionsToCome(o, m).every((version) => isOfToday(o, m) && imageOf(o, m, version)?.says === version);

/**
 * Why no Pod can check the images on the node of the member: Kubernetes refuses the Pod, or the node has had no room for
 * 30 s. The first member that restarts is then the trial. Undefined also where a failed trial costs too much: for the
 * only voter, and for a downgrade.
 */
export const whyUncheckable = (o: Observed, m: Member): string | undefined =>
  voterCount(o) === 1 || isOnWayDown(o, m) ? undefined : (whyRefused(o, m) ?? whyNoRoom(o, m));

/** The message with which Kubernetes has refused image Pods for the current generation of the spec. */
function whyRefused({ earlier, cluster }: Observed, { imagePod }: Member): string | undefined {
  const refused = earlier?.imagePodsRefused;
  return imagePod === undefined && refused?.generation === cluster.metadata?.generation ? refused?.message : undefined;
}

/** The failure of the image Pod, once its node has had no room for it for 30 s. */
const whyNoRoom = ({ now }: Observed, { imagePod }: Member): string | undefined =>
  imagePod?.hasNoRoom === true && now - imagePod.triedSince >= noRoomMs ? imagePod.failed : undefined;

const isOnWayDown = (o: Observed, m: Member): boolean =>
  versionsToCome(o, m).some((version) => olderFirst(version, m.latch.version ?? version) < 0);

/** How long a node may fail to run the image Pod before the rollout stalls, or goes on with a trial. */
export const noRoomMs = 30_000;
