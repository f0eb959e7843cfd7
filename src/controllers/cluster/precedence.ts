// Which clusters the operator looks at first: repairs, then everything else that runs, and creations last. The phases come from the watch,
// so they are known before the first pass: after a start, clusters that were unwell go first.
import type { EtcdCluster, EtcdClusterStatus, Phase } from '../../crd/etcdcluster.ts';
import type { Priority } from '../../kube/lanes.ts';
import type { Change } from '../../kube/watcher.ts';

/** `quiet`: usual, but a change of one of its objects can be the loss of a member. */
type Standing = Priority | 'quiet';

const standings: Readonly<Record<Phase, Standing>> = {
  ActionNeeded: 'urgent',
  Degraded: 'urgent',
  Scaling: 'urgent',
  // An edit in Git, or a new default version, updates all clusters together.
  Updating: 'usual',
  Healthy: 'quiet',
  Standby: 'quiet',
  Waiting: 'quiet',
  Paused: 'quiet',
  Hibernated: 'quiet',
  Creating: 'low',
  Deleting: 'lowest',
};

function standingOf({ phase = 'Creating', clusterID, bootstrap }: Partial<EtcdClusterStatus> = {}): Standing {
  // A cluster that never had data has nothing to repair.
  const hadData = (clusterID ?? bootstrap?.survivors) !== undefined;
  return phase === 'ActionNeeded' && !hadData ? 'lowest' : standings[phase];
}

export class Precedence {
  readonly #standings = new Map<string, Standing>();
  readonly #changed = new Set<string>();
  readonly #isStuck: (key: string) => boolean;

  /** `isStuck`: the creation of the cluster gets nowhere. Its passes can be slow, for example with a webhook that does not answer. */
  constructor(isStuck: (key: string) => boolean) {
    this.#isStuck = isStuck;
  }

  /** `key` is `namespace/name`. */
  note(key: string, { status }: EtcdCluster, change: Change): void {
    if (change === 'DELETED') this.#standings.delete(key);
    else this.#standings.set(key, standingOf(status));
  }

  /** An object of the cluster, or its node, has changed. */
  noteChange(key: string): void {
    if (this.#standings.has(key)) this.#changed.add(key);
  }

  notePass(key: string): void {
    this.#changed.delete(key);
  }

  priorityOf(key: string): Priority {
    const standing = this.#standings.get(key) ?? 'usual';
    if (standing === 'low' && this.#isStuck(key)) return 'lowest';
    if (standing !== 'quiet') return standing;
    return this.#changed.has(key) ? 'urgent' : 'usual';
  }
}
