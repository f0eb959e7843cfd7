// The watch loop of the controllers that the keeper runs.
import { setTimeout as sleep } from 'node:timers/promises';

import type { Kube } from '../../src/kube/kube.ts';
import type { Kind, KubeObject } from '../../src/kube/objects.ts';

/**
 * Calls `act` for each object, until `ended` aborts. A new watch delivers all again, so a failure restarts the watch,
 * after the other objects had their turn.
 */
export async function watchForever<T extends KubeObject>(
  kube: Kube,
  kind: Kind<T>,
  act: (object: T) => Promise<void>,
  ended = new AbortController().signal,
): Promise<void> {
  while (!ended.aborted) {
    const watching = new AbortController();
    const failed = (error: unknown) => {
      console.log(`${kind.plural}: ${String(error)}`);
      setTimeout(() => watching.abort(), 2000);
    };
    try {
      for await (const event of kube.watch(kind, { signal: AbortSignal.any([watching.signal, ended]) }))
        if (event.type === 'ADDED' || event.type === 'MODIFIED') await act(event.object).catch(failed);
    } catch (error) {
      failed(error);
      await sleep(500);
    }
  }
}
