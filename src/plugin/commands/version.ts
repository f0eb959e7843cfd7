// `kubectl etcdc version`.
import { operatorVersion } from '../../version.ts';
import type { Command } from '../command.ts';
import { show } from '../output.ts';

export const versionCommand: Command = {
  kind: 'reads',
  group: 'Inspect',
  usage: '',
  does: 'Shows the version of the plugin',
  examples: [{ does: 'Print it for a script', line: 'version -o json' }],
  argCount: [0, 0],
  run: async (call) => show(call, { version: operatorVersion }, () => `kubectl-etcdc ${operatorVersion}\n`),
};
