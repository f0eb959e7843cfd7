// What the status says during a CA rotation: who must reload which file, and by when. Pure.
import { startTimeInName } from '../../agent/protocol/names.ts';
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
  if (nearest === undefined) return newCANotice(o);
  const reload = { readBefore: rfc3339(nearest.availableAt), deadline: rfc3339(timeOf(nearest)) };
  return { ...(isPostponed(o, nearest) ? rotationHeldNotice(o, nearest) : reloadDueNotice(o, nearest)), reload };
}

/** How long a cluster says that running applications lack its CA. The operator cannot see who has restarted. */
const newCANoticeMs = 24 * 3_600_000;

/** The notice if members have begun to use a CA without a time in which applications could load it. */
function newCANotice(o: ObservedCertificates): RotationNotice | undefined {
  const { issuer, former } = o.authorities.client;
  if (issuer === undefined) return undefined;
  const isShown = former.length > 0 && o.leaves.server?.certificate?.issuer === issuer.subject;
  const since = isShown ? createdAt(o, issuer) : recoveredWithNewCAAt(o, createdAt(o, issuer));
  if (since === undefined || o.now >= since + newCANoticeMs) return undefined;
  const { namespace = '', name = '' } = o.cluster.metadata ?? {};
  return {
    reason: 'CAReloadDue',
    message: `Applications that have read their files before ${rfc3339(createdAt(o, issuer))} cannot connect: the cluster has lost its earlier CA.`,
    action: `Restart them, also those of EtcdUsers. \`kubectl etcdc clients ${name} -n ${namespace}\` lists their Pods.`,
  };
}

/** When the cluster has started with the data of an earlier one, if its CA is not that of this data. */
function recoveredWithNewCAAt({ cluster }: ObservedCertificates, caCreatedAt: number): number | undefined {
  const { bootstrap, recoveries = [] } = cluster.status ?? {};
  if (inheritsCredentials(cluster) !== true) return undefined;
  const created = parseTimeMs(cluster.metadata?.creationTimestamp ?? '');
  // After a restore in place, the record is no longer that of the first start.
  const { startTime = '', reached, restoredSnapshot = '' } = (recoveries.length === 0 ? bootstrap : undefined) ?? {};
  const started = parseTimeMs(startTime) || created;
  const dataTime = parseTimeMs(reached?.time ?? '') || snapshotTimeOf(restoredSnapshot);
  const isNewer = caCreatedAt >= created - clockSkewToleranceMs || caCreatedAt > dataTime;
  return isNewer && caCreatedAt < started + secretPropagationMs ? started : undefined;
}

/** NaN if the name of the manifest has no time. */
const snapshotTimeOf = (manifest: string): number =>
  parseTimeMs(startTimeInName(manifest).replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)Z.*/, '$1-$2-$3T$4:$5:$6Z'));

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
