// Which cluster has taken over from another one. The annotation of the old EtcdCluster and the file in its history say the same. Pure.
import type { EtcdCluster } from '../schema/etcdcluster.ts';
import { annotations } from '../labels.ts';

export interface Successor {
  /** Hex: of the cluster that has taken over. */
  readonly clusterID: string;
  /** Of its EtcdCluster. */
  readonly name: string;
}

/** With the ID of the source, the note ends when a restore gives the source other data. */
export const replacementNote = (sourceID: string, { clusterID, name }: Successor): string =>
  `${sourceID}/${clusterID}/${name}`;

/** Undefined if the note is damaged, or about other data. */
export function successorIn(note: string | undefined, sourceID: string | undefined): Successor | undefined {
  const [, of, clusterID = '', name = ''] =
    /^([\da-f]+)\/([1-9a-f][\da-f]{0,15})\/([-a-z\d]{1,63})$/.exec(note ?? '') ?? [];
  return of !== undefined && of === sourceID && of !== clusterID ? { clusterID, name } : undefined;
}

/** The fence is in the data, so nobody sees it while no member runs. The annotation stays. */
export const notedSuccessor = ({ metadata, status }: EtcdCluster): Successor | undefined =>
  successorIn(metadata?.annotations?.[annotations.replacedBy], status?.clusterID);
