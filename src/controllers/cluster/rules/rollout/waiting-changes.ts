// What else starts when a user ends the pause of a rollout, or lets a restart ignore the maintenance windows. Pure.
// Danger avoided: a printed command for one purpose also starts an upgrade that was to wait.
import { formatList } from '../../../../values/sentence.ts';
import { isDefragmentedByPolicy } from '../../desired/arguments.ts';
import { voters } from '../../assess/members.ts';
import { isRebalanceAutomatic } from '../../assess/membership/rebalance.ts';
import { isBehindSpec } from '../../assess/outdated.ts';
import { changedFields } from '../../assess/rollout/canary.ts';
import { isWorthDefragmenting } from '../../assess/storage/space.ts';
import { storageReplacementReason } from '../../assess/storage/volumes.ts';
import { acceptedTasks, openChecks } from '../../assess/wanted.ts';
import { effectiveSpecOf } from '../../observed/effective-spec.ts';
import type { Observed } from '../../observed/observed.ts';
import { imbalancesOf } from '../membership/placement.ts';

/** The rollout that waits, as a phrase. Without an edit, new CAs or a new operator have changed the Pods. */
export function waitingRollout(o: Observed): readonly string[] {
  if (!voters(o).some((m) => isBehindSpec(o, m))) return [];
  const fields = changedFields(o).map((field) => `\`spec.${field}\``);
  return [fields.length === 0 ? 'the update of outdated Pods' : `the rollout of ${formatList(fields)}`];
}

/** All other work that waits for a window or for the end of a pause, as phrases. */
export function waitingMaintenance(o: Observed): readonly string[] {
  const all = voters(o);
  const isFragmented = isDefragmentedByPolicy(effectiveSpecOf(o)) && all.some((m) => isWorthDefragmenting(o, m));
  const operations = [...acceptedTasks(o, 'Defragment'), ...openChecks(o)].filter(({ spec }) => !spec.ignoreWindow);
  return [
    ...(all.some((m) => storageReplacementReason(o, m) !== undefined) ? ['the move to new volumes'] : []),
    ...(isFragmented ? ['a defragmentation'] : []),
    ...(isRebalanceAutomatic(o) && imbalancesOf(o).length > 0 ? ['a rebalancing'] : []),
    ...operations.map(({ operation }) => `EtcdOperation \`${operation}\``),
  ];
}

/** The sentence that follows such a command. Empty without changes. */
export const formatAlsoStarts = (changes: readonly string[]): string =>
  changes.length === 0 ? '' : ` That also starts ${formatList(changes)}.`;
