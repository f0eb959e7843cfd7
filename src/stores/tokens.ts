// The tokens of a cloud identity. Another service than the store issues them, and a message says which of the two has
// failed.
import type { RetryPolicy } from './retry.ts';

/**
 * The error when no cloud access token could be obtained. Its cause is the error of the cloud's library, and is absent
 * after a timeout.
 */
export class TokenError extends Error {
  override readonly name = 'TokenError';
}

/**
 * Returns a function that gets a token, with a timeout. `create` makes a library's credential, which caches its token
 * until that expires. After a failure a new credential is made: the libraries let later calls wait for a request that
 * hangs, or repeat an old error for a minute.
 */
export function tokenProvider<T>(create: () => () => Promise<T>, { silenceMs }: RetryPolicy): () => Promise<T> {
  let credential: (() => Promise<T>) | undefined;
  const ask = async (): Promise<T> => (credential ??= create())();
  return async () => {
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    // Fires before the idle timeout of the request to the store.
    const timer = setTimeout(() => reject(new TokenError('no answer')), silenceMs * 0.75);
    ask().then(resolve, (cause: unknown) => reject(new TokenError(String(Object(cause).message), { cause })));
    try {
      return await promise;
    } catch (error) {
      credential = undefined;
      throw error;
    } finally {
      clearTimeout(timer);
    }
  };
}

/**
 * Whether this HTTP status of a token service is worth a retry. The metadata service of Azure says 410 while it is
 * updated.
 */
export const isTransientStatus = (status: number): boolean => status >= 500 || [408, 410, 429].includes(status);
