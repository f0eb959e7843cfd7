// `kubectl etcdc explain`: what the operator sees of a cluster, and what its rules say.
import { clusterDisplayKey, getNamedCluster, type Command } from '../command.ts';
import { fetchDebugPage } from '../operator.ts';

export const explainCommand: Command = {
  kind: 'reads',
  group: 'Inspect',
  usage: 'NAME',
  does: 'Shows what the operator sees, and what each rule says about that',
  examples: [{ does: 'Find out why the operator waits', line: 'explain shop' }],
  argCount: [1, 1],
  run: async (call) =>
    call.say(await fetchDebugPage(call.kubectl, '/explain', clusterDisplayKey(await getNamedCluster(call)))),
};
