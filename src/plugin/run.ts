// Reads the command line, and runs the command.
import { parseArgs, type ParseArgsOptionDescriptor } from 'node:util';
import { clusterKind, userKind, type Command, type Option } from './command.ts';
import { commands } from './commands.ts';
import { Complaint, Kubectl } from './kubectl.ts';
import { table } from '../values/table.ts';
import { operatorVersion } from '../version.ts';
import { writeError } from './terminal.ts';

/** The options that are passed on to kubectl as they are. */
const ofKubectl: Readonly<Record<string, Option>> = {
  namespace: { type: 'string', short: 'n', does: 'the namespace. Default: as kubectl' },
  context: { type: 'string', does: 'the context of the kubeconfig. Default: as kubectl' },
  kubeconfig: { type: 'string', does: 'the path of the kubeconfig. Default: as kubectl' },
  as: { type: 'string', does: 'the user or ServiceAccount of Kubernetes to act as. Default: you' },
};

/** Runs a command line. Resolves to the exit code. */
export async function run(args: readonly string[], say: (text: string) => void): Promise<number> {
  const [name = 'help', ...rest] = args;
  const command = commands[name];
  if (command === undefined) {
    say(answerTo(name));
    return 0;
  }
  const { values, positionals: words } = parsed(name, command, rest);
  if (values['help'] === true) {
    say(helpOf(name, command));
    return 0;
  }
  const [least, most] = command.words;
  if (words.length < least || words.length > most) throw new Complaint(helpOf(name, command).trimEnd().split('\n'));
  const place = Object.keys(ofKubectl).flatMap((option) =>
    values[option] === undefined ? [] : [`--${option}=${String(values[option])}`],
  );
  return (await command.run({ kubectl: new Kubectl(place), words, options: values, say, warn: writeError })) ?? 0;
}

/** The output for a first argument that is no command. Throws a CliError unless it asks for help or the version. */
function answerTo(word: string): string {
  if (word === '--version') return `kubectl-etcdc ${operatorVersion}\n`;
  if (['help', '--help', '-h'].includes(word)) return overview();
  throw new Complaint([`There is no command ${word}.`, ...overview().split('\n')]);
}

function parsed(name: string, { usage, options = {} }: Command, args: readonly string[]) {
  const help = { type: 'boolean', short: 'h' } as const;
  const all: Record<string, ParseArgsOptionDescriptor> = { ...ofKubectl, ...options, help };
  try {
    return parseArgs({ args: [...args], options: all, allowPositionals: true });
  } catch (error) {
    const [why = ''] = (error instanceof Error ? error.message : String(error)).split('. ');
    const advice = usage.includes(' -- ')
      ? `Put -- before the arguments: kubectl etcdc ${name} ${usage}`
      : `Run \`kubectl etcdc ${name} --help\` to see all options.`;
    throw new Complaint(`${why}. ${advice}`, { cause: error });
  }
}

const overview = (): string => `Asks and steers the etcd clusters of etcd-operator.

Usage: kubectl etcdc COMMAND

${table(Object.entries(commands).map(([name, { usage = '', does = '' } = {}]) => [`  ${name} ${usage}`, does])).join('\n')}

Each command has --help. --version shows the version of the plugin.
`;

const helpOf = (name: string, { usage, does, options = {} }: Command): string => `${does}.

Usage: kubectl etcdc ${name} ${usage}

${table(Object.entries({ ...options, ...ofKubectl }).map(optionRow)).join('\n')}
`;

const optionRow = ([name, { type, short, does }]: [string, Option]): string[] => [
  `  ${short === undefined ? '    ' : `-${short}, `}--${name}${type === 'string' ? '=…' : ''}`,
  does,
];

/** Tells the shell to add no names of files. */
const noFiles = ':4';

/**
 * Completion in the shell, by the convention of kubectl: the program `kubectl_complete-etcdc` prints a line for each word that can follow.
 * `words`: what stands after `kubectl etcdc`. The last word is not complete.
 */
export async function completions(words: readonly string[]): Promise<readonly string[]> {
  const [name = '', last] = words;
  if (last === undefined) return [...Object.keys(commands).filter((command) => command.startsWith(name)), noFiles];
  const { usage = '' } = commands[name] ?? {};
  if (usage === 'FILE') return [];
  if (words.length > 2 || !usage.includes('NAME')) return [noFiles];
  const kinds = name === 'connect' ? [clusterKind, userKind] : [clusterKind];
  const found = await Promise.all(kinds.map((kind) => new Kubectl([]).ifAllowed(['get', kind, '--output=name'])));
  const names = found.join('').match(/(?<=\/).+/g) ?? [];
  return [...names.filter((each) => each.startsWith(last)), noFiles];
}
