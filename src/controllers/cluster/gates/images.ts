// What to wait for before a member stops for another image. The operator pulls each image on the member's node, and checks
// its version, before that.
// Danger avoided: a slow registry, or a tag with another etcd version, costs redundancy. Pure.
import { listedShortly } from '../../../values/sentence.ts';
import { healthyVoters, isVoter, namesOf, voterCount } from '../assess/members.ts';
import { isChecked, isOfToday, noRoomMs, whyUncheckable } from '../assess/new-images.ts';
import type { ImageFacts } from '../observed/image-pod.ts';
import type { Member } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import { stalled, wait, type Verdict } from './rule.ts';

/** What to wait for, or to fix. Undefined: all images are checked, or the next member that restarts is the trial. */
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

/** A trial can fail, so all voters must be healthy. */
const isPassedOver = (o: Observed, m: Member): boolean =>
  whyUncheckable(o, m) !== undefined && healthyVoters(o).length === voterCount(o);

/** For the status, while members restart with images that no Pod could check. */
export function trialInWords(o: Observed, members: readonly Member[]): string | undefined {
  const [why] = members.flatMap((m) => whyUncheckable(o, m) ?? []);
  return why && `The restarted member is the trial: no Pod could check its image before. ${why}`;
}

interface Trouble {
  readonly node: string;
  readonly version: string;
  readonly words: string;
}

/** Names the first trouble, with all nodes that have the same. */
function imageTrouble(troubles: readonly Trouble[]): Verdict | undefined {
  const [first] = troubles;
  if (first === undefined) return undefined;
  const { version, words } = first;
  const nodes = listedShortly([...new Set(troubles.filter((each) => each.words === words).map(({ node }) => node))]);
  return stalled('RolloutStalled', `No member restarts: ${nodes} cannot run etcd ${version} (${words}).`, {
    action: 'Fix the image, or change `spec.version` or `spec.image`. The rollout then continues.',
  });
}

/** The rule `images` creates the Pod again. */
function failedPod(o: Observed, members: readonly Member[]): Verdict | undefined {
  const [m] = members.filter(({ imagePod }) => imagePod?.failed !== undefined);
  if (m?.imagePod === undefined) return undefined;
  const { failed = '', triedSince } = m.imagePod;
  const node = m.pod?.node ?? '';
  const message = `No member restarts: ${node} does not run the Pod that checks the new image (${failed}).`;
  const next = 'The operator tries again.';
  if (o.now - triedSince < noRoomMs) return wait('PullingImages', message, { next });
  return stalled('RolloutStalled', message, { next, action: `Make room for one more Pod on the node ${node}.` });
}

const troublesOf = ({ pod, imagePod }: Member): readonly Trouble[] =>
  (imagePod?.images ?? []).flatMap((image) => {
    const words = troubleOf(image);
    return words === undefined ? [] : [{ node: pod?.node ?? '', version: image.version, words }];
  });

function troubleOf({ image, version, says, trouble }: ImageFacts): string | undefined {
  if (says === undefined || says === version) return says === undefined ? trouble : undefined;
  return says === '' ? `${image} reports no etcd version` : `${image} contains etcd ${says}`;
}
