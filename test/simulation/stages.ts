// Initial states at each stage of enabling TLS, for each mode that the spec may ask for.
import { worldsOf } from './enumerate.ts';
import { troubles } from './hops.ts';
import { plainMember, type ClusterTLS, type Modes } from './tls.ts';
import { emptyWorld, type World, type WorldMember } from './world.ts';

/** The TLS modes in order, from http to https. */
const stages = ['Off Off', 'Ready Allow', 'On Allow', 'On Require'] as const satisfies readonly Modes[];

const using = (modes: Modes): Partial<WorldMember> => ({
  tls:
    modes === 'Off Off'
      ? plainMember
      : { noted: modes, used: modes, trusts: 'first', shows: 'first', isListedSecure: modes.startsWith('On') },
});

const asked = ['Disabled', 'Allow', 'Require'] as const;

/** `authorities`: `asked` if a person asks for another CA. */
export function* stagesOfTLS(
  count: number,
  size: number,
  authorities: ClusterTLS['authorities'] = 'first',
): Generator<World> {
  for (const { odd, all } of ways(authorities)) yield* worldsOf(size, count, [], [], odd, all);
}

/** Each TLS stage with one fault. */
export function* troubledStages(count: number, size: number): Generator<World> {
  for (const { odd, all } of [...ways('first'), ...ways('asked')])
    for (const [chosen, rest] of troubles(count)) yield* worldsOf(size, count, chosen, rest, odd, all);
}

const ways = (authorities: ClusterTLS['authorities']) =>
  asked.flatMap((asks) =>
    stages.map((modes) => {
      const all = using(modes);
      return { odd: { tls: { asks, authorities } }, all: { voter: () => all, others: all } };
    }),
  );

/** Clusters that bootstrap with TLS. */
export function* bornWithTLS(sizes: readonly number[]): Generator<World> {
  for (const size of sizes) yield { ...emptyWorld, size, tls: { asks: 'Require', authorities: 'none' } };
}
