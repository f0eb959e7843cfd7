// Mutants of rebalancing: when an attempt begins, when its new member joins, and that nothing waits for it.
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import { leavingMembers } from '../../../src/controllers/cluster/rules/membership/leaving.ts';
import type { RebalanceStatus } from '../../../src/crd/schema/placement.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { omit, type Distortion } from './distortions.ts';
import type { Mutant } from './mutant.ts';
import { actWhenIdle, combineMutations, distortFor, suppressReason, withoutRule } from './mutations.ts';
import { addNewcomer } from './steps.ts';

const distortRebalanceStatus =
  (change: (status: RebalanceStatus, o: Observed) => RebalanceStatus): Distortion =>
  (o) => {
    const { status } = o.cluster;
    if (status?.rebalance === undefined) return o;
    return { ...o, cluster: { ...o.cluster, status: { ...status, rebalance: change(status.rebalance, o) } } };
  };

const failedAttemptIsDue = distortRebalanceStatus((status, { now }) =>
  status.failedAttempts === undefined ? status : { ...status, nextAttemptTime: rfc3339(now) },
);

/** The new member of an attempt counts as the replacement of any voter that must leave. */
const repairUsesSuccessor = distortRebalanceStatus((status, o) =>
  [...leavingMembers(o).values()].some(({ kind }) => kind === 'Lost') ? omit(status, 'attempt', 'discarded') : status,
);

export const placementMutants: readonly Mutant[] = [
  {
    breaks: 'rebalancing adds a member only on a better node',
    by: combineMutations(
      suppressReason('scale', 'RemovingSpareMembers'),
      actWhenIdle('scale', 'AddingLearner', addNewcomer),
    ),
    in: 'imbalanced',
    found: 'adds a member whose node does not improve the placement',
  },
  {
    breaks: 'rebalancing backs off after a failed attempt',
    by: distortFor('rebalance', failedAttemptIsDue),
    in: 'imbalanced',
    found: 'repeats a failed attempt without a back-off',
  },
  {
    breaks: 'rebalancing delays no repair',
    by: distortFor('scale', repairUsesSuccessor),
    in: 'crowded',
    found: 'a repair or a change waits beside a rebalancing attempt',
  },
  {
    breaks: 'rebalancing uses a better node that has room',
    by: withoutRule('rebalance'),
    in: 'imbalanced',
    found: 'stays imbalanced though a better node has room',
  },
];
