// What the status says during a CA rotation: who must reload which file, and by when. Pure.
import { inheritsCredentials } from '../../crd/helpers/kept-credentials.ts';
import type { RotationNotice } from '../../crd/helpers/rotation-notice.ts';
import { etcdClusters, group } from '../../crd/kinds.ts';
import { annotations } from '../../crd/labels.ts';
import { tlsNames } from '../../crd/tls-names.ts';
import { formatShortList } from '../../values/sentence.ts';
import { secretPropagationMs } from '../../values/platform-times.ts';
import { clockSkewToleranceMs, parseTimeMs, rfc3339 } from '../../values/time.ts';
import { createdAt } from './assess.ts';
import {
  copyDeadline,
  forgetDeadline,
  isRotationStepHeld,
  reissueDeadline,
  switchDeadline,
  type ReloadDeadline,
} from './deadlines.ts';
import type { ObservedCertificates, PublishedTrust } from './observed.ts';
import { certificateUsers, sidesInUse, type TlsSide } from './wanted.ts';

/**
 * The status notice about the nearest deadline of a CA rotation. Undefined if no application has to reload its
 * certificates.
 */
export function rotationNoticeOf(o: ObservedCertificates): RotationNotice | undefined {
  const timeOf = (each: ReloadDeadline): number => (isPostponed(o, each) ? each.holdLimit : each.dueAt);
  const [nearest] = [switchDeadline, reissueDeadline, copyDeadline, forgetDeadline]
    .flatMap((deadlineOf) => deadlineOf(o) ?? [])
    .toSorted((a, b) => timeOf(a) - timeOf(b));
  if (!sidesInUse(o.cluster).includes('client')) return undefined;
  if (nearest === undefined) return lostCANotice(o);
  const reload = { readBefore: rfc3339(nearest.availableAt), deadline: rfc3339(timeOf(nearest)) };
  return { ...(isPostponed(o, nearest) ? rotationHeldNotice(o, nearest) : reloadDueNotice(o, nearest)), reload };
}

/** How long a recovered cluster says that it has a new CA. The operator cannot see who has restarted. */
const lostCANoticeMs = 24 * 3_600_000;

/** The notice of a cluster that continues the data of an earlier one, and has started with a CA of its own. */
function lostCANotice(o: ObservedCertificates): RotationNotice | undefined {
  const { metadata, status } = o.cluster;
  const { issuer } = o.authorities.client;
  const created = parseTimeMs(metadata?.creationTimestamp ?? '');
  // After a restore in place, the record is no longer that of the first start.
  const started =
    (status?.recoveries ?? []).length > 0 ? created : parseTimeMs(status?.bootstrap?.startTime ?? '') || created;
  if (inheritsCredentials(o.cluster) !== true || issuer === undefined || o.now >= started + lostCANoticeMs)
    return undefined;
  const isFirstCA =
    createdAt(o, issuer) >= created - clockSkewToleranceMs && createdAt(o, issuer) < started + secretPropagationMs;
  if (!isFirstCA) return undefined;
  return {
    reason: 'CAReloadDue',
    message:
      'Applications of the earlier cluster cannot connect until they restart: its CA was lost, so this cluster has a new one.',
    action: reloadAdvice(o, 'ca.crt', 'Now'),
  };
}

/** Whether the user's hold of a CA rotation gives applications more time to reload than they have anyway. */
const isPostponed = (o: ObservedCertificates, deadline: ReloadDeadline): boolean =>
  isRotationStepHeld(o, deadline) && deadline.holdLimit > deadline.dueAt;

const rotationHeldNotice = (o: ObservedCertificates, { file, holdLimit }: ReloadDeadline): RotationNotice => ({
  reason: 'CARotationHeld',
  message: `Members still trust the old CA: an annotation holds the CA rotation, at most until ${rfc3339(holdLimit)}.`,
  action: `${reloadAdvice(o, file, 'Now')} Then continue: ${annotateCommand(o, '-')}.`,
});

function reloadDueNotice(o: ObservedCertificates, { file, dueAt, holdLimit }: ReloadDeadline): RotationNotice {
  const time = rfc3339(dueAt);
  const hold = holdLimit > Math.max(dueAt, o.now) ? ` For more time: ${annotateCommand(o, '=true --overwrite')}.` : '';
  return {
    reason: file === 'ca.crt' ? 'CAReloadDue' : 'CertificateReloadDue',
    message: `Applications that have not reloaded ${file} can lose access from ${time} on: the CA changes.`,
    action: `${reloadAdvice(o, file, o.now < dueAt ? `Before ${time}` : 'Now')}${hold}`,
  };
}

/**
 * Advises which applications must reload in a CA rotation, by the source of their files. The operator cannot see which
 * of them have reloaded.
 */
function reloadAdvice({ cluster, users = [] }: ObservedCertificates, file: string, when: string): string {
  const names = tlsNames(cluster.metadata?.name ?? '');
  const sources = [
    ...users.map(({ key }) => `EtcdUser ${key}`).toSorted(),
    ...[...certificateUsers(cluster).map(names.user), names.client].map((secret) => `Secret ${secret}`),
  ];
  return `${when}, restart applications that read ${file} only at their start: those of ${formatShortList(sources)}.`;
}

const annotateCommand = ({ cluster: { metadata } }: ObservedCertificates, change: string): string =>
  `\`kubectl -n ${metadata?.namespace ?? ''} annotate ${etcdClusters.plural}.${group}/${metadata?.name ?? ''} ${annotations.holdCARotation}${change}\``;

/** Says which supplied CA the operator has replaced by one of its own, and why. */
export function refusedCAOf(o: ObservedCertificates, sides: readonly TlsSide[]): Pick<PublishedTrust, 'refusedCA'> {
  const side = sides.find((each) => o.authorities[each].refusal !== undefined);
  if (side === undefined) return {};
  const secret = tlsNames(o.cluster.metadata?.name ?? '')[`${side}Authority`];
  return { refusedCA: `The operator replaces your CA in Secret ${secret}: ${o.authorities[side].refusal ?? ''}.` };
}
