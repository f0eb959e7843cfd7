// A store whose credentials lack some rights, or that fails for some calls.
import { StoreError, type StoreCode } from '../../../src/errors.ts';
import type { Store } from '../../../src/stores/store.ts';

/**
 * Which methods of a backup store fail in a test: for each, the error code, or a function that gives the code for some
 * object names.
 */
export type StoreFaults = Readonly<Partial<Record<keyof Store, StoreCode | ((name: string) => StoreCode | undefined)>>>;

/** Wraps a backup store so that the chosen calls throw a `StoreError`. */
export function withFaults(store: Store, faults: StoreFaults): Store {
  function check(call: keyof Store, name: string): void {
    const fault = faults[call];
    const code = typeof fault === 'function' ? fault(name) : fault;
    if (code !== undefined) throw new StoreError(code, `no ${call}`);
  }
  return {
    write: async (name, ...rest) => (check('write', name), store.write(name, ...rest)),
    async *read(name) {
      check('read', name);
      yield* store.read(name);
    },
    list: async (prefix) => (check('list', prefix), store.list(prefix)),
    delete: async (name) => (check('delete', name), store.delete(name)),
    clean: async (prefix) => (check('clean', prefix), store.clean(prefix)),
  };
}

/**
 * Wraps a backup store so that reading one object succeeds with an HTML login page, as behind an intercepting proxy.
 */
export const withLoginPageFor = (object: string, store: Store): Store => ({
  ...withFaults(store, {}),
  async *read(name) {
    yield* name === object ? [Buffer.from('<html>Please log in.</html>')] : store.read(name);
  },
});

/**
 * The store faults of credentials that can only write and read. S3 then also refuses a read of an object that does not
 * exist.
 */
export const writeAndReadOnly = (objects: ReadonlyMap<string, unknown>): StoreFaults => ({
  list: 'Refused',
  delete: 'Refused',
  clean: 'Refused',
  read: (name) => (objects.has(name) ? undefined : 'Refused'),
});
