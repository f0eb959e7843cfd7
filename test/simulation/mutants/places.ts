// The scenarios in which mutants run: enough initial states to detect each, and few enough to explore once for every mutant.
import { births, cold, differing, full, mixed, old, outdated, quorumless, restores, standing } from '../enumerate.ts';
import { memberWithClaim } from '../conditions.ts';
import { midPoints } from '../hops.ts';
import { deciding } from '../quorum-lost.ts';
import { replacing } from '../replacement.ts';
import { bornWithTLS, stagesOfTLS } from '../stages.ts';
import { losingAllPods, losingPods, losingVolumes } from '../turns.ts';
import type { World } from '../world.ts';

export const places = {
  /** One fault, or a bootstrap. The other scenarios are for mutants that need more than that. */
  *one(): Generator<World> {
    yield* births([1, 3]);
    for (const voters of [1, 2, 3, 4]) yield* standing(voters, [0, 1, 3, 5], 1);
  },
  /** A cluster starts with a snapshot. */
  *restored(): Generator<World> {
    yield* restores([1, 3]);
  },
  /** An EtcdOperation replaces the data with that of a snapshot. */
  *replaced(): Generator<World> {
    for (const voters of [1, 3]) for (const w of standing(voters, [voters], 1)) yield replacing(w);
  },
  /** Quorum is lost for good, and the cluster continues with what is left. */
  *lost(): Generator<World> {
    for (const w of quorumless(3))
      for (const decides of ['operation', 'Survivor', 'Snapshot'] as const) yield deciding(w, decides);
    for (const w of quorumless(3, ['is well', 'lags', 'its node does not answer']))
      yield deciding(w, 'operation', true);
    for (const w of quorumless(5, ['is well', 'lags', 'lost claim and Pod'])) yield deciding(w, 'Survivor');
  },
  /** All Pods are gone, or end. */
  *cold(): Generator<World> {
    yield* cold(2, 3);
    yield* cold(3);
  },
  /** Voters have different data. */
  *differing(): Generator<World> {
    for (const voters of [3, 4, 5]) yield* differing(voters);
  },
  /** Any number of voters has a fault. */
  *many(): Generator<World> {
    for (const voters of [2, 3, 4]) yield* mixed(voters, [3]);
  },
  /** The same of three, where leadership cannot be moved, and claims are to be kept. */
  *stubborn(): Generator<World> {
    yield* mixed(3, [3], { sticky: true, retention: 'Retain' });
  },
  /** Any number is not well, with a version of etcd that takes no learner while a voter is down. */
  *old(): Generator<World> {
    yield* mixed(4, [5], old);
  },
  /** A change of the spec is to reach all. */
  *changed(): Generator<World> {
    for (const voters of [1, 3, 4, 5]) for (const size of [1, 3, 5]) yield* outdated(voters, size);
    yield* outdated(3, 3, { sticky: true });
  },
  /** The changed spec works nowhere. */
  *unfit(): Generator<World> {
    for (const voters of [1, 3]) yield* outdated(voters, voters, { unfit: true });
  },
  /** Some databases are full, and there is one more fault. */
  *full(): Generator<World> {
    for (const voters of [1, 3]) yield* full(voters);
  },
  /** Between two versions, with a snapshot before each change. */
  *saved(): Generator<World> {
    for (const voters of [1, 3]) for (const w of midPoints(voters, [voters])) yield { ...w, backup: 'none' };
  },
  /** One member, on a node with room for one Pod. The Pod is deleted at any point of a change. */
  *narrow(): Generator<World> {
    for (const w of outdated(1, 1, { isNarrow: true })) {
      yield w;
      yield* losingPods({ ...w, members: [...w.members, { ...memberWithClaim(1), pod: 'pending' }] });
    }
  },
  /** Members go from http to https or back, and get other CAs. */
  *tls(): Generator<World> {
    for (const voters of [1, 3]) {
      for (const w of [...stagesOfTLS(voters, 3), ...stagesOfTLS(voters, 3, 'asked')]) {
        yield w;
        yield* losingAllPods(w);
        yield* losingVolumes(w);
      }
    }
    yield* bornWithTLS([1, 3]);
  },
} as const;

export type Place = keyof typeof places;
