// Which of the due keys gets a worker next. Each priority has its own line and its own workers, so none starves.
// All passes share one core. So while an urgent one works, the other lines use a part of their workers.
// Why not one line: docs/decisions/0041-overload.md

export const priorities = ['urgent', 'usual', 'low', 'lowest'] as const;
export type Priority = (typeof priorities)[number];

const parts: Readonly<Record<Priority, number>> = { urgent: 1, usual: 1, low: 1 / 2, lowest: 1 / 4 };

/** `workers`: of the usual priority. */
export const workersFor = (priority: Priority, workers: number): number => Math.ceil(workers * parts[priority]);

/** A line has at most this many passes for each of its workers, with those that were set aside. */
const passesPerWorker = 8;

const besideUrgent = 1 / 4;

class Lane {
  /** Due keys in their order. A Set has each key once. */
  readonly waiting = new Set<string>();
  /** Passes that occupy a worker. */
  readonly working = new Set<string>();
  /** Passes that still run, and have given up their worker. */
  readonly aside = new Set<string>();
}

export class Lanes {
  readonly #lanes: Readonly<Record<Priority, Lane>> = {
    urgent: new Lane(),
    usual: new Lane(),
    low: new Lane(),
    lowest: new Lane(),
  };
  readonly #all = Object.values(this.#lanes);

  /** A key that waits with this priority already keeps its place. */
  add(key: string, priority: Priority): void {
    if (this.#lanes[priority].waiting.has(key)) return;
    for (const lane of this.#all) lane.waiting.delete(key);
    this.#lanes[priority].waiting.add(key);
  }

  /** The next key that finds a worker, and occupies it from now on. A pass that `waitsAlone` gains nothing if others make room. */
  take(workersOf: (priority: Priority) => number, waitsAlone: (key: string) => boolean): string | undefined {
    const isUrgent = [...this.#lanes.urgent.working].some((key) => !waitsAlone(key));
    for (const priority of priorities) {
      const { waiting, working, aside } = this.#lanes[priority];
      const [key] = waiting;
      if (key === undefined) continue;
      const workers = workersOf(priority);
      const part = priority !== 'urgent' && isUrgent ? besideUrgent : 1;
      if (working.size >= workers * part || working.size + aside.size >= workers * passesPerWorker) continue;
      waiting.delete(key);
      working.add(key);
      return key;
    }
    return undefined;
  }

  /** These passes go on without their workers. */
  setAside(isIdle: (key: string) => boolean): void {
    for (const { working, aside } of this.#all) {
      for (const key of working) if (isIdle(key) && working.delete(key)) aside.add(key);
    }
  }

  /** The pass of this key has ended. */
  done(key: string): void {
    for (const { working, aside } of this.#all) if (!working.delete(key)) aside.delete(key);
  }

  /** The key that is next in this line. */
  first(priority: Priority): string | undefined {
    const [key] = this.#lanes[priority].waiting;
    return key;
  }

  /** Number of keys that wait for a worker. */
  depth(): number {
    return this.#all.reduce((sum, { waiting }) => sum + waiting.size, 0);
  }

  clear(): void {
    for (const { waiting } of this.#all) waiting.clear();
  }
}
