// The task of a usage analysis for a real member on loopback.
import { join } from 'node:path';
import type { UsageTask } from '../../../src/agent/protocol/task.ts';
import { toHex } from '../../../src/etcd/endpoint.ts';
import type { Endpoint } from '../../../src/etcd/etcd.ts';
import type { RealTestEnv } from './etcd.ts';

/** Builds the task for all keys, with a sample of one second. */
export async function usageTaskFor(
  { etcd, folder }: Pick<RealTestEnv, 'etcd' | 'folder'>,
  member: Endpoint,
): Promise<UsageTask> {
  const { clusterID, memberID } = (await etcd.status(member)).header;
  return {
    kind: 'Usage',
    clusterID: toHex(clusterID),
    member: { ...member, name: member.serverName, id: toHex(memberID) },
    scope: {},
    sampleSeconds: 1,
    path: join(folder, 'usage.db'),
  };
}

/** The dependencies of that task, besides the identity. */
export const usageTools = { stopping: new AbortController().signal, silenceMs: 60_000, progress: () => undefined };
