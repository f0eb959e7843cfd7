// Random sequences of what recorders, clocks and people do to a continuous backup.
import * as fc from 'fast-check';
import { minuteMs, SimulatedBackup, type SimulatedRecorder } from './simulated-backup.ts';

const kind = <K extends string>(name: K) => fc.constant(name);
const minutes = fc.integer({ min: 1, max: 25 });
const isBusy = fc.boolean();
export const skewMs = fc
  .tuple(fc.constantFrom(1, -1), fc.constantFrom(10, 37, 60, 27 * 24 * 60))
  .map(([sign, skew]) => sign * skew * minuteMs);

export const event = fc.oneof(
  { weight: 3, arbitrary: fc.record({ kind: kind('run'), minutes, isBusy }) },
  { weight: 3, arbitrary: fc.record({ kind: kind('snapshot'), isForOfflineKey: fc.boolean() }) },
  fc.record({ kind: kind('downtime'), minutes, isBusy, compacts: fc.boolean() }),
  fc.record({
    kind: kind('stale recorder'),
    minutes,
    isBusy,
    compacts: fc.boolean(),
    takesSnapshot: fc.boolean(),
    skewMs: fc.option(skewMs, { nil: 0, freq: 2 }),
  }),
  fc.record({ kind: kind('wrong clock'), skewMs, isBusy, restarts: fc.boolean(), takesSnapshot: fc.boolean() }),
  fc.record({
    kind: kind('generation with a wrong clock'),
    skewMs,
    cause: fc.constantFrom('restore', 'compaction'),
  }),
  fc.record({ kind: kind('snapshot with a wrong clock'), skewMs }),
  fc.record({ kind: kind('delete'), which: fc.nat() }),
  fc.record({ kind: kind('version'), version: fc.constantFrom('3.5.37', '3.6.18', '3.7.5') }),
  fc.record({ kind: kind('new key') }),
  fc.record({ kind: kind('volumes go back'), writes: fc.integer({ min: 1, max: 9 }) }),
  fc.record({ kind: kind('restore') }),
  fc.record({ kind: kind('retention') }),
);

export type Event = typeof event extends fc.Arbitrary<infer T> ? T : never;
type Of<K> = Extract<Event, { kind: K }>;

export class Story {
  readonly world = new SimulatedBackup();
  recorder!: SimulatedRecorder;
  /**
   * A clock that goes back into a time at which no recorder ran looks like one that was ahead since then. Such times
   * are those of the recorder's clock, as docs/backups.md says.
   */
  readonly ambiguous: { from: number; until: number }[] = [];
  readonly #unobserved: { from: number; until: number }[] = [];

  static async of(events: readonly Event[]): Promise<Story> {
    const story = new Story();
    await story.#restart();
    story.world.snapshot();
    for (const each of events) await story.add(each);
    return story;
  }

  async add(each: Event): Promise<void> {
    await this.#happen(each);
    await this.world.advanceMinutes(1, false, this.recorder);
  }

  async #restart(skewMs = 0): Promise<void> {
    this.recorder = await this.world.recorder(skewMs);
    await this.recorder.follow();
    if (skewMs === 0) await this.recorder.keeper.listAll();
  }

  async #happen(event: Event): Promise<void> {
    const { world } = this;
    const from = world.now;
    const handlers: { readonly [K in Event['kind']]: (event: Of<K>) => unknown } = {
      run: ({ minutes, isBusy }) => world.advanceMinutes(minutes, isBusy, this.recorder),
      snapshot: ({ isForOfflineKey }) => world.snapshot(isForOfflineKey ? { recipients: ['age1-offline'] } : {}),
      'snapshot with a wrong clock': ({ skewMs }) => world.snapshot({ skewMs }),
      downtime: async ({ minutes, isBusy, compacts }) => {
        await world.advanceMinutes(minutes, isBusy);
        if (compacts) world.compacted = world.data.revision;
        this.#unobserved.push({ from, until: world.now });
        await this.#restart();
      },
      'stale recorder': (each) => this.#staleRecorder(each),
      'wrong clock': (each) => this.#wrongClock(each),
      'generation with a wrong clock': (each) => this.#beginWithWrongClock(each),
      delete: ({ which }) => {
        const names = [...world.history.store.objects.keys()].filter((name) => !name.includes('_keys_'));
        world.history.store.objects.delete(names[which % names.length] ?? '');
      },
      version: ({ version }) => (world.version = version),
      'new key': () => (world.keys.push(`age1-${world.keys.length}`), this.#restart()),
      'volumes go back': ({ writes }) => (world.rollBack(writes), this.#restart()),
      restore: () => (world.replace(), this.#restart()),
      retention: () => this.recorder.deleteExpired(),
    };
    await dispatch(handlers, event.kind, event);
  }

  /** The node of the recorder is lost, another recorder takes over, and the first one returns for two minutes. */
  async #staleRecorder({ minutes, isBusy, compacts, takesSnapshot, skewMs }: Of<'stale recorder'>): Promise<void> {
    const { world, recorder: stale } = this;
    await world.advanceMinutes(1, isBusy);
    await this.#restart();
    await world.advanceMinutes(minutes, isBusy, this.recorder);
    if (compacts) world.compacted = world.data.revision;
    stale.skewMs = skewMs;
    await stale.follow();
    if (takesSnapshot) world.snapshot();
    await world.advanceMinutes(2, isBusy, stale, this.recorder);
    await world.advanceMinutes(1, true, this.recorder);
  }

  /**
   * A recorder with a wrong clock writes the first segments of a generation. The base follows when the clock is right.
   * Not after volumes went back: that is in docs/open-findings.md.
   */
  async #beginWithWrongClock({ skewMs, cause }: Of<'generation with a wrong clock'>): Promise<void> {
    const { world } = this;
    const from = world.now;
    await world.advanceMinutes(1, true);
    this.#unobserved.push({ from, until: world.now });
    if (cause === 'restore') world.replace();
    else world.compacted = world.data.revision;
    await this.#wrongClock({ kind: 'wrong clock', skewMs, isBusy: true, restarts: true, takesSnapshot: false });
    world.snapshot();
  }

  /** For two minutes, in a new recorder or in the one that runs. Its retention runs, too. */
  async #wrongClock({ skewMs, isBusy, restarts, takesSnapshot }: Of<'wrong clock'>): Promise<void> {
    const { world } = this;
    const from = world.now;
    await (restarts ? this.#restart(skewMs) : void (this.recorder.skewMs = skewMs));
    await world.advanceMinutes(1, isBusy, this.recorder);
    if (takesSnapshot) world.snapshot({ skewMs });
    await world.advanceMinutes(1, isBusy, this.recorder);
    await this.recorder.deleteExpired();
    const shown = { from: from + skewMs, until: world.now + skewMs };
    if (this.#unobserved.some((gap) => gap.from <= shown.until && shown.from <= gap.until)) this.ambiguous.push(shown);
    this.#unobserved.push({ from, until: world.now });
    await (restarts ? this.#restart() : void (this.recorder.skewMs = 0));
  }
}

const dispatch = <K extends Event['kind']>(
  handlers: { readonly [P in Event['kind']]: (event: Of<P>) => unknown },
  name: K,
  event: Of<K>,
): unknown => handlers[name](event);
