// Stops all members of a cluster, and starts them again with their data.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import {
  clusterResource,
  confirm,
  getNamedCluster,
  pluginCommandFor,
  namespaceFlagOf,
  clusterDisplayKey,
  printIfPaused,
  yesOption,
  type Invocation,
  type Command,
} from '../command.ts';
import { hibernationConsequence } from '../consequences.ts';
import { CliError } from '../kubectl.ts';
import { waitForClusterIfAsked, waitOption } from '../wait.ts';

export const hibernateCommand: Command = {
  kind: 'other',
  group: 'Maintain',
  usage: 'NAME',
  does: 'Stops all members. Their data stays',
  examples: [{ does: 'Stop the members, and wait until they are gone', line: 'hibernate shop --wait' }],
  argCount: [1, 1],
  options: { ...yesOption, ...waitOption },
  async run(call) {
    const cluster = await getNamedCluster(call);
    if (sizeBeforeHibernation(cluster) === undefined)
      throw new CliError(
        `${clusterDisplayKey(cluster)} never had a member, so \`wake\` would not know its size. To stop the creation, set spec.size to 0.`,
      );
    await confirm(call, hibernationConsequence(clusterDisplayKey(cluster)));
    await resize(call, cluster, 0);
    call.say(
      `The operator stops all members of ${clusterDisplayKey(cluster)}, and the PVCs stay. To start the members: ${pluginCommandFor(cluster, 'wake')}\n`,
    );
    printIfPaused(call, cluster);
    await waitForClusterIfAsked(call, cluster);
  },
};

export const wakeCommand: Command = {
  kind: 'other',
  group: 'Maintain',
  usage: 'NAME',
  does: 'Starts all members of a hibernated cluster again',
  examples: [{ does: 'Start the members, and wait until they are ready', line: 'wake shop --wait' }],
  argCount: [1, 1],
  options: waitOption,
  async run(call) {
    const cluster = await getNamedCluster(call);
    const size = sizeBeforeHibernation(cluster);
    if (cluster.spec.size !== 0) throw new CliError(`${clusterDisplayKey(cluster)} is not hibernated.`);
    if (size === undefined)
      throw new CliError(`${clusterDisplayKey(cluster)} never had a member. Set spec.size to the size that you want.`);
    await resize(call, cluster, size);
    call.say(`The operator starts the members of ${clusterDisplayKey(cluster)} again. The size is ${String(size)}.\n`);
    printIfPaused(call, cluster);
    await waitForClusterIfAsked(call, cluster);
  },
};

/**
 * The member count with which a hibernated cluster wakes up. Undefined if it never had a member.
 * Rounded up to an odd number: a cluster that was hibernated while it grew has an even count, which no spec allows.
 */
export function sizeBeforeHibernation({ status }: EtcdCluster): number | undefined {
  const { size = 0 } = status ?? {};
  return size === 0 ? undefined : size + 1 - (size % 2);
}

async function resize({ kubectl }: Invocation, cluster: EtcdCluster, size: number): Promise<void> {
  const patch = JSON.stringify({ spec: { size } });
  const name = cluster.metadata?.name ?? '';
  await kubectl.read(['patch', namespaceFlagOf(cluster), clusterResource, name, '--type=merge', `--patch=${patch}`]);
}
