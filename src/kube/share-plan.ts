// Who should have which share. A replica moves only its own shares, and those of replicas that are gone. Pure.
// Why like this: docs/decisions/0040-shares.md
import { allShares, nobody, sharesOf, type Sign, type Table } from './share-table.ts';

/** After this silence, a replica is gone. With the second that others need to see a sign, another replica has its shares within 15 s. */
export const goneAfterMs = 13_000;

/** A replica that has missed a sign is possibly gone soon. */
const doubtfulAfterMs = 4_500;

/** Longer than `goneAfterMs`. So a replica that replaces another one gets the shares of that one, and nothing else moves. */
const provenAfterMs = 15_000;

/** The times are those of the replica that decides. */
export interface Replica extends Pick<Sign, 'identity' | 'state'> {
  /** Since its sign has last changed. */
  readonly silentMs: number;
  readonly knownMs: number;
}

export interface Situation {
  readonly me: string;
  readonly table: Pick<Table, 'leader' | 'owners'>;
  /** All that have a sign or a share. */
  readonly replicas: readonly Replica[];
  /** The number of clusters in a share. */
  readonly clustersIn: (share: number) => number;
}

export interface SharePlan extends Pick<Table, 'leader' | 'owners'> {
  readonly gone: readonly string[];
}

export function planShares(situation: Situation): SharePlan {
  const { me, table, replicas } = situation;
  const isGone = ({ identity, silentMs }: Replica): boolean => identity !== me && silentMs >= goneAfterMs;
  const gone = replicas.filter(isGone).map(({ identity }) => identity);
  const present = replicas.filter((replica) => !isGone(replica));
  const takers = takersOf(present);
  const loads = new Loads(situation, takers);
  const takes = takers.some(({ identity }) => identity === me);
  const isFree = (owner = nobody): boolean => owner === nobody || gone.includes(owner) || (owner === me && !takes);
  for (const share of loads.heaviestFirst(allShares.filter((each) => isFree(table.owners[each])))) loads.give(share);
  const proven = takers.filter(({ identity, knownMs }) => identity === me || knownMs >= provenAfterMs);
  if (takes) loads.even(me, proven);
  return { leader: leaderAmong(present, table.leader, me), owners: loads.owners, gone };
}

/** If no replica is able to work, they still keep the shares: then the status of each cluster says what is missing. */
function takersOf(present: readonly Replica[]): readonly Replica[] {
  const staying = present.filter(({ state }) => state !== 'Ending');
  const heard = staying.filter(({ silentMs }) => silentMs < doubtfulAfterMs);
  const working = heard.filter(({ state }) => state === 'Working');
  return [working, heard].find((some) => some.length > 0) ?? staying;
}

function leaderAmong(present: readonly Replica[], leader: string, me: string): string {
  const ends = present.some(({ identity, state }) => identity === me && state === 'Ending');
  const others = present.filter(({ identity }) => identity !== me);
  if (others.some(({ identity }) => identity === leader)) return leader;
  return ends ? ([...takersOf(others), ...others][0]?.identity ?? me) : me;
}

/** A share without clusters has the weight 1: namespaces that come later are spread, too. */
const clusterWeight = 5;

/** Replicas are even enough if they differ by ten clusters, or by a fifth of the average. */
const tolerated = (average: number): number => Math.max(10 * clusterWeight, average / 5);

class Loads {
  readonly owners: string[];
  readonly #weights: readonly number[];
  readonly #takers: readonly Replica[];
  readonly #loads = new Map<string, number>();

  constructor({ table, clustersIn }: Situation, takers: readonly Replica[]) {
    this.owners = [...table.owners];
    this.#weights = allShares.map((share) => 1 + clusterWeight * clustersIn(share));
    this.#takers = takers;
    table.owners.forEach((owner, share) => this.#add(owner, this.#weight(share)));
  }

  heaviestFirst(shares: readonly number[]): readonly number[] {
    return shares.toSorted((a, b) => this.#weight(b) - this.#weight(a));
  }

  give(share: number, to = this.#lightest(this.#takers)): void {
    this.#add(this.owners[share] ?? nobody, -this.#weight(share));
    this.#add(to, this.#weight(share));
    this.owners[share] = to;
  }

  /** Each move makes two replicas more even, so no share moves back and forth. */
  even(me: string, among: readonly Replica[]): void {
    const average = among.reduce((sum, { identity }) => sum + this.#of(identity), 0) / among.length;
    const lead = (): number => this.#of(me) - this.#of(this.#lightest(among));
    if (lead() <= tolerated(average)) return;
    for (const share of this.heaviestFirst(sharesOf(this.owners, me))) {
      const helps = this.#of(me) > average && this.#weight(share) <= 0.75 * lead();
      if (helps) this.give(share, this.#lightest(among));
    }
  }

  #lightest(among: readonly Replica[]): string {
    const [lightest] = among.toSorted((a, b) => this.#of(a.identity) - this.#of(b.identity));
    return lightest?.identity ?? nobody;
  }

  #weight = (share: number): number => this.#weights[share] ?? 0;

  #of = (identity: string): number => this.#loads.get(identity) ?? 0;

  #add(identity: string, weight: number): void {
    this.#loads.set(identity, this.#of(identity) + weight);
  }
}
