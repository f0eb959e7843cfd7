// The status of a standby. The operator asks none of its members, so all comes from the feeder and from Kubernetes. Pure.
import type { Verdict } from '../../../../crd/conditions.ts';
import type {
  EtcdClusterStatus,
  MemberStatus,
  StandbyPhase,
  StandbyStatus,
} from '../../../../crd/schema/etcdcluster.ts';
import { reasons } from '../../../../crd/reasons.ts';
import { retrying } from '../../../../values/sentence.ts';
import { milliseconds, rfc3339 } from '../../../../values/time.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import { hasStarted } from '../../assess/identity.ts';
import { namesOf } from '../../assess/members.ts';
import { differs } from '../../assess/outdated.ts';
import {
  asExtent,
  baseOf,
  copyMembers,
  copyState,
  followAll,
  followedRevision,
  follows,
  isCopy,
  isSwitching,
  keptExtent,
} from '../../assess/standby/standby.ts';
import { fullTroubleOf, nodeTrouble } from '../../assess/troubles.ts';
import { isHibernated, wantedSize } from '../../assess/wanted.ts';
import { feederRemains } from '../../gates/standby/feeder.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import type { StandbyFacts } from '../../observed/standby/standby.ts';
import type { Plan } from '../../plan.ts';
import type { Step } from '../../steps/step.ts';
import { sizesOf } from '../members.ts';
import type { Failure } from '../plan.ts';

const stepsOf = (plan: Plan): readonly Step[] => (plan.kind === 'act' ? plan.steps : []);

/** Whether the plan rebuilds the standby with other members. */
function beginsAgain({ cluster }: Observed, plan: Plan): boolean {
  const [first] = stepsOf(plan);
  return first?.kind === 'RecordBootstrap' && first.bootstrap.members[0] !== cluster.status?.bootstrap?.members[0];
}

/** `status.standby`: phase, feeder, source and replication progress. */
export function standbyStatus(o: Observed, plan: Plan): StandbyStatus | undefined {
  const { standby, cluster } = o;
  if (standby === undefined || isOver(o, standby)) return undefined;
  const before = cluster.status?.standby;
  const created = stepsOf(plan).find((step) => step.kind === 'CreateFeeder');
  const always = { phase: phaseOf(o, standby, plan), feeder: created?.number ?? before?.feeder };
  if (!isCopy(o)) return withoutUndefined<StandbyStatus>({ ...before, ...always, behind: undefined });
  return withoutUndefined<StandbyStatus>({ ...always, ...ofSource(o), ...(beginsAgain(o, plan) ? {} : ofCopy(o)) });
}

/** Whether the cluster has taken over, `spec.standby` is removed, and nothing is left of the feeder. */
const isOver = (o: Observed, standby: StandbyFacts): boolean =>
  !isCopy(o) && o.cluster.spec.standby === undefined && feederRemains(o, standby).length === 0;

function phaseOf(o: Observed, { phase }: StandbyFacts, plan: Plan): StandbyPhase {
  const set = stepsOf(plan).find((step) => step.kind === 'SetPhase');
  if (set !== undefined) return set.phase;
  if (beginsAgain(o, plan)) return 'Copying';
  return phase === 'Copying' && followAll(o) && copyMembers(o).every(hasStarted) ? 'Following' : phase;
}

/** The status fields about the source whose data the PVCs have, also while the URLs lead to another one. */
function ofSource(o: Observed) {
  const { sourceClusterID, sourceVersion, sourceRevision, sourceTerm } = o.cluster.status?.standby ?? {};
  return sourceNow(o) ?? { sourceClusterID, sourceVersion, sourceRevision, sourceTerm };
}

/** The source fields as the feeder reports them now. Undefined if it sees no source, or another one. */
function sourceNow(o: Observed) {
  const { source } = o.standby?.state ?? {};
  if (source === undefined) return undefined;
  const { clusterID, term } = keptExtent(o) ?? asExtent(source);
  if (clusterID !== source.clusterID) return undefined;
  return {
    sourceClusterID: clusterID,
    sourceVersion: source.version,
    // The feeder polls the source once a second, and replicates all the time.
    sourceRevision: Math.max(Number(source.revision), isHalted(o) ? 0 : Number(copyState(o)?.revision ?? 0)),
    sourceTerm: Math.max(Number(source.term), term),
  };
}

const isHalted = ({ standby }: Observed): boolean => standby?.state?.halt !== undefined;

/** The status fields about the members' revision, their lag, and the last comparison. */
function ofCopy(o: Observed) {
  const before = o.cluster.status?.standby;
  const { compared, completeTime } = copyState(o) ?? {};
  return {
    revision: followedRevision(o),
    behind: behindOf(o),
    currentTime: inSeconds(completeTime) ?? before?.currentTime,
    comparedTime: inSeconds(compared?.time) ?? before?.comparedTime,
    comparedRevision: compared === undefined ? before?.comparedRevision : Number(compared.revision),
  };
}

const inSeconds = (time: string | undefined): string | undefined =>
  time === undefined ? undefined : rfc3339(milliseconds(time));

/** How many revisions the members lag behind the source. Undefined while the source's revision is not reliably known. */
function behindOf(o: Observed): number | undefined {
  const [{ source, trouble } = {}, revision] = [o.standby?.state, followedRevision(o)];
  if (source === undefined || revision === undefined || source.clusterID !== baseOf(o)?.clusterID) return undefined;
  const isSeen = !isHalted(o) && (trouble === undefined || trouble.cause === 'MembersUnreachable');
  return isSeen ? Math.max(0, Number(source.revision) - revision) : undefined;
}

/** Status fields that replace those of an ordinary cluster. */
type Overlay = { readonly [K in keyof EtcdClusterStatus]?: EtcdClusterStatus[K] | undefined };

/** Replaces, for a standby, the status fields that would describe a cluster without quorum. */
export function statusOfCopy(o: Observed, plan: Plan): Overlay {
  if (!isCopy(o)) return {};
  const members = beginsAgain(o, plan) ? [] : copyMembers(o);
  const ready = members.filter((m) => follows(o, m)).length;
  return {
    clusterID: clusterIDOf(o, members),
    ...beginningOf(o, plan),
    version: members.find(hasStarted)?.latch.version,
    size: members.length,
    readyMembers: ready,
    membersReady: `${String(ready)}/${String(wantedSize(o))}`,
    members: members.map((m) => memberStatus(o, m)),
    failuresTolerated: undefined,
    rollout: undefined,
    quorumLoss: undefined,
  };
}

/** The cluster ID on the PVCs, or else the one in the status: the PVCs can be deleted during a switch. */
const clusterIDOf = ({ cluster }: Observed, members: readonly Member[]): string | undefined =>
  members.flatMap(({ latch }) => latch.clusterID ?? [])[0] ??
  (members.length === 0 ? undefined : cluster.status?.clusterID);

function beginningOf({ cluster: { spec, status }, settings }: Observed, plan: Plan): Overlay {
  const [first] = stepsOf(plan);
  const bootstrap = first?.kind === 'RecordBootstrap' ? first.bootstrap : status?.bootstrap;
  return { bootstrap, targetVersion: spec.version ?? bootstrap?.version ?? settings.defaultVersion };
}

function memberStatus(o: Observed, m: Member): MemberStatus {
  const before = statusBefore(o, m);
  const healthy = follows(o, m) && nodeTrouble(o, m) === undefined;
  const message = healthy ? undefined : troubleOf(o, m).slice(0, 4096);
  const isSame = before?.healthy === healthy && before.message === message;
  return withoutUndefined<MemberStatus>({
    name: m.name,
    id: m.latch.memberID,
    ...(hasStarted(m) ? { role: 'voter', version: m.latch.version } : { role: 'joining' }),
    healthy,
    message,
    ...sizesOf(o, spaceOf(o, m), before),
    node: m.pod?.node,
    volume: m.claim?.volumeName,
    sinceTime: isSame ? before.sinceTime : rfc3339(o.now),
  });
}

/** The database sizes of a member, as the feeder reports them. */
const spaceOf = (o: Observed, m: Member) => copyState(o)?.members.find(({ name }) => name === m.name)?.space;

const statusBefore = ({ cluster }: Observed, m: Member): MemberStatus | undefined =>
  cluster.status?.members?.find(({ name }) => name === m.name);

const runs = ({ pod }: Member): boolean => pod?.container.state === 'running' && !pod.deleting;

const troubleOf = (o: Observed, m: Member): string =>
  runs(m) ? (nodeTrouble(o, m) ?? 'it runs, and gets no writes from the feeder') : fullTroubleOf(o, m);

/** Members that have followed, and no longer do. */
export const stoppedMembers = (o: Observed): readonly Member[] =>
  isHibernated(o) || isSwitching(o)
    ? []
    : copyMembers(o).filter((m) => hasStarted(m) && (!follows(o, m) || nodeTrouble(o, m) !== undefined));

const verdict = (status: Verdict['status'], reason: string, message: string): Verdict => ({ status, reason, message });

/** Available, UpToDate and Degraded for a standby; empty for other clusters. */
export function conditionsOfCopy(o: Observed, failure: Failure | undefined): Record<string, Verdict> {
  if (!isCopy(o)) return {};
  const stopped = stoppedMembers(o);
  const degraded =
    stopped.length === 0
      ? verdict('False', 'Standby', 'No member of the copy has stopped following.')
      : verdict('True', 'MembersUnhealthy', `These members of the copy do not follow: ${namesOf(stopped)}.`);
  return {
    Available: verdict('False', 'Standby', 'The cluster is a copy. Clients cannot use it until a Switch takes over.'),
    UpToDate: upToDate(o),
    Degraded: failure?.degrades === true ? verdict('True', failure.reason, retrying(failure.message)) : degraded,
  };
}

function upToDate(o: Observed): Verdict {
  if (isHibernated(o)) return verdict('True', 'Hibernated', 'No member runs. Members start with this spec.');
  const { size, version } = o.cluster.spec;
  const members = copyMembers(o).filter(hasStarted);
  if (members.length !== size) return verdict('False', 'Copying', reasons.Copying.meaning);
  const behind = members.filter((m) => differs(o, m, version ?? m.latch.version));
  return behind.length === 0
    ? verdict('True', 'SpecRuns', 'All members have the current spec.')
    : verdict('False', 'EarlierSpec', `Without the current spec or settings of the operator: ${namesOf(behind)}.`);
}
