// What a start script runs, as far as its text tells. Nothing is executed, and each branch counts as taken. Pure.

export type Variables = ReadonlyMap<string, string>;

const substitution = String.raw`\$\((?:[^()]|\([^()]*\))*\)|\$\{[^}]*\}|\x60[^\x60]*\x60`;
const part = String.raw`'[^']*'|"(?:\\[^]|[^"\\])*"|\\[^\n]|${substitution}`;
const token = new RegExp(String.raw`\\\n|#.*|[\n;&|()]|(?:${part}|[^\s;&|()\\])+`, 'g');

/** The words of each command, with their quotes. */
export function commandsIn(script: string): readonly (readonly string[])[] {
  const commands: string[][] = [[]];
  for (const [word] of script.matchAll(token)) {
    if (/^[\n;&|()]$/.test(word)) commands.push([]);
    else if (!/^(#|\\\n)/.test(word)) commands.at(-1)?.push(word);
  }
  return commands.filter((words) => words.length > 0);
}

/** Removes quotes, and expands variables. What only the running shell knows keeps its $. */
export const valueOf = (word: string, variables: Variables): string =>
  word.replaceAll(new RegExp(String.raw`${part}|\$\w+`, 'g'), (text) => {
    if (text.startsWith("'")) return text.slice(1, -1);
    if (text.startsWith('\\')) return text.slice(1);
    return expanded(text.startsWith('"') ? text.slice(1, -1) : text, variables);
  });

const expanded = (text: string, variables: Variables): string =>
  text.replaceAll(
    /\\\n|\\([$"\\\x60])|\$(\w+)|\$\{(\w+)(?::?[-=]([^}]*))?\}/g,
    (whole, escaped?: string, bare?: string, braced?: string, fallback?: string) => {
      const name = bare ?? braced;
      return name === undefined ? (escaped ?? '') : (variables.get(name) ?? fallback ?? whole);
    },
  );

/** What stands before the name of a program. */
const prefixes = new Set([
  'exec',
  'env',
  'export',
  'then',
  'else',
  'do',
  '{',
  'nice',
  'nohup',
  'tini',
  'dumb-init',
  '--',
]);

export interface Script {
  /** The variables at the end of the script. */
  readonly variables: Variables;
  /** Each begins with the name of its program. */
  readonly commands: readonly (readonly string[])[];
}

export function readScript(script: string, environment: Variables): Script {
  const variables = new Map(environment);
  const commands = commandsIn(script).map((words) => {
    const program = words.findIndex((word) => !prefixes.has(word) && !/^\w+=/.test(word));
    for (const word of program < 0 ? words : words.slice(0, program)) {
      const [, name, value = ''] = /^(\w+)=([^]*)$/.exec(word) ?? [];
      if (name !== undefined) variables.set(name, valueOf(value, variables));
    }
    return program < 0 ? [] : words.slice(program).flatMap((word) => fieldsOf(word, variables));
  });
  return { variables, commands: commands.filter((words) => words.length > 0) };
}

/** Evaluates a word, with field splitting: `etcd $FLAGS` has as many words as the variable. */
function fieldsOf(word: string, variables: Variables): readonly string[] {
  const value = valueOf(word, variables);
  return /^\$\{?\w+\}?$/.test(word) ? (value.match(/\S+/g) ?? []) : [value];
}
