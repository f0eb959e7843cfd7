// Initial states at each stage of enabling TLS, for each mode that the spec may ask for.
import { statesPerLeader } from './enumerate.ts';
import { singleFaults } from './version-states.ts';
import { plainMember, type ClusterTLS, type TLSModes } from './tls.ts';
import { emptyState, type SimState, type SimMember } from './state.ts';

/** The TLS modes in order, from http to https. */
const stages = ['Off Off', 'Ready Allow', 'On Allow', 'On Require'] as const satisfies readonly TLSModes[];

const memberWithModes = (modes: TLSModes): Partial<SimMember> => ({
  tls:
    modes === 'Off Off'
      ? plainMember
      : { noted: modes, used: modes, trusts: 'first', shows: 'first', isListedSecure: modes.startsWith('On') },
});

const requestedModes = ['Disabled', 'Allow', 'Require'] as const;

/** `authorities`: `asked` if a person asks for another CA. */
export function* stagesOfTLS(
  count: number,
  size: number,
  authorities: ClusterTLS['authorities'] = 'first',
): Generator<SimState> {
  for (const { odd, all } of tlsCombinations(authorities)) yield* statesPerLeader(size, count, [], [], odd, all);
}

/** Each TLS stage with one fault. */
export function* faultyTLSStages(count: number, size: number): Generator<SimState> {
  for (const { odd, all } of [...tlsCombinations('first'), ...tlsCombinations('asked')])
    for (const [chosen, rest] of singleFaults(count)) yield* statesPerLeader(size, count, chosen, rest, odd, all);
}

const tlsCombinations = (authorities: ClusterTLS['authorities']) =>
  requestedModes.flatMap((asks) =>
    stages.map((modes) => {
      const all = memberWithModes(modes);
      return { odd: { tls: { asks, authorities } }, all: { voter: () => all, others: all } };
    }),
  );

/** Clusters that bootstrap with TLS. */
export function* tlsBootstrapStates(sizes: readonly number[]): Generator<SimState> {
  for (const size of sizes) yield { ...emptyState, size, tls: { asks: 'Require', authorities: 'none' } };
}
