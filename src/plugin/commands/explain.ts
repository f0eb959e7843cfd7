// What the operator sees, and why it does what it does.
import { clusterOf, keyOf, type Command } from '../command.ts';
import { askOperator } from '../operator.ts';

export const explainCommand: Command = {
  usage: 'NAME',
  does: 'Shows what the operator sees, and what each rule says about that',
  words: [1, 1],
  run: async (call) => call.say(await askOperator(call.kubectl, '/explain', keyOf(await clusterOf(call)))),
};
