// `kubectl etcdc explain`: what the operator sees of a cluster, and what its rules say.
import { tryParseJSON } from '../../values/json.ts';
import { clusterDisplayKey, getNamedCluster, type Command } from '../command.ts';
import { fetchDebugPage } from '../operator.ts';
import { printsData, show } from '../output.ts';

export const explainCommand: Command = {
  kind: 'reads',
  group: 'Inspect',
  usage: 'NAME',
  does: 'Shows what the operator does or waits for, and which rules say so',
  examples: [
    { does: 'Find out why the operator waits', line: 'explain shop' },
    { does: 'Find out why a rule does nothing', line: 'explain shop --verbose' },
  ],
  argCount: [1, 1],
  options: { verbose: { type: 'boolean', does: 'also the rules with nothing to do, the conditions and other facts' } },
  async run(call) {
    const cluster = clusterDisplayKey(await getNamedCluster(call));
    const detail = call.options['verbose'] === true ? 'all' : 'brief';
    // The operator explains, because this plugin can be of another version, with other rules.
    const page = await fetchDebugPage(call.kubectl, printsData(call) ? '/explain.json' : '/explain', cluster, detail);
    show(call, Object(tryParseJSON(page)), () => page);
  },
};
