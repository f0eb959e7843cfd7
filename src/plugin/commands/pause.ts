// `kubectl etcdc pause` and `resume`.
import { annotations, isPausedByAnnotation } from '../../crd/labels.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import {
  clusterDisplayKey,
  clusterResource,
  getNamedCluster,
  pluginCommandFor,
  type Command,
  type Invocation,
} from '../command.ts';

export const pauseCommand: Command = {
  kind: 'other',
  group: 'Maintain',
  usage: 'NAME',
  does: 'Stops all changes and repairs by the operator. The members keep running',
  examples: [{ does: 'Keep the operator away while you work by hand', line: 'pause shop' }],
  argCount: [1, 1],
  async run(call) {
    const cluster = await getNamedCluster(call);
    await annotate(call, cluster, `${annotations.paused}=true`);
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
    const cluster = await getNamedCluster(call);
    const hadAnnotation = isPausedByAnnotation(cluster);
    if (hadAnnotation) await annotate(call, cluster, `${annotations.paused}-`);
    const state = hadAnnotation ? 'is no longer paused.' : 'is not paused. Nothing has changed.';
    if (!cluster.spec.paused) return call.say(`${clusterDisplayKey(cluster)} ${state}\n`);
    call.say(`${clusterDisplayKey(cluster)} is still paused by its spec. Set spec.paused to false.\n`);
    return 1;
  },
};

const annotate = ({ kubectl }: Invocation, { metadata }: EtcdCluster, annotation: string): Promise<string> =>
  kubectl.read(['annotate', '--overwrite', clusterResource, metadata?.name ?? '', annotation]);
