// Under random faults, never are two replicas allowed to write in one namespace. When the faults end, each namespace
// has a replica, and nothing moves any more.
import { expect, test } from '@jest/globals';
import { runReplicaFaults } from '../../../support/loop/replica-faults.ts';
import { currentVersion } from '../../../support/loop/replicas.ts';

test.each(Array.from({ length: 8 }, (_, seed) => seed))(
  'seed %d',
  async (seed) => {
    const { settled, later } = await runReplicaFaults(seed, [currentVersion]);
    expect([settled.flat().length, later]).toEqual([240, settled]);
  },
  60_000,
);
