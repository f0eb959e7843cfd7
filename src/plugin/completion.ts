// Completion in the shell, by the convention of kubectl: the program `kubectl_complete-etcdc` prints a line for each
// word that can follow.
import { parseArgs } from 'node:util';
import { isObjectName } from '../crd/schema/patterns.ts';
import { clusterResource, kubectlOptions, kubectlWith, optionsOf, userResource } from './command.ts';
import { commands } from './commands.ts';

/** The last line of shell completion output, which tells the shell to offer no file names. */
const noFileCompletionDirective = ':4';

/**
 * The shell completions for a command line. `words`: what stands after `kubectl etcdc`. The last word is not complete.
 */
export async function completions(words: readonly string[]): Promise<readonly string[]> {
  const [name = '', ...args] = words;
  const found = args.length === 0 ? Object.keys(commands) : await candidatesFor(name, args);
  if (found === 'files') return [];
  return [...found.filter((each) => each.startsWith(words.at(-1) ?? '')), noFileCompletionDirective];
}

/**
 * The shell completion candidates for a command's last argument: options, or what the usage of the command has in its
 * place.
 */
async function candidatesFor(name: string, args: string[]): Promise<readonly string[] | 'files'> {
  const command = commands[name];
  if (command === undefined || args.slice(0, -1).includes('--')) return [];
  const options = { ...optionsOf(command), ...kubectlOptions };
  if (args.at(-1)?.startsWith('-') === true) return Object.keys(options).map((option) => `--${option}`);
  const { values, positionals, tokens } = parseArgs({ args, options, strict: false, tokens: true });
  if (tokens.at(-1)?.kind !== 'positional') return [];
  const placeholder = command.usage.replaceAll(/[[\]]/g, '').split(' ')[positionals.length - 1];
  if (placeholder === 'FILE' || placeholder === 'DIR') return 'files';
  const kubectl = kubectlWith(values);
  const found = await Promise.all(queriesFor(name, placeholder, positionals).map((query) => kubectl.tryRead(query)));
  return found.join(' ').split(' ').filter(isObjectName);
}

/**
 * The arguments of each kubectl run that lists names for the shell completion of a placeholder, such as NAME or MEMBER.
 */
function queriesFor(command: string, placeholder: string | undefined, [cluster = '']: readonly string[]): string[][] {
  const namesOf = (resource: string) => ['get', resource, '--output=jsonpath={.items[*].metadata.name}'];
  if (placeholder === 'MEMBER')
    return [['get', clusterResource, '--output=jsonpath={.status.members[*].name}', '--', cluster]];
  if (placeholder === 'USER') return [namesOf(userResource)];
  if (placeholder !== 'NAME') return [];
  return (command === 'connect' ? [clusterResource, userResource] : [clusterResource]).map(namesOf);
}
