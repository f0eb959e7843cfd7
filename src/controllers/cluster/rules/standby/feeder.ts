// The feeder is the only one that connects to the source. It leads the members of the standby, and replicates each
// write of the source to them.
import { reconcileFeeder } from '../../gates/standby/feeder.ts';
import type { Rule } from '../../gates/rule.ts';

/** The rule that keeps one feeder (replication agent) for a standby, with its Service and Secret. */
export const feederRule: Rule = {
  name: 'feeder',
  does: 'Keeps one feeder for a standby, with its Service and its Secret, and deletes them when the switch is complete.',
  avoids: 'Two feeders lead with the same term, or a feeder on a dead node stops the standby.',
  decide: reconcileFeeder,
};
