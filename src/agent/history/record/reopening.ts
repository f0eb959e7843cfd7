// A store for a process that runs for months. After a failure it reads the Secrets again, so new credentials need no
// new Pod.
import { StoreError } from '../../../errors.ts';
import type { Store } from '../../../stores/store.ts';

/** Wraps a store so that it is opened again after a failure, with the current credentials. */
export function reopeningStore(open: () => Promise<Store>): Store {
  let opened: Promise<Store> | undefined;
  const use = async <T>(call: (store: Store) => Promise<T>): Promise<T> => {
    const opening = (opened ??= open());
    try {
      return await call(await opening);
    } catch (error) {
      const isPassing = error instanceof StoreError && ['NotFound', 'Exists'].includes(error.code);
      if (!isPassing && opened === opening) opened = undefined;
      throw error;
    }
  };
  return {
    write: (name, body, expectedSize) => use((store) => store.write(name, body, expectedSize)),
    async *read(name) {
      yield* await use(async (store) => store.read(name));
    },
    list: (prefix) => use((store) => store.list(prefix)),
    delete: (name) => use((store) => store.delete(name)),
    clean: (prefix) => use((store) => store.clean(prefix)),
  };
}
