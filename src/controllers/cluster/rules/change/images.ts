// Creates the Pods that pull and check new images, and deletes them when they are no longer needed. The rule `rollout`
// waits for their results.
import { listedShortly } from '../../../../values/sentence.ts';
import { clusterName } from '../../assess/identity.ts';
import { isOnDeadNode } from '../../assess/members.ts';
import { desiredImagePod } from '../../desired/image-pod.ts';
import { imagePodName } from '../../desired/names.ts';
import { isChecked, isOfToday, noRoomMs, versionsToCome, whyUncheckable } from '../../gates/images.ts';
import { actIfAny, yielding, type Rule } from '../../gates/rule.ts';
import type { ImagePodFacts } from '../../observed/image-pod.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { targetOf, type Step } from '../../steps/step.ts';

export const images: Rule = {
  name: 'images',
  does: 'Pulls new images on the nodes of the members, and checks their versions, before any member restarts.',
  avoids: 'A slow registry or a wrong image is found only when a member is down.',
  decide: (o) => deleteOld(o) ?? createNew(o) ?? stopSidecars(o),
};

function deleteOld(o: Observed) {
  const steps = o.members.flatMap((m): Step[] => (isOfToday(o, m) ? [] : deletePodOf(m)));
  const names = listedShortly(steps.map((step) => imagePodName(targetOf(step))));
  return actIfAny(
    'DeletingImagePods',
    `The operator deletes Pods that checked images and are no longer needed: ${names}.`,
    steps,
  );
}

const deletePodOf = ({ name, imagePod }: Member): Step[] =>
  imagePod === undefined || imagePod.deleting ? [] : [{ kind: 'DeleteImagePod', member: name, uid: imagePod.uid }];

/** Stops sidecars that still run in an image Pod after its check. The Pod stays as the proof of the check, and a rollout can wait for days. */
function stopSidecars(o: Observed) {
  const steps = o.members.flatMap((m): Step[] =>
    m.imagePod?.lingers === true && !m.imagePod.deleting && isChecked(o, m)
      ? [{ kind: 'StopImagePod', member: m.name, uid: m.imagePod.uid }]
      : [],
  );
  const names = listedShortly(steps.map((step) => imagePodName(targetOf(step))));
  const message = `The operator stops the sidecars of Pods that have checked images: ${names}.`;
  return yielding(actIfAny('DeletingImagePods', message, steps));
}

function createNew(o: Observed) {
  if (o.cluster.spec.rollout.paused) return undefined;
  const steps = o.members.flatMap((m) => createFor(o, m));
  const names = listedShortly([...new Set(steps.map(targetOf))]);
  return actIfAny('PullingImages', `The operator pulls and checks the new images on the nodes of ${names}.`, steps);
}

/** The steps that create or recreate the image Pod of a member, if one is due. */
function createFor(o: Observed, m: Member): Step[] {
  const { uid, node, deleting } = m.pod ?? {};
  const versions = versionsToCome(o, m);
  if (versions.length === 0 || uid === undefined || node === undefined) return [];
  if (deleting === true || isOnDeadNode(o, m) || !isDue(o, m)) return [];
  const { cluster, settings } = o;
  const member = m.name;
  const input = { cluster: clusterName(o), spec: cluster.spec, settings, member, uid, node, versions };
  const since = m.imagePod?.triedSince ?? o.now;
  const pod = desiredImagePod({ ...input, since });
  return [...deletePodOf(m), { kind: 'CreateImagePod', member, pod, ...unscheduledOn(m, node) }];
}

/** The node for the step CreateImagePod, if the previous image Pod was not scheduled. */
const unscheduledOn = ({ imagePod }: Member, node: string) =>
  imagePod?.isUnscheduled === true ? { unscheduledOn: node } : {};

const isDue = (o: Observed, m: Member): boolean =>
  m.imagePod === undefined ? whyUncheckable(o, m) === undefined : !isChecked(o, m) && isToRepeat(o, m.imagePod);

/** Whether to recreate a failed image Pod. It stays for 10 s at first, later for 5 minutes, so that Pods are not created in a tight loop. */
function isToRepeat({ now }: Observed, { deleting, failed, createdAt, triedSince }: ImagePodFacts): boolean {
  const pauseMs = now - triedSince < noRoomMs ? 10_000 : 300_000;
  return !deleting && failed !== undefined && now - createdAt >= pauseMs;
}
