// Something that happens to a cluster.
import type { SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import type { Scene } from './scene.ts';

/** A status test case: an initial spec, something that happens to the cluster, and the plan reason to wait for. */
export interface Situation {
  readonly title: string;
  /** The spec of the cluster before. `never`: there is no cluster before. */
  readonly spec?: SpecChanges | 'never';
  readonly happens: (s: Scene) => Promise<void>;
  /** The text is taken when the plan has this reason. Default: after four ticks. */
  readonly until?: string;
  /** The situation changes by itself: the next observation has another status. */
  readonly passes?: true;
  /** Changes in Kubernetes that must not change the status. */
  readonly meanwhile?: (s: Scene, i: number) => Promise<void>;
}
