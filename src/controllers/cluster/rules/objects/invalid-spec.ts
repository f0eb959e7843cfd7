// Admission checks one edit and not the history, and cannot read every value. The operator checks the rest: src/crd/validate.ts.
import { areFirstMembersFinal } from '../../assess/identity.ts';
import { specProblems } from '../../assess/wanted.ts';
import { stalled, type Rule } from '../../gates/rule.ts';

export const invalidSpec: Rule = {
  name: 'invalid-spec',
  does: 'Checks what the CRD cannot check, such as the spec against what the members run.',
  avoids: 'An edit in two steps, or a value that the CRD cannot read, harms the members.',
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
