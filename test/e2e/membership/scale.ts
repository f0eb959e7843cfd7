// Scaling under a writer, up and down: every size comes to rest and is whole, no acknowledged write is lost, and quorum
// never is.
import type { Scenario } from '../../support/e2e/scenario.ts';
import { runResizeSequence } from '../../support/e2e/sizes.ts';

const fromOne: Scenario = {
  name: 'scale-from-one',
  level: 'smoke',
  group: 'namespace',
  run: (run) => runResizeSequence(run, 'etcd', { sizes: [1, 3, 5, 3, 1] }),
};

const again: Scenario = {
  name: 'scale-again',
  level: 'full',
  builds: ['etcd-3.4'],
  group: 'namespace',
  // 3.4 is the one that goes by other rules.
  run: (run) =>
    runResizeSequence(run, 'etcd', {
      sizes: [3, 5, 3, 5],
      spec: { version: '3.4.31' },
      // After SIGTERM, it can close a connection with a call in flight.
      tolerated: /error reading from server/,
    }),
};

export const scale: readonly Scenario[] = [fromOne, again];
