// Parses the arguments of `npm run cluster --`. Pure; cli.ts does what they ask for, tools/help.mjs explains them.
import type { IPFamily } from './addresses.ts';
import { defaultName, validateName } from './names.ts';
import { isProfile, unknownProfileMessage, type Profile } from './profiles.ts';

/** The subcommands of `npm run cluster` that take no arguments. */
const noArgCommandNames = ['up', 'down', 'status'] as const;
/** The subcommands of `npm run cluster` that need arguments. */
const argCommandNames = ['load', 'kubectl', 'run'] as const;
/** A subcommand of `npm run cluster` that takes no arguments. */
export type CommandWithoutArgs = (typeof noArgCommandNames)[number];
/** A subcommand of `npm run cluster` that needs arguments. */
export type CommandWithArgs = (typeof argCommandNames)[number];

/**
 * The parsed command line of `npm run cluster`: a request for help, a usage error, or a subcommand with the cluster's
 * name.
 */
export type Invocation =
  | { readonly kind: 'help' }
  | { readonly kind: 'mistake'; readonly message: string }
  | {
      readonly kind: 'plain';
      readonly command: CommandWithoutArgs;
      readonly name: string;
      readonly ipFamily?: IPFamily;
      readonly profile?: Profile;
    }
  | {
      readonly kind: 'wordy';
      readonly command: CommandWithArgs;
      readonly name: string;
      readonly args: readonly string[];
    };

/**
 * Parses the command line. Options are ours up to the first argument that belongs to kubectl or to the command to run.
 */
export function parseArguments(argv: readonly string[]): Invocation {
  const before = takeOptions(argv);
  const [command = '', ...others] = before.rest;
  const { help, name = defaultName, ipFamily, profile, rest } = { ...before, ...takeOptions(others) };
  if (before.help || help) return { kind: 'help' };
  const mistake = validateName(name);
  if (mistake !== undefined) return { kind: 'mistake', message: mistake };
  const invocation = invocationOf(command, name, rest[0] === '--' ? rest.slice(1) : rest);
  return withProfile(ipFamily === undefined ? invocation : withUpOption(invocation, '--ipv6', { ipFamily }), profile);
}

function withProfile(invocation: Invocation, profile: string | undefined): Invocation {
  if (profile === undefined) return invocation;
  if (!isProfile(profile)) return { kind: 'mistake', message: unknownProfileMessage(profile) };
  return withUpOption(invocation, '--profile', { profile });
}

/** Adds an option to `up`. With another subcommand, it is a usage error. */
function withUpOption(
  invocation: Invocation,
  flag: string,
  option: { ipFamily?: IPFamily; profile?: Profile },
): Invocation {
  if (invocation.kind === 'plain' && invocation.command === 'up') return { ...invocation, ...option };
  return invocation.kind === 'mistake' ? invocation : { kind: 'mistake', message: `only up takes ${flag}` };
}

/** The leading options of `npm run cluster`, and the arguments after them. */
interface LeadingOptions {
  readonly help: boolean;
  readonly name?: string;
  readonly ipFamily?: IPFamily;
  readonly profile?: string;
  readonly rest: readonly string[];
}

/** Parses leading options, up to the first other argument. */
function takeOptions([word = '', ...others]: readonly string[]): LeadingOptions {
  if (word === '--help' || word === '-h') return { ...takeOptions(others), help: true };
  if (word === '--ipv6') return { ...takeOptions(others), ipFamily: 'IPv6' };
  const [, key, inline] = /^--(name|profile)(?:=(.*))?$/s.exec(word) ?? [];
  if (key === undefined) return { help: false, rest: word === '' ? [] : [word, ...others] };
  return takeValue(key, inline === undefined ? others : [inline, ...others]);
}

function takeValue(key: string, [value = '', ...others]: readonly string[]): LeadingOptions {
  return { [key]: value, ...takeOptions(others) };
}

/** Validates a subcommand of `npm run cluster` and its arguments. Returns the parsed command, or a usage error. */
function invocationOf(word: string, name: string, words: readonly string[]): Invocation {
  const plainCommand = noArgCommandNames.find((command) => command === word);
  const wordyCommand = argCommandNames.find((command) => command === word);
  if (plainCommand !== undefined) {
    if (words.length === 0) return { kind: 'plain', command: plainCommand, name };
    return { kind: 'mistake', message: `${word} takes no further words: ${words.join(' ')}` };
  }
  if (wordyCommand !== undefined) {
    if (words.length > 0) return { kind: 'wordy', command: wordyCommand, name, args: words };
    return { kind: 'mistake', message: `${word} of what? See --help` };
  }
  const what = word === '' ? 'a command is missing' : `there is no command "${word}"`;
  return { kind: 'mistake', message: `${what}: use ${[...noArgCommandNames, ...argCommandNames].join(', ')}` };
}
