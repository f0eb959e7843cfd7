// The commands for maintenance and repair. Each creates one EtcdOperation.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { printableLines } from '../../values/printable.ts';
import { formatList, quoteIfUnusual } from '../../values/sentence.ts';
import {
  clusterDisplayKey,
  getNamedCluster,
  pluginCommandFor,
  yesOption,
  type Command,
  type Invocation,
} from '../command.ts';
import { CliError, nameArgument } from '../kubectl.ts';
import { isDryRun, show } from '../output.ts';
import { timeoutOption, waitOption } from '../wait.ts';
import { resultOutputOption, runOperation } from './follow.ts';
import { createOperation, printOperation, type OperationRequest } from './tasks.ts';

interface OperationCommand extends Omit<Command, 'kind' | 'run'> {
  /** The operation for this command line. Throws a CliError for a mistake. */
  readonly requestOf: (call: Invocation, cluster: EtcdCluster) => Omit<OperationRequest, 'ignoreWindow'>;
}

/** How long an EtcdOperation that the plugin has created is kept after its end. */
const ttlAfterFinished = '24h';

/** A command that creates an operation for the named cluster, and takes --wait. */
const operationCommand = ({ requestOf, options, ...help }: OperationCommand): Command => ({
  ...help,
  kind: 'creates',
  options: { ...options, ...waitOption },
  async run(call) {
    const cluster = await getNamedCluster(call);
    const ignoreWindow = call.options['ignore-window'] === true;
    await createOperation(call, cluster, { ...requestOf(call, cluster), ignoreWindow, ttlAfterFinished });
  },
});

const ignoreWindowOption = {
  'ignore-window': { type: 'boolean', does: 'do not wait for a maintenance window. This also applies waiting changes' },
} as const;

export const restartCommand = operationCommand({
  group: 'Maintain',
  usage: 'NAME',
  does: 'Restarts all members, one at a time',
  examples: [
    {
      does: 'Restart the members, and wait at most ten minutes for the end',
      line: 'restart shop --wait --timeout=10m',
    },
    { does: 'Print the EtcdOperation, for a review or for Git', line: 'restart shop --dry-run' },
  ],
  argCount: [1, 1],
  options: ignoreWindowOption,
  requestOf: () => ({ type: 'Restart' }),
});

export const defragmentCommand = operationCommand({
  group: 'Maintain',
  usage: 'NAME [MEMBER]',
  does: 'Gives unused space back to the disks, one member at a time',
  examples: [{ does: 'Defragment all members, and wait for the end', line: 'defragment shop --wait' }],
  argCount: [1, 2],
  options: {
    compact: { type: 'boolean', does: 'first delete the old values of all keys' },
    ...ignoreWindowOption,
    ...yesOption,
  },
  requestOf: ({ args: [, member], options }, cluster) => ({
    type: 'Defragment',
    ...(member !== undefined && { member: requireMember(cluster, member) }),
    ...(options['compact'] === true && { compact: true }),
  }),
});

export const moveLeaderCommand = operationCommand({
  group: 'Maintain',
  usage: 'NAME [MEMBER]',
  does: 'Makes MEMBER the leader, or else any other healthy voter',
  examples: [{ does: 'Make shop-bbbbn the leader', line: 'move-leader shop shop-bbbbn' }],
  argCount: [1, 2],
  requestOf: ({ args: [, member] }, cluster) => ({
    type: 'MoveLeader',
    member: member === undefined ? requireFollower(cluster) : requireMember(cluster, member),
  }),
});

export const replaceMemberCommand = operationCommand({
  group: 'Maintain',
  usage: 'NAME MEMBER',
  does: 'Replaces a member and its volume with new ones',
  examples: [{ does: 'Replace a member whose disk is slow', line: 'replace-member shop shop-bbbbn --wait' }],
  argCount: [2, 2],
  options: yesOption,
  requestOf: ({ args: [, member = ''] }, cluster) => ({
    type: 'ReplaceMember',
    clusterID: requireClusterID(cluster),
    member: requireMember(cluster, member),
  }),
});

export const recoverQuorumCommand = operationCommand({
  group: 'Back up and recover',
  usage: 'NAME',
  does: 'Continues after a loss of quorum with the data that is left',
  examples: [{ does: 'Continue with the member that has most data', line: 'recover-quorum shop --wait' }],
  argCount: [1, 1],
  options: {
    survivor: { type: 'string', does: 'the member whose data stays. Default: the one that has most' },
    'give-up': {
      type: 'string',
      multiple: true,
      does: 'a member not to wait for, whose data is lost. Repeat it for more',
    },
    ...yesOption,
  },
  requestOf: ({ options: { survivor, 'give-up': givenUp } }, cluster) => ({
    type: 'RecoverQuorum',
    clusterID: requireClusterID(cluster),
    ...(typeof survivor === 'string' && { survivor: nameArgument(survivor) }),
    ...(Array.isArray(givenUp) && { givenUp: givenUp.map(String).map(nameArgument) }),
  }),
});

export const rotateCACommand = operationCommand({
  group: 'Maintain',
  usage: 'NAME',
  does: 'Replaces all CAs. Clients get ten minutes to reload, unless you hold it',
  examples: [{ does: 'Replace the CAs after a key was stolen', line: 'rotate-ca shop --wait' }],
  argCount: [1, 1],
  options: yesOption,
  requestOf(_, cluster) {
    if (cluster.status?.tls === undefined) throw new CliError(`${clusterDisplayKey(cluster)} has no certificates.`);
    return { type: 'RotateCertificates' };
  },
});

export const checkIntegrityCommand: Command = {
  kind: 'creates',
  group: 'Maintain',
  usage: 'NAME',
  does: 'Compares the data of all members, and says if it differs',
  examples: [{ does: 'Compare the members of shop', line: 'check-integrity shop' }],
  argCount: [1, 1],
  options: { ...resultOutputOption, ...timeoutOption },
  async run(call) {
    const task = { type: 'CheckIntegrity', ignoreWindow: false, ttlAfterFinished } as const;
    const cluster = await getNamedCluster(call);
    const generateName = 'checkintegrity-';
    if (isDryRun(call)) return printOperation(call, cluster, generateName, task);
    const result = await runOperation(call, cluster, task, {
      generateName,
      resultOf: ({ result, message }) => (result === 'Succeeded' ? message : undefined),
    });
    // The operation also succeeds if the data differs.
    const { status } = await getNamedCluster(call);
    const identical = new Set(status?.integrity?.members?.map(({ hash }) => hash)).size === 1;
    show(call, { identical, message: result, ...status?.integrity }, () => printableLines([result]));
    return identical ? 0 : 1;
  },
};

/** Returns the name in `MEMBER` or `pod/MEMBER` if the cluster has such a member. Otherwise throws a CliError. */
function requireMember(cluster: EtcdCluster, word: string): string {
  const name = word.replace(/^(po|pods?)\//, '');
  const names = (cluster.status?.members ?? []).map((member) => member.name);
  if (names.includes(name)) return name;
  const others = names.length === 0 ? '' : ` It has ${formatList(names)}.`;
  throw new CliError(`${clusterDisplayKey(cluster)} has no member ${quoteIfUnusual(name)}.${others}`);
}

/** The name of a healthy voter that is not the leader. Throws a CliError if there is none. */
function requireFollower(cluster: EtcdCluster): string {
  const found = cluster.status?.members?.find(
    ({ role, healthy, leader, degraded }) => role === 'voter' && healthy && leader !== true && degraded === undefined,
  );
  if (found !== undefined) return found.name;
  throw new CliError(`${clusterDisplayKey(cluster)} has no other healthy voter.`);
}

/** The etcd cluster ID from the status. Throws a CliError if there is none yet. */
function requireClusterID(cluster: EtcdCluster): string {
  if (cluster.status?.clusterID !== undefined) return cluster.status.clusterID;
  throw new CliError(
    `${clusterDisplayKey(cluster)} has no cluster ID yet. To see why: ${pluginCommandFor(cluster, 'status')}`,
  );
}
