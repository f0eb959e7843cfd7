// The feeder is the only one that connects to the source. It leads the members of the standby, and replicates each
// write of the source to them.
import type { Rule } from '../shared/rule.ts';
import { reconcileFeeder } from './feeder.ts';

export const feederRule: Rule = {
  name: 'feeder',
  does: 'Keeps one feeder for a standby, with its Service and its Secret, and deletes them when the switch is complete.',
  avoids: 'Two feeders lead with the same term, or a feeder on a dead node stops the standby.',
  decide: reconcileFeeder,
};
