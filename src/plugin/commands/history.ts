// The command `history`: the points in time to which a cluster can be restored.
import { etcdSnapshots } from '../../crd/kinds.ts';
import { namedOrOnlyCluster, type Command } from '../command.ts';
import { whyNoHistory } from '../history-coverage.ts';
import { historyScreen } from '../history-screen.ts';
import { CliError } from '../kubectl.ts';
import { tryListObjects } from '../list.ts';
import { show } from '../output.ts';
import { localZone } from '../recovery-target.ts';
import { restoreTestsOf } from '../restore-tests.ts';
import { timeoutOption } from '../wait.ts';
import { etcdPrefixOption, parseKeyOrNamespace, showKeyHistory } from './keys.ts';

export const historyCommand: Command = {
  kind: 'reads',
  group: 'Back up and recover',
  usage: '[NAME]',
  does: 'Shows to which points in time a cluster can be restored',
  examples: [
    { does: 'Show the recovery window', line: 'history shop' },
    { does: 'Find out when a key was deleted', line: 'history shop --key=/shop/cart' },
    { does: 'List the deletions of a Kubernetes namespace', line: 'history shop --kubernetes-namespace=web' },
  ],
  argCount: [0, 1],
  options: {
    key: { type: 'string', does: 'list when this key was written and deleted, the newest change first' },
    'kubernetes-namespace': { type: 'string', does: 'like --key, for a namespace of a control plane in NAME' },
    ...etcdPrefixOption,
    at: { type: 'string', does: 'only list changes up to this point in time, as in restore --at' },
    'decryption-secret': { type: 'string', does: 'with --key: the Secret with the private key of the history' },
    ...timeoutOption,
  },
  async run(call) {
    const subject = parseKeyOrNamespace(call);
    if (subject === undefined && call.options['at'] !== undefined)
      throw new CliError('--at needs --key or --kubernetes-namespace.');
    const cluster = await namedOrOnlyCluster(call);
    const noHistory = whyNoHistory(cluster);
    if (noHistory !== undefined) throw new CliError(noHistory);
    if (subject !== undefined) return showKeyHistory(call, cluster, subject);
    const snapshots = await tryListObjects(call.kubectl, etcdSnapshots, {});
    const clock = { now: Date.now(), zone: localZone };
    const data = { ...cluster.status?.backup, restoreTests: restoreTestsOf(cluster, snapshots, clock.now) };
    show(call, data, () => historyScreen(cluster, clock, snapshots));
  },
};
