// Lints status messages, however they are worded. CONTRIBUTING.md has the conventions that a program cannot check.

/** The status cuts texts off at this length. */
const maxMessageLength = 200;

/**
 * Matches developer terms from docs/architecture.md that status messages must not use. After a hyphen, such a word is
 * part of an object's name.
 */
const internalTerms = /(?<!-)\b(claims?|successors?|newcomers?|tickets?|voided|latch(es|ed)?)\b/i;

/**
 * Checks a status text for length and internal terms, and returns a line for each fault. A command counts as one word:
 * the field `action` has more room.
 */
export function lintText(text: string): readonly string[] {
  const prose = text.replaceAll(/`[^`]+`/g, 'COMMAND');
  const [word] = internalTerms.exec(prose) ?? [];
  return [
    ...(prose.length > maxMessageLength ? [`more than ${maxMessageLength} characters: ${text}`] : []),
    ...(word === undefined ? [] : [`users do not know the word "${word}": ${text}`]),
  ];
}

/** The texts for users in a verdict, a plan or a status: `message`, `next` and `action`. */
interface Messages {
  readonly message?: string | undefined;
  readonly next?: string | undefined;
  readonly action?: string | undefined;
}

/** Lints the `message`, `next` and `action` of a verdict, plan or status. Only `action` has room for a long command. */
export const lintMessages = ({ message = '', next = '', action = '' }: Messages = {}): readonly string[] =>
  [message.replaceAll('`', '"'), next.replaceAll('`', '"'), action].flatMap(lintText);

/** Joins the `message`, `next` and `action` of a verdict, plan or status, one on each line. */
export const textOf = ({ message, next, action }: Messages = {}): string =>
  [message, next, action].filter((text) => text !== undefined).join('\n');

/** Matches a backquoted shell command in a status message. */
const commandPattern = /`((?:kubectl|etcdctl|echo|helm) [^`]+)`/g;

/** The backquoted shell commands in the messages of a verdict, plan or status. */
export const commandsIn = (messages?: Messages): readonly string[] =>
  [...textOf(messages).matchAll(commandPattern)].map(([, text = '']) => text);

/** The member names that status messages mention outside of commands, sorted. */
export function membersIn(messages?: Messages): readonly string[] {
  const prose = textOf(messages).replaceAll(commandPattern, '');
  return [...new Set(prose.match(/\bshop-[a-z0-9]{5}\b(?!-)/g))].sort();
}
