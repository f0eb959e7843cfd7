// `kubectl etcdc pause` and `resume`.
import { annotations } from '../../crd/labels.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { clusterDisplayKey, clusterResource, pluginCommandFor, type Command, type Invocation } from '../command.ts';
import { nameArgument } from '../kubectl.ts';

export const pauseCommand: Command = {
  kind: 'other',
  group: 'Maintain',
  usage: 'NAME',
  does: 'Stops all changes and repairs by the operator. The members keep running',
  examples: [{ does: 'Keep the operator away while you work by hand', line: 'pause shop' }],
  argCount: [1, 1],
  async run(call) {
    const cluster = await annotate(call, `${annotations.paused}=true`);
    call.say(
      `${clusterDisplayKey(cluster)} is paused. The operator repairs nothing until you run: ${pluginCommandFor(cluster, 'resume')}\n`,
    );
  },
};

export const resumeCommand: Command = {
  kind: 'other',
  group: 'Maintain',
  usage: 'NAME',
  does: 'Ends a pause',
  examples: [{ does: 'Let the operator work on shop again', line: 'resume shop' }],
  argCount: [1, 1],
  async run(call) {
    const cluster = await annotate(call, `${annotations.paused}-`);
    if (!cluster.spec.paused) return call.say(`${clusterDisplayKey(cluster)} is no longer paused.\n`);
    call.say(`${clusterDisplayKey(cluster)} is still paused by its spec. Set spec.paused to false.\n`);
    return 1;
  },
};

/** Runs `kubectl annotate` on the named EtcdCluster, and returns the updated object. */
const annotate = ({ kubectl, args: [name = ''] }: Invocation, annotation: string): Promise<EtcdCluster> =>
  kubectl.json(['annotate', '--overwrite', clusterResource, nameArgument(name), annotation]);
