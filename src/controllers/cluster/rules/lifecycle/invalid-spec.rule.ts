// Admission checks one edit and not the history, and cannot read every value. The operator checks the rest:
// src/crd/validate.ts.
import { areFirstMembersFinal } from '../../assess/identity.ts';
import { specProblems } from '../../assess/wanted.ts';
import type { Observed } from '../../observed/observed.ts';
import { stalled, type Rule } from '../shared/rule.ts';

export const invalidSpecRule: Rule = {
  name: 'invalid-spec',
  does: 'Checks what the CRD cannot check, such as the spec against what the members run.',
  avoids: 'An edit in two steps, or a value that the CRD cannot read, harms the members.',
  decide(o) {
    const found = specProblems(o);
    if (found.length === 0) return undefined;
    const next = describeConsequence(o);
    return stalled('InvalidSpec', summarizeProblems(found), { next, action: adviceFor(found), lacks: ['valid spec'] });
  },
};

function describeConsequence(o: Observed): string {
  if (o.cluster.status?.quorumLoss !== undefined)
    return 'A recovery of quorum waits until you correct the spec, because it creates members from it.';
  return areFirstMembersFinal(o)
    ? 'The operator keeps the members running and repairs them, but applies no change of the spec.'
    : 'The new cluster does not start until you correct the spec.';
}

/** The first sentence of a problem, which names the field and the mistake. Its advice follows. */
const mistakeOf = (problem: string): string => problem.replace(/(?<=\.) [A-Z].*$/s, '');

/** The advice alone, if the message has the only mistake. Otherwise each advice needs its mistake beside it. */
function adviceFor(found: readonly string[]): string {
  const [only = '', other] = found;
  if (other !== undefined || summarizeProblems(found).length > maxMessageLength)
    return `Correct the spec: ${found.join(' ')}`;
  return only.slice(mistakeOf(only).length).trim() || 'Correct the spec.';
}

/** Joins the mistakes of as many problems as fit into one message. */
function summarizeProblems(found: readonly string[]): string {
  const mistakes = found.map(mistakeOf);
  const withFirst = (count: number): string => {
    const more = count < found.length ? [`And ${String(found.length - count)} more.`] : [];
    return ['The spec is invalid:', ...mistakes.slice(0, count), ...more].join(' ');
  };
  return mistakes.map((_, i) => withFirst(i + 1)).findLast(({ length }) => length <= maxMessageLength) ?? withFirst(1);
}

const maxMessageLength = 200;
