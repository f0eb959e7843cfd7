// Reads the command line, and runs the command.
import { parseArgs, type ParseArgsOptionDescriptor } from 'node:util';
import { errorMessage } from '../errors.ts';
import {
  kubectlOptions,
  kubectlWith,
  optionsOf,
  type Command,
  type CommandOption,
  type Invocation,
} from './command.ts';
import { commands } from './commands.ts';
import { CliError } from './kubectl.ts';
import { outputFormats, printsData } from './output.ts';
import { formatTable } from '../values/table.ts';
import { operatorVersion } from '../version.ts';
import { writeError } from './terminal.ts';

/** Runs a command line. Resolves to the exit code. */
export async function runPlugin(
  args: readonly string[],
  print: Invocation['print'],
  ask?: Invocation['ask'],
): Promise<number> {
  const [name = 'help', ...rest] = args;
  const command = commands[name];
  if (command === undefined) {
    print(helpOrVersionText(name));
    return 0;
  }
  const { values, positionals } = parseCommandLine(name, command, rest);
  if (values['help'] === true) {
    print(commandHelp(name, command));
    return 0;
  }
  const [least, most] = command.argCount;
  if (positionals.length < least || positionals.length > most)
    throw new CliError(commandHelp(name, command).trimEnd().split('\n'));
  if (!outputFormats.includes(String(values['output'] ?? 'json'))) throw new CliError('--output takes json or yaml.');
  return (
    (await command.run({
      kubectl: kubectlWith(values),
      args: positionals,
      options: values,
      print,
      say: printsData({ options: values }) ? writeError : print,
      warn: writeError,
      ask,
    })) ?? 0
  );
}

/** The output for a first argument that is no command. Throws a CliError unless it asks for help or the version. */
function helpOrVersionText(word: string): string {
  if (word === '--version') return `kubectl-etcdc ${operatorVersion}\n`;
  if (['help', '--help', '-h'].includes(word)) return generalHelp();
  throw new CliError([`There is no command ${word}.`, ...generalHelp().split('\n')]);
}

function parseCommandLine(name: string, command: Command, args: readonly string[]) {
  const { usage } = command;
  const help = { type: 'boolean', short: 'h' } as const;
  const all: Record<string, ParseArgsOptionDescriptor> = { ...kubectlOptions, ...optionsOf(command), help };
  try {
    return parseArgs({ args: [...args], options: all, allowPositionals: true });
  } catch (error) {
    const [why = ''] = errorMessage(error).split('. ');
    const advice = usage.includes(' -- ')
      ? `Put -- before the arguments: kubectl etcdc ${name} ${usage}`
      : `Run \`kubectl etcdc ${name} --help\` to see all options.`;
    throw new CliError(`${why}. ${advice}`, { cause: error });
  }
}

const generalHelp = (): string => `Asks and steers the etcd clusters of etcd-operator.

Usage: kubectl etcdc COMMAND

${formatTable(Object.entries(commands).map(([name, { usage = '', does = '' } = {}]) => [`  ${name} ${usage}`, firstSentence(does)])).join('\n')}

Each command has --help. --version shows the version of the plugin.
`;

const firstSentence = (text: string): string => text.replace(/\. .*/, '');

const commandHelp = (name: string, command: Command): string => `${command.does}.

Usage: kubectl etcdc ${name} ${command.usage}

${formatTable(Object.entries({ ...optionsOf(command), ...kubectlOptions }).map(optionRow)).join('\n')}
`;

const optionRow = ([name, { type, short, does }]: [string, CommandOption]): string[] => [
  `  ${short === undefined ? '    ' : `-${short}, `}--${name}${type === 'string' ? '=…' : ''}`,
  does,
];
