// Admission checks one edit and not the history, and an older CRD refuses less. So the operator checks the spec again.
import { specProblems } from '../../assess/effective-spec.ts';
import { areFirstMembersFinal } from '../../assess/identity.ts';
import { stalled, type Rule } from '../../gates/rule.ts';

export const invalidSpec: Rule = {
  name: 'invalid-spec',
  does: 'Checks the spec again, also against what the members run.',
  avoids: 'An older CRD, or an edit in two steps, lets an invalid spec through.',
  decide(o) {
    const found = specProblems(o);
    if (found.length === 0) return undefined;
    return stalled(
      'InvalidSpec',
      areFirstMembersFinal(o)
        ? 'The spec is invalid. The operator keeps the members running and repairs them, but applies no change of the spec.'
        : 'The spec is invalid, so the new cluster does not start.',
      { action: found.join(' '), lacks: ['valid spec'] },
    );
  },
};
