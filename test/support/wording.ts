// Lints status messages, however they are worded. CONTRIBUTING.md has the conventions that a program cannot check.

/** The status cuts texts off at this length. */
const maxMessageLength = 200;

/** Words for developers, from docs/architecture.md. After a hyphen, such a word is a part of the name of an object. */
const internalTerms = /(?<!-)\b(claims?|successors?|newcomers?|tickets?|voided|latch(es|ed)?)\b/i;

/** One line for each fault. A command counts as one word, because the field `action` has more room. */
export function lintText(text: string): readonly string[] {
  const prose = text.replaceAll(/`[^`]+`/g, 'COMMAND');
  const [word] = internalTerms.exec(prose) ?? [];
  return [
    ...(prose.length > maxMessageLength ? [`more than ${maxMessageLength} characters: ${text}`] : []),
    ...(word === undefined ? [] : [`users do not know the word "${word}": ${text}`]),
  ];
}

/** Of a verdict, a plan or a status. */
interface Messages {
  readonly message?: string | undefined;
  readonly next?: string | undefined;
  readonly action?: string | undefined;
}

/** Lints the three texts. Only `action` has room for a long command. */
export const lintMessages = ({ message = '', next = '', action = '' }: Messages = {}): readonly string[] =>
  [message.replaceAll('`', '"'), next.replaceAll('`', '"'), action].flatMap(lintText);

export const textOf = ({ message, next, action }: Messages = {}): string =>
  [message, next, action].filter((text) => text !== undefined).join('\n');

const command = /`((?:kubectl|etcdctl|echo|helm) [^`]+)`/g;

export const commandsIn = (messages?: Messages): readonly string[] =>
  [...textOf(messages).matchAll(command)].map(([, text = '']) => text);

/** The member names mentioned outside of commands, sorted. */
export function membersIn(messages?: Messages): readonly string[] {
  const prose = textOf(messages).replaceAll(command, '');
  return [...new Set(prose.match(/\bshop-[a-z0-9]{5}\b(?!-)/g))].sort();
}
