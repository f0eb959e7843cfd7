// Formats a finding and a simulation state for people.
import type { Finding } from './explore.ts';
import { emptyState, newMember, type SimState, type SimMember } from './state.ts';

export const formatFinding = ({ what, world, plan, before }: Finding): string =>
  [
    what,
    `  plan: ${plan.kind} ${plan.reason}: ${plan.message}`,
    ...plan.held.map((held) => `  beside: ${held.kind} ${held.reason}: ${held.message}`),
    `  after: ${before.join(', ')}`,
    formatState(world),
  ].join('\n');

export function formatState(w: SimState): string {
  const { members, ...rest } = w;
  return [`  ${formatNonDefaults(rest, emptyState)}`, ...members.map(formatMember)].join('\n');
}

const formatMember = (m: SimMember): string => `  ${m.name}: ${formatNonDefaults(m, newMember(m.name))}`;

/** Formats only the fields that differ from the defaults. */
function formatNonDefaults(told: object, usual: object): string {
  const plain = new Map<string, unknown>(Object.entries(usual));
  const fields = Object.entries(told).filter(([field, value]) => !isSame(value, plain.get(field)));
  return JSON.stringify(Object.fromEntries(fields)).replaceAll('"', '');
}

const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);
