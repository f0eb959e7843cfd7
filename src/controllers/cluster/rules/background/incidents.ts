// Notes the incidents of degraded members in their latches, so that the next operator process continues them.
import { updatedIncident } from '../../assess/degraded/incidents.ts';
import { noteIncident } from '../../gates/degraded.ts';
import { actIfAny, type Rule } from '../../gates/rule.ts';

/** The background rule that notes when the incident of a degraded member begins, changes and ends. */
export const incidentsRule: Rule = {
  name: 'incidents',
  does: 'Notes on its PVC when a member becomes slow, stuck or partitioned, and when it has recovered.',
  avoids: 'A fault that comes and goes, or a restart of the operator, sends clients back and forth.',
  decide: (o) =>
    actIfAny(
      'UpdatingPods',
      'The operator notes which member is degraded.',
      o.members.flatMap((m) => noteIncident(m, updatedIncident(o, m))),
    ),
};
