// Tracks how long each replica has been known, and how old its last heartbeat is. Only the local clock counts, so other clocks can be wrong.
import type { Replica } from './share-plan.ts';
import { nobody, type Sign, type Table } from './share-table.ts';

interface Heard {
  /** Undefined: the replica has shards, and no heartbeat. */
  readonly sign: Sign | undefined;
  readonly changedAt: number;
  readonly knownAt: number;
}

export class HeardReplicas {
  #heard = new Map<string, Heard>();

  /** Records the heartbeats, and returns all known replicas. `now`: after the answer with these heartbeats has arrived. */
  hear(signs: readonly Sign[], { owners }: Table, now: number): readonly Replica[] {
    const identities = new Set([...signs.map(({ identity }) => identity), ...owners]);
    identities.delete(nobody);
    this.#heard = new Map(
      [...identities].map((identity) => {
        const [before, sign] = [this.#heard.get(identity), signs.find((each) => each.identity === identity)];
        const isSame = before !== undefined && before.sign?.count === sign?.count;
        return [identity, isSame ? before : { sign, changedAt: now, knownAt: before?.knownAt ?? now }];
      }),
    );
    return [...this.#heard].map(([identity, { sign, changedAt, knownAt }]) => ({
      identity,
      state: sign?.state ?? 'Ending',
      silentMs: now - changedAt,
      knownMs: now - knownAt,
    }));
  }

  forget(): void {
    this.#heard.clear();
  }
}
