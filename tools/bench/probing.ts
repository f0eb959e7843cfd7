// Starts the probe inside the local cluster, and defines its input and result.
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import type { Cluster } from '../cluster/cluster.ts';

/** `hand`: a script that works without the operator. */
export type Actor = 'operator' | 'hand';

export type MemberRole = 'leader' | 'follower';

/** Where a script finds a snapshot, and with what it decompresses that. */
export interface SnapshotFile {
  /** On the PVC `backups`. */
  readonly path: string;
  /** An image with Node. */
  readonly image: string;
}

export type ProbeAction =
  /** A new cluster starts with a snapshot. */
  | { readonly kind: 'restore'; readonly size: number; readonly snapshotName: string; readonly file: SnapshotFile }
  /** From nothing, or from another size. */
  | { readonly kind: 'resize'; readonly size: number }
  | { readonly kind: 'deletePod'; readonly who: MemberRole }
  | { readonly kind: 'loseVolume'; readonly who: MemberRole }
  /** An argument of etcd that needs new Pods. */
  | { readonly kind: 'newArgument' };

export interface ProbeTask {
  readonly namespace: string;
  readonly by: Actor;
  readonly act: ProbeAction;
}

export interface ProbeResult {
  /** The start of the act, in milliseconds since the epoch. */
  readonly from: number;
  /** Until each voter answered a linearizable read. */
  readonly ms: number;
  /** For a restore: until the client Service acknowledged a write. */
  readonly firstWriteMs?: number | undefined;
}

const probeFile = fileURLToPath(new URL('probe.ts', import.meta.url));

/** Runs the probe on one task. Resolves when all Pods are Ready as well. */
export async function runProbe(local: Cluster, task: ProbeTask): Promise<ProbeResult> {
  const command = [process.execPath, '--disable-warning=ExperimentalWarning', probeFile, JSON.stringify(task)] as const;
  const { child, exited } = local.run(command, { stdio: ['ignore', 'pipe', 'inherit'] });
  const output = child.stdout === null ? '' : await text(child.stdout);
  const code = await exited;
  if (code !== 0) throw new Error(`${probeFile} ended with ${code}`);
  const answer: ProbeResult = JSON.parse(output);
  return answer;
}
