// `kubectl etcdc ctl`: runs etcdctl in the container of a member, where it finds its certificates.
import { labels } from '../../crd/labels.ts';
import type { EtcdCluster, MemberStatus } from '../../crd/schema/etcdcluster.ts';
import { printableLines } from '../../values/printable.ts';
import { clusterDisplayKey, getNamedCluster, namespaceFlagOf, type Command, type Invocation } from '../command.ts';
import { CliError, nameArgument } from '../kubectl.ts';

export const ctlCommand: Command = {
  kind: 'other',
  group: 'Access',
  usage: 'NAME -- ARGUMENTS',
  does: 'Runs etcdctl in a healthy member, with the right certificates',
  examples: [{ does: 'List the keys below /shop/', line: 'ctl shop -- get /shop/ --prefix --keys-only' }],
  argCount: [2, Infinity],
  async run(call) {
    const cluster = await getNamedCluster(call);
    const member = bestMember(cluster, await runningPodNames(call, cluster));
    if (!member.healthy)
      call.warn(printableLines([`No member is healthy. This runs in ${member.name}: ${member.message}`]));
    // etcdctl asks for passwords only on a terminal.
    const terminal = process.stdin.isTTY && process.stdout.isTTY ? ['--tty'] : [];
    const exec = [
      'exec',
      namespaceFlagOf(cluster),
      '--stdin',
      ...terminal,
      nameArgument(member.name),
      '--container=etcd',
    ];
    return call.kubectl.attach([...exec, '--', 'etcdctl', ...call.args.slice(1)]);
  },
};

/**
 * The member to run etcdctl in: the leader, because `move-leader` works only there. Without quorum, any member:
 * `snapshot save` still works.
 */
function bestMember(cluster: EtcdCluster, pods: readonly string[]): MemberStatus {
  const running = (cluster.status?.members ?? []).filter(({ name }) => pods.includes(name));
  const [best] = running.toSorted((a, b) => rankOf(a) - rankOf(b));
  if (best === undefined) throw new CliError(`No member of ${clusterDisplayKey(cluster)} runs.`);
  return best;
}

/** Lists the names of a cluster's running Pods with kubectl. The status does not know them while no operator runs. */
async function runningPodNames({ kubectl }: Invocation, cluster: EtcdCluster): Promise<readonly string[]> {
  const selector = `--selector=${labels.cluster}=${cluster.metadata?.name ?? ''}`;
  const running = ['--field-selector=status.phase=Running', '--output=name'];
  const found = await kubectl.read(['get', 'pods', namespaceFlagOf(cluster), selector, ...running]);
  return found.split('\n').map((line) => line.replace('pod/', ''));
}

/** A member's preference for running etcdctl, the lowest first: the leader, healthy voters, then the others. */
const rankOf = ({ leader, healthy, role }: MemberStatus): number =>
  leader === true ? 0 : healthy && role === 'voter' ? 1 : 2;
