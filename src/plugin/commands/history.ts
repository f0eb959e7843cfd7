// The command `history`: the points in time to which a cluster can be restored.
import { etcdSnapshots } from '../../crd/kinds.ts';
import { namedOrOnlyCluster, type Command } from '../command.ts';
import { noHistoryMessage } from '../history-coverage.ts';
import { historyScreen } from '../history-screen.ts';
import { CliError } from '../kubectl.ts';
import { tryListObjects } from '../list.ts';
import { show } from '../output.ts';
import { localZone } from '../recovery-target.ts';
import { restoreTestsOf } from '../restore-tests.ts';
import { showKeyHistory } from './keys.ts';

export const historyCommand: Command = {
  kind: 'reads',
  group: 'Back up and recover',
  usage: '[NAME]',
  does: 'Shows to which points in time a cluster can be restored',
  examples: [
    { does: 'Show the recovery window', line: 'history shop' },
    { does: 'Find out when a key was deleted', line: 'history shop --key=/shop/cart' },
  ],
  argCount: [0, 1],
  options: {
    key: { type: 'string', does: 'list when this key was written and deleted, the newest change first' },
    at: { type: 'string', does: 'with --key: only changes up to this point in time, as in restore --at' },
    'decryption-secret': { type: 'string', does: 'with --key: the Secret with the private key of the history' },
  },
  async run(call) {
    const { key, at } = call.options;
    if (key === undefined && at !== undefined) throw new CliError('--at needs --key.');
    const cluster = await namedOrOnlyCluster(call);
    if (cluster.spec.backup?.history === undefined) throw new CliError(noHistoryMessage(cluster));
    if (typeof key === 'string') return showKeyHistory(call, cluster, key);
    const snapshots = await tryListObjects(call.kubectl, etcdSnapshots, {});
    const clock = { now: Date.now(), zone: localZone };
    const data = { ...cluster.status?.backup, restoreTests: restoreTestsOf(cluster, snapshots, clock.now) };
    show(call, data, () => historyScreen(cluster, clock, snapshots));
  },
};
