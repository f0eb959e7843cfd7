// What keeps a standby from following its source, with the field that corrects it. Pure.
// Danger avoided: the source was replaced or went back in time, and the standby, which possibly has the last copy of the data, follows it there.
import type { AskPerson, FeedTrouble, SourceState } from '../../../../agent/protocol/feed-task.ts';
import { labels } from '../../../../crd/labels.ts';
import { volumeForQuota } from '../../../../etcd/arguments.ts';
import { minorOf, minors } from '../../../../etcd/versions.ts';
import { olderFirst } from '../../../../etcd/upgrade-path.ts';
import { bytes, exactBytes } from '../../../../values/quantity.ts';
import { withFullStop } from '../../../../values/sentence.ts';
import { milliseconds } from '../../../../values/time.ts';
import { clusterName } from '../../assess/identity.ts';
import { acceptsUsers, asExtent, keptExtent } from '../../assess/standby/standby.ts';
import { quotaOf } from '../../desired/arguments.ts';
import type { Observed } from '../../observed/observed.ts';
import type { Extent } from '../../observed/standby/standby.ts';
import { kubectl } from '../commands.ts';
import { stalled, wait, type Held } from '../rule.ts';

/** The path of a field of `spec.standby.endpoints`. */
const field = (name: string): string => `spec.standby.endpoints.${name}`;
/** What to set if the source has authentication on, and the operator would have no user. */
const withUsers =
  'Set spec.tls.client.mode to Allow: clients keep http and their passwords. With requireCertificate: false, also set spec.auth.enabled and spec.auth.rootPasswordSecret.';

/** What a person can do about each error of the feeder. */
const advice: Readonly<Record<FeedTrouble, string>> = {
  NameUnknown: `Correct the host in ${field('urls')}. A Service of another namespace is NAME.NAMESPACE.svc.`,
  SourceUnreachable: `Check host and port in ${field('urls')}. A NetworkPolicy at the source must let Pods with the label app.kubernetes.io/name=etcd-feeder in.`,
  SourceHasNoLeader: 'If this stays, repair the source.',
  NotEtcd: `Set ${field('urls')} to the client port of etcd, usually 2379.`,
  NeedsHTTPS: `Write https in ${field('urls')}, and name the CA in ${field('tlsSecret')}.`,
  NeedsHTTP: `Write http in ${field('urls')}, and remove ${field('tlsSecret')}.`,
  SourceTooOld: 'Upgrade the source to etcd 3.4 or newer.',
  SeveralClusters: `Keep only the URLs of one etcd cluster in ${field('urls')}.`,
  NameNotInCertificate: `In ${field('urls')}, use a name that the certificate of the source has.`,
  TLSSecretUnusable: `Correct ${field('tlsSecret')}, or its Secret: ca.crt, tls.crt and tls.key must be PEM.`,
  SourceNotTrusted: `Name a Secret in ${field('tlsSecret')} whose ca.crt has the CA of the source.`,
  CertificateRefused: `Name a Secret in ${field('tlsSecret')} whose tls.crt and tls.key the source accepts.`,
  PasswordMissing: `Set name and key of ${field('passwordSecret')} to a Secret of this namespace with the password.`,
  LoginRefused: `Correct ${field('username')} or ${field('passwordSecret')}. The user needs the role root.`,
  PermissionDenied: `Name a certificate of a user with the role root in ${field('tlsSecret')}, or set ${field('passwordSecret')}.`,
  UsersUnchecked:
    'Check this change at the source. The copy gets it as soon as the source has no alarm CORRUPT: see `etcdctl alarm list`.',
  SourceRefused: 'If this stays, read the log of the source.',
  MembersUnreachable:
    'If this stays, look for a NetworkPolicy: the feeder needs ports 2379 and 2380 of the members, and the members need ports 2390 to 2399 of the feeder.',
  CopyNeedsTLS: withUsers,
  DiskFull:
    'The feeder needs room for one snapshot on its node. Choose another node in spec.backup.agent.nodeSelector.',
};

/** Errors of the feeder that also happen while the source or a member restarts. */
const passing: readonly FeedTrouble[] = [
  'NameUnknown',
  'SourceUnreachable',
  'SourceHasNoLeader',
  'SourceRefused',
  'MembersUnreachable',
];

/** How long replication may be interrupted before the plan stalls. */
const patienceMs = 300_000;

/** A wait or stall for the error that the feeder reports. The feeder retries by itself. */
export function feedTrouble(o: Observed): Held | undefined {
  const { trouble } = o.standby?.state ?? {};
  if (trouble === undefined) return undefined;
  const message = `The copy does not follow. ${withFullStop(trouble.message)}`;
  const details = { next: 'The feeder tries again and again.', action: advice[trouble.cause] };
  return passing.includes(trouble.cause) ? interrupted(o, message, details) : stalled('CannotFollow', message, details);
}

/** Waits while replication is interrupted. After five minutes it stalls, because a person is needed. */
export const interrupted = (o: Observed, message: string, details: Pick<Held, 'next' | 'action'>): Held =>
  o.now - lastGoodAt(o) < patienceMs
    ? wait('CopyInterrupted', message, details)
    : stalled('CannotFollow', message, details);

/** The latest of: when the standby was last current, when it was bootstrapped, and when its feeder was created. */
function lastGoodAt({ cluster: { status }, standby }: Observed): number {
  const times = [status?.standby?.currentTime, status?.bootstrap?.startTime].flatMap((time) => time ?? []);
  return Math.max(standby?.pods[0]?.createdAt ?? 0, ...times.map(milliseconds));
}

/** Why a standby cannot take its base snapshot now: the source does not answer, is unfit, or does not continue what the PVCs have. */
export function whyNoBase(o: Observed): Held | undefined {
  const { source, trouble } = o.standby?.state ?? {};
  if (trouble !== undefined && !['MembersUnreachable', 'CopyNeedsTLS'].includes(trouble.cause)) return feedTrouble(o);
  if (source === undefined)
    return wait('WaitingForFeeder', 'The copy gets no data until the feeder has seen the source.');
  const kept = keptExtent(o);
  const change = kept && changeOf(kept, asExtent(source));
  return otherSource(o) ?? (change === undefined ? undefined : changed(o, change)) ?? unfit(o, source);
}

/** Says so if the source has another cluster ID than the kept data, or a lower revision or term. */
function changeOf(kept: Extent, source: Extent): string | undefined {
  const parts = [
    [source.clusterID !== kept.clusterID, 'cluster ID', 'clusterID'],
    [source.revision < kept.revision, 'revision', 'revision'],
    [source.term < kept.term, 'raft term', 'term'],
  ] as const;
  const [, words, key] = parts.find(([differs]) => differs) ?? [];
  return key && `The source has the ${words ?? ''} ${String(source[key])}, and had ${String(kept[key])} before.`;
}

/** The causes of a feeder's halt that only a person can resolve: the source is another one, or went back in time. */
const askPerson: readonly string[] = [
  'OtherCluster',
  'LowerRevision',
  'LowerTerm',
  'OtherHistory',
] satisfies AskPerson[];

/** Whether the feeder has halted for one of `manualHaltCauses`. */
export const asksPerson = ({ standby }: Observed): boolean => askPerson.includes(standby?.state?.halt?.cause ?? '');

/** Stalls with the feeder's message if it has halted because the source changed. Without data on a PVC, nothing is at stake. */
export const otherSource = (o: Observed): Held | undefined =>
  asksPerson(o) && keptExtent(o) !== undefined ? changed(o, o.standby?.state?.halt?.message ?? '') : undefined;

const changed = (o: Observed, why: string): Held =>
  stalled('SourceChanged', `The copy keeps its data, which is possibly the last. ${withFullStop(why)}`, {
    next: 'The copy follows again when the URLs lead to its source.',
    action: `Check ${field('urls')}. Only to give up the data of the copy, run ${kubectl(o, `delete pvc -l ${labels.cluster}=${clusterName(o).name}`)}.`,
  });

/** Stalls if the version, authentication or size of the source does not fit the spec. The restore would fail, after a snapshot of the source. */
function unfit(o: Observed, { version, size, hasAuth }: SourceState): Held | undefined {
  const { spec, status } = o.cluster;
  const own = spec.version ?? status?.bootstrap?.version ?? o.settings.defaultVersion;
  const quota = quotaOf(spec) ?? 0;
  if (olderFirst(own, version.replace(/\.\d+(-.*)?$/, '.0')) < 0)
    return cannotBegin(`the source runs etcd ${version}, and etcd ${own} cannot read its data`, newerVersion(version));
  if (hasAuth && !acceptsUsers(spec))
    return cannotBegin('the source has authentication on, and the operator would have no user', withUsers);
  if (size < quota) return undefined;
  const why = `the database of the source has ${bytes(size)}, and the quota of the members is ${bytes(quota)}`;
  return cannotBegin(why, 'Raise spec.storage.size or spec.etcd.backendQuota, or defragment the source.');
}

export const howToRaiseQuota = (quota: number): string =>
  `Set spec.etcd.backendQuota to ${exactBytes(quota)}, and spec.storage.size to at least ${String(Math.ceil(volumeForQuota(quota) / 1024 ** 3))}Gi.`;

function newerVersion(version: string): string {
  const minor = minorOf(version);
  return minor === undefined ? 'Upgrade the operator.' : `Set spec.version to ${minors[minor].newest} or newer.`;
}

const cannotBegin = (why: string, action: string): Held =>
  stalled('SourceUnfit', `The copy cannot begin: ${why}.`, { action });
