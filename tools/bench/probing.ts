// Starts the probe inside the local cluster, and defines its input and result.
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import type { Cluster } from '../cluster/cluster.ts';

/** Who performs a benchmarked action: the operator, or `hand`, a baseline script that works without it. */
export type Actor = 'operator' | 'hand';

/** The Raft role of the member that a benchmark fault hits. */
export type MemberRole = 'leader' | 'follower';

/** Where the baseline script finds a snapshot, and the image with which it decompresses that. */
export interface SnapshotFile {
  /** On the PVC `backups`. */
  readonly path: string;
  /** An image with Node.js. */
  readonly image: string;
}

/**
 * A change or fault that a benchmark applies to a cluster: restore, resize, Pod deletion, volume loss, or a new etcd
 * argument.
 */
export type ProbeAction =
  /** A new cluster starts with a snapshot. */
  | { readonly kind: 'restore'; readonly size: number; readonly snapshotName: string; readonly file: SnapshotFile }
  /** From nothing, or from another size. */
  | { readonly kind: 'resize'; readonly size: number }
  | { readonly kind: 'deletePod'; readonly who: MemberRole }
  | { readonly kind: 'loseVolume'; readonly who: MemberRole }
  /** An argument of etcd that needs new Pods. */
  | { readonly kind: 'newArgument' };

/**
 * The input of the benchmark probe: which action to time, in which namespace, and whether by the operator or by hand.
 */
export interface ProbeTask {
  readonly namespace: string;
  readonly by: Actor;
  readonly act: ProbeAction;
  /** Whether the result lists the changes of the voters. The cluster must exist before the act. */
  readonly recordsVoters?: boolean;
}

/** The voters that etcd has listed from this time on. One that has not announced itself yet has an empty name. */
export interface Voters {
  readonly time: number;
  readonly names: readonly string[];
}

/** The output of the benchmark probe: when its action began, and how long until the cluster served again. */
export interface ProbeResult {
  /** The start of the act, in milliseconds since the epoch. */
  readonly from: number;
  /** Until each voter answered a linearizable read. */
  readonly ms: number;
  /** For a restore: until the client Service acknowledged a write. */
  readonly firstWriteMs?: number | undefined;
  /** For a scale-down: until the Pods of the removed members no longer existed. */
  readonly podsGoneMs?: number | undefined;
  /** The voters before the act, and after each change. */
  readonly voters: readonly Voters[];
}

/** The path of the script that performs and times one benchmark action inside the local cluster. */
const probeFile = fileURLToPath(new URL('probe.ts', import.meta.url));

/**
 * Runs the probe process, which performs and times one benchmark action inside the local cluster. Resolves when all
 * Pods are Ready as well.
 */
export async function runProbe(local: Cluster, task: ProbeTask): Promise<ProbeResult> {
  const command = [process.execPath, '--disable-warning=ExperimentalWarning', probeFile, JSON.stringify(task)] as const;
  const { child, exited } = local.run(command, { stdio: ['ignore', 'pipe', 'inherit'] });
  const output = child.stdout === null ? '' : await text(child.stdout);
  const code = await exited;
  if (code !== 0) throw new Error(`${probeFile} ended with ${code}`);
  const answer: ProbeResult = JSON.parse(output);
  return answer;
}
