// Recovery from the volumes of surviving members: their data continues as a new etcd cluster. Pure.
import { candidates } from '../../../../crd/helpers/recovery.ts';
import type { Restore } from '../../../../crd/schema/restore.ts';
import { mostQuota, roundedUp } from '../../../../etcd/arguments.ts';
import { exactBytes, wholeQuantity } from '../../../../values/quantity.ts';
import { rfc3339 } from '../../../../values/time.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import { answerOf, namesOf } from '../../assess/members.ts';
import { dataLeft } from '../../assess/survivor.ts';
import { targetTLS } from '../../assess/tls.ts';
import { quotaOf } from '../../desired/arguments.ts';
import type { Retained } from '../../observed/claim.ts';
import { isDoubted } from '../../observed/latch.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { freshNames } from '../../steps/member.ts';
import { firstMembersOf } from '../new-members.ts';
import type { Decision } from './quorum-loss.ts';
import { versionOfData, versionToRecover } from './recovery-version.ts';
import { unknownImage, waitForCertificates } from './restore.ts';
import { act, type Verdict } from '../rule.ts';

/** The members and retained PVCs whose data the cluster can recover from. Suspect data is the last choice. */
function sourcesOf(o: Observed, decision: Decision): readonly Source[] {
  const names = candidates(dataLeft(o), decision);
  const found = [...o.members.map(sourceOf), ...o.retained].filter(({ name }) => names.includes(name));
  const right = found.filter(({ latch }) => !isDoubted(latch));
  return right.length > 0 ? right : found;
}

/** A member, or what is left of one: the PVC that an earlier recovery has copied. */
type Source = Pick<Retained, 'name' | 'latch' | 'capacity'> & { readonly dbSize?: number };

const sourceOf = (m: Member): Source =>
  withoutUndefined<Source>({ name: m.name, latch: m.latch, capacity: m.claim?.capacity, dbSize: answerOf(m)?.dbSize });

/**
 * Begins a new etcd cluster from the survivors' data. The status records this before anything is stopped; from then on, it cannot be undone. `restore`:
 * a restore to the newest point in time, which only the members have.
 */
export function continueWithData(o: Observed, clusterID: string, decision: Decision, restore?: Restore): Verdict {
  const impact = 'The cluster does not continue with the data that is left';
  if (o.restore?.program === undefined) return unknownImage(impact, []);
  const waiting = waitForCertificates(o, targetTLS(o), impact);
  if (waiting !== undefined) return waiting;
  const time = rfc3339(o.now);
  const survivors = sourcesOf(o, decision);
  const { storage, ...chosen } = firstMembersOf(o, restore);
  const bootstrap = {
    token: o.freshToken,
    ...chosen,
    version: versionToRecover(o, versionOfData(survivors) ?? chosen.version),
    size: 1,
    storage: { ...storage, size: roomFor(o, survivors) },
    members: [...freshNames(o, 1)],
    survivors: survivors.map(({ name }) => name),
    startTime: time,
  };
  const { operation, operationUID, givenUp } = decision;
  const recovery = withoutUndefined({ clusterID, operation, operationUID, time, givenUp: givenUp && [...givenUp] });
  const why = restore === undefined ? 'Quorum is lost.' : 'Only the members have the newest writes.';
  return act('RecoveringQuorum', `${why} The cluster continues with the data of ${namesOf(survivors)}.`, [
    { kind: 'ReplaceData', bootstrap, recovery },
  ]);
}

/** The size of the new volume, never smaller than an old one. It holds the copy of the database, a snapshot of the copy, and the new database at once. */
function roomFor({ cluster: { spec } }: Observed, survivors: readonly Source[]): string {
  const { size } = spec.storage;
  const wanted = wholeQuantity(size) ?? 0;
  const needed = survivors.map(({ capacity = wanted, dbSize = quotaOf(spec) ?? 0 }) =>
    Math.max(capacity, roundedUp(3 * dbSize + capacity - mostQuota(capacity))),
  );
  const largest = Math.max(...needed);
  return largest > wanted ? exactBytes(largest) : size;
}
