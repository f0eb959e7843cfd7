// An EtcdSnapshot that came back without its status: an agent finds its data in the store again. Pure.
// Danger avoided: the name of an old night gets the data of today's cluster, which is often new and empty.
import { folderOf } from '../../../agent/protocol/names.ts';
import type { FindTask } from '../../../agent/protocol/task.ts';
import type { Destination } from '../../../crd/schema/destination.ts';
import { originOf, type Origin } from '../../../crd/helpers/origin.ts';
import type { Reason } from '../../../crd/reasons.ts';
import { hash } from '../../../values/hash.ts';
import { same } from '../../../values/same.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { otherWay } from '../../../crd/helpers/same-store.ts';
import { violationIn } from '../assess/destinations.ts';
import { limitMinutes } from '../assess/state.ts';
import type { ObservedSnapshot } from '../observed.ts';
import type { SnapshotPlan, Stored } from '../progress.ts';
import { attempt, beginAgent, remove, waiting, type Work } from './attempt.ts';
import { withoutCluster } from './taking.ts';
import { turnOf, withEditAdvice } from './ways.ts';

/** Plans the search for the data. Without the `timeout`: the Secret of the store, or the cluster, can come back much later. */
export function finding(o: ObservedSnapshot): SnapshotPlan {
  const origin = originOf(o.snapshot);
  const destination = destinationOf(o, origin);
  if (destination === undefined) return o.cluster === undefined ? withoutCluster(o) : waiting('NoDestination', noStore);
  const tasks = [destination, ...otherWays(o, destination, origin)].map((way) => taskOf(o, way, origin));
  const violations = tasks.map((task) => violationIn(o, { destination: task.destination, paths: pathsOf(task) }));
  const [first, ...others] = tasks.filter((_, index) => violations[index] === undefined);
  return first === undefined ? restricted(o, violations[0]?.cause) : search(o, first, others);
}

/** The paths that the task reads, to check against restrictions. Anybody who creates an EtcdSnapshot can write the annotation that they come from. */
const pathsOf = ({ destination, cluster, manifest }: FindTask): readonly string[] =>
  [folderOf(destination, cluster), manifest].filter((path) => path !== undefined);

function restricted({ agents }: ObservedSnapshot, cause = ''): SnapshotPlan {
  const message = `No agent looks for the data: ${cause}. Set spec.destination to match, or lift the restriction for now.`;
  return { ...waiting('DestinationRestricted', message), steps: remove(agents) };
}

function search(o: ObservedSnapshot, first: FindTask, others: readonly FindTask[]): SnapshotPlan {
  const { way: task, hasOtherStore } = turnOf(o, first, others);
  const decided = attempt(o, { ...workOf(o, task), hasOtherStore });
  const { progress } = decided;
  const advice = progress && endings[progress.reason];
  if (progress?.failure === undefined || advice === undefined) return withEditAdvice(decided);
  const message = `${cameBack} ${progress.failure.message} The operator takes no new snapshot under this name. ${advice}`;
  return { progress: { ...progress, kind: 'failed', message }, steps: remove(o.agents) };
}

const cameBack = 'This EtcdSnapshot came back without its status.';
const noStore = `${cameBack} Set \`destination\` to the store that has its data.`;

/** Advice for the failures that end the search, because another attempt would find the same. */
const endings: Readonly<Partial<Record<Reason, string>>> = {
  SnapshotNotFound:
    'If the data is in another store, set `destination`. Any change of the spec makes the operator look again.',
  SnapshotDamaged: 'Restore another snapshot.',
  SnapshotUnclear: 'To restore one of them, name its manifest in a restore with `source: Location`.',
};

/** Where to look first. The annotation says where the data went, whatever the spec said later. Only an edit since the return goes before it. */
function destinationOf({ snapshot, cluster }: ObservedSnapshot, origin: Origin | undefined): Destination | undefined {
  const { metadata, spec } = snapshot;
  const noted = origin?.location?.destination;
  const [first, second] = (metadata?.generation ?? 1) > 1 ? [spec.destination, noted] : [noted, spec.destination];
  return first ?? second ?? cluster?.spec.backup?.destination;
}

/** Where else to look: the Secrets in the annotation are possibly gone. A person who has set another destination wants only that one. */
function otherWays({ snapshot, cluster }: ObservedSnapshot, first: Destination, origin: Origin | undefined) {
  if (!same(first, origin?.location?.destination ?? first)) return [];
  const later = [snapshot.spec.destination, cluster?.spec.backup?.destination];
  return later.flatMap((each) => otherWay(first, each) ?? []);
}

function taskOf({ snapshot }: ObservedSnapshot, destination: Destination, origin: Origin | undefined): FindTask {
  const { namespace = '', name = '', creationTimestamp = '' } = snapshot.metadata ?? {};
  return withoutUndefined<FindTask>({
    kind: 'Find',
    destination,
    snapshot: withoutUndefined({ name, uid: origin?.uid }),
    cluster: { namespace: origin?.namespace ?? namespace, name: snapshot.spec.clusterName },
    manifest: origin?.location && movedTo(destination, origin.location.manifest),
    backTime: creationTimestamp,
  });
}

/** The manifest's name under this destination's prefix: a copy of the store can have another. Namespace, cluster and file follow it. */
const movedTo = ({ prefix }: Destination, manifest: string): string =>
  [...(prefix === undefined ? [] : [prefix]), ...manifest.split('/').slice(-3)].join('/');

function workOf(o: ObservedSnapshot, task: FindTask): Work {
  const work: Work = {
    kind: 'Find',
    content: hash(task),
    limitMinutes,
    reason: 'FindingSnapshot',
    doing: `${cameBack} An agent looks for its data in the store.`,
    done({ manifest, manifestName }) {
      if (manifest === undefined || manifestName === undefined) return undefined;
      const { serviceAccountName } = o.cluster?.spec.backup?.agent ?? {};
      const place = { destination: task.destination, manifest: manifestName, serviceAccountName };
      return found(o, { manifest, location: withoutUndefined<Stored['location']>(place) });
    },
    begin: (name) => beginAgent(o, work, { name, task }),
  };
  return work;
}

function found(o: ObservedSnapshot, stored: Stored): SnapshotPlan {
  const { revision, startTime, cluster } = stored.manifest;
  const message = `${cameBack} The store has its data: revision ${revision} of ${cluster.namespace}/${cluster.name}, from ${startTime}.`;
  return { progress: { kind: 'succeeded', reason: 'SnapshotComplete', message, stored }, steps: remove(o.agents) };
}
