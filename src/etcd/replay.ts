// The commands of the etcd that replays a history, inside the Pod of a restore. It has two voters: itself, and the agent. Pure.
import { peerPort } from './arguments.ts';
import {
  isolatedPeerURL,
  snapshotRestoreCommand,
  restorePaths,
  isolatedTLSCommand,
  type RestoreCommand,
} from './restore.ts';

/** The peer URLs of the replay etcd and of the agent (`ownURL`). `host`: the loopback address. */
export const replayURLs = (host: string) =>
  ({ peerURL: `http://${host}:${peerPort}`, ownURL: `http://${host}:${peerPort + 2}` }) as const;

/** The version and folders of the temporary etcd that replays a history during a restore. */
export interface ReplayingMember {
  /** X.Y.Z of the commands. */
  readonly version: string;
  /** As in the tasks of the agent. */
  readonly folder: string;
  readonly copy: string;
}

/** The member name of the temporary etcd that replays a history. */
const replayMemberName = 'copy';
const { hostname: loopback } = new URL(isolatedPeerURL);
const { peerURL, ownURL } = replayURLs(loopback);

/** Makes the data directory from the snapshot. The jump of revisions comes after the replay: otherwise each replayed revision would be off. */
export function replayPrepareCommand({ version, folder, copy }: ReplayingMember): RestoreCommand {
  const { args, ...rest } = snapshotRestoreCommand({
    version,
    name: replayMemberName,
    peerURL,
    token: replayMemberName,
    folder,
    revisionJump: 0,
  });
  const other = args.filter((arg) => !/^--(data-dir|initial-cluster)=/.test(arg));
  const own = [
    `--data-dir=${restorePaths(copy).data}`,
    `--initial-cluster=${replayMemberName}=${peerURL},feeder=${ownURL}`,
  ];
  return { ...rest, args: [...other, ...own] };
}

/** The arguments and variables that start the temporary etcd that replays a history. */
export function replayCommand({ copy }: Pick<ReplayingMember, 'copy'>): Omit<RestoreCommand, 'program'> {
  const { args, variables } = isolatedTLSCommand(replayMemberName, restorePaths(copy).data, copy);
  // The agent enforces the quota. Old minors would keep 100,000 entries in memory.
  return { args: [...args, '--quota-backend-bytes=-1', '--snapshot-count=10000', '--max-wals=1'], variables };
}
