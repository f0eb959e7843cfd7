// The applications in a live migration without Kubernetes, and a stand-in for their Service.
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import type { MemberSite } from './etcd.ts';
import { base64, gateway } from './gateway.ts';
import type { Migration } from './migration.ts';

/**
 * Writes to the source and to the standby all the time, and records what each acknowledged. So it also plays a client
 * that was never moved.
 */
export class MigrationWriters implements AsyncDisposable {
  readonly acknowledged = { sources: new Set<string>(), members: new Set<string>() };
  readonly #move: Migration;
  readonly #running: Promise<unknown>;
  #isStopped = false;
  #count = 0;

  constructor(move: Migration) {
    this.#move = move;
    this.#running = Promise.all([this.#write('sources'), this.#write('members')]);
  }

  /** Resolves when this side has acknowledged some more writes. */
  async waitForWrites(side: keyof MigrationWriters['acknowledged']): Promise<void> {
    const before = this.acknowledged[side].size;
    await this.#move.until(() => this.acknowledged[side].size > before + 2);
  }

  /** Stops, and resolves to the acknowledged writes that this member lacks. */
  async lostWritesAt(at: MemberSite): Promise<readonly string[]> {
    await this[Symbol.asyncDispose]();
    const all = { key: base64('app/'), range_end: base64('app0'), keys_only: true };
    const { kvs = [] } = await this.#move.until(() => this.#move.callAsRoot('kv/range', all, at));
    const found = new Set(kvs.map(({ key }: { key: string }) => atob(key)));
    return [...this.acknowledged.sources, ...this.acknowledged.members].filter((key) => !found.has(key));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  async #write(side: keyof MigrationWriters['acknowledged']): Promise<void> {
    let token = '';
    for (let turn = 0; !this.#isStopped; await delay(10)) {
      const places = this.#move[side];
      const at = places[turn % places.length];
      if (at === undefined) continue;
      const key = `app/${(this.#count += 1)}`;
      try {
        await withTimeout(
          gateway(at, 'kv/put', { key: base64(key), value: base64(key) }, token).then(() =>
            this.acknowledged[side].add(key),
          ),
        );
      } catch (error) {
        turn += 1;
        if (!/user name is empty|invalid auth token|is old/.test(String(error))) continue;
        ({ token } = await withTimeout(gateway(at, 'auth/authenticate', { name: 'app', password: 'app' })).catch(
          () => ({
            token,
          }),
        ));
      }
    }
  }
}

/** Rejects if the promise has not settled within this time, by default one second. */
export const withTimeout = <T>(call: Promise<T>, milliseconds = 1_000): Promise<T> =>
  Promise.race([
    call,
    delay(milliseconds, undefined, { ref: false }).then(() => Promise.reject(new Error('no answer'))),
  ]);

/**
 * Starts a round-robin TCP proxy to `targets` that stands in for a Service. While `admits` gives false, it refuses new
 * connections and keeps open ones.
 */
export async function startServiceProxy(
  host: string,
  targets: () => readonly MemberSite[],
  admits: () => Promise<boolean> | boolean = () => true,
) {
  const sockets = new Set<Socket>();
  let turn = 0;
  const server = createServer((near) => {
    near.on('error', () => undefined);
    void Promise.resolve(admits()).then((isAdmitted) => (isAdmitted ? pass(near) : near.destroy()));
  });
  function pass(near: Socket): void {
    const all = targets();
    const target = all[(turn += 1) % all.length];
    if (target === undefined) throw new Error('the Service has no target');
    const far = connect(2379, target.host);
    for (const [one, other] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(one);
      one
        .setNoDelay()
        .on('error', () => undefined)
        .on('close', () => (sockets.delete(one), other.destroy()))
        .pipe(other);
    }
  }
  await once(server.listen(2379, host), 'listening');
  const cut = () => sockets.forEach((socket) => socket.destroy());
  return { url: `http://${host}:2379`, cut, [Symbol.dispose]: () => (cut(), void server.close()) };
}
