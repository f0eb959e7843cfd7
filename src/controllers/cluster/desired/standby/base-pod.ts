// The Pod that gives a member of a standby its first data: the base, which is one snapshot of the source for all members. Pure.
import type { V1PodSpec } from '@kubernetes/client-node';
import type { FetchBaseTask } from '../../../../agent/protocol/feed-task.ts';
import { restoreCommand, type RestoredMember } from '../../../../etcd/restore.ts';
import type { Pod, Raw } from '../../../../kube/objects.ts';
import { hash } from '../../../../values/hash.ts';
import { dataPath, quotaOf } from '../arguments.ts';
import { feederHost, feederKey } from './feeder.ts';
import {
  agentOf,
  data,
  etcdContainerOf,
  folderOf,
  noProgram,
  placedAsMember,
  podOf,
  type RestoringInput,
} from '../restore-pod.ts';

export interface BasePodInput extends RestoringInput {
  readonly peerURL: string;
  readonly base: string;
  /** All members, and the votes of the feeder. */
  readonly voters: NonNullable<RestoredMember['voters']>;
  readonly acceptsAuth: boolean;
}

export const desiredBasePod = (input: BasePodInput): Pod =>
  podOf(input, hash(specOf({ ...input, program: noProgram })), specOf(input));

function specOf(input: BasePodInput): Raw<V1PodSpec> {
  const { cluster, spec, member: name, version, peerURL, base, voters, acceptsAuth } = input;
  const { volumes = [], ...placed } = placedAsMember(input);
  const key = feederKey(cluster);
  const volume = { folder: folderOf(input), dataDir: dataPath };
  const accepted = { version, quota: quotaOf(spec) ?? 0, acceptsAuth };
  const task: FetchBaseTask = { kind: 'FetchBase', host: feederHost(cluster), base, ...volume, ...accepted };
  // Members of different bases get different cluster tokens. No revision jump: clients go on with the revisions of the source.
  const token = `${input.token}-${base}`;
  const command = restoreCommand({ version, name, peerURL, voters, token, folder: volume.folder, revisionJump: 0 });
  return {
    ...placed,
    volumes: [...volumes, ...key.map((each) => each.volume)],
    initContainers: [
      agentOf(input, 'fetch', task, [data, ...key.map(({ mount }) => mount)]),
      etcdContainerOf(input, 'restore', command),
    ],
    containers: [agentOf(input, 'finish', { kind: 'Finish', ...volume, auth: 'Keep' }, [data])],
  };
}
