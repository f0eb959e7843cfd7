// Text that means something to a shell, YAML, kubectl or a terminal, and a shell that shows what a printed command
// does.
import { spawnSync } from 'node:child_process';
import * as fc from 'fast-check';

/** Test characters for escaping, most of them special to a shell, YAML or a terminal. */
const characters = Array.from(
  `a0 '"\`$(){}[]\\!#~=*?;&|<>-:,%@/.\n\r\t\u0001\u001B\u007F\u0085\u009B\u00A0\u200D\u202E\u2028\u2029\u2066\uFEFF\uFFFF\u{E0041}ä😀`,
);
/** Test strings of several characters that are special to a shell, YAML, kubectl or a terminal. */
const phrases = ['$(echo x)', '$$', '---', '...', ': ', ' #', '--all', '\u001B[31m', String.raw`\x27`, String.raw`\n`];

/**
 * A fast-check arbitrary for strings full of special characters. Without U+0000, which no argument of a program can
 * contain.
 */
const text = fc.oneof(
  { weight: 4, arbitrary: fc.string({ unit: fc.constantFrom(...characters, ...phrases) }) },
  { weight: 1, arbitrary: fc.string({ unit: 'binary' }).filter((each) => !each.includes('\0')) },
);

/**
 * Strings full of special characters, to test quoting. They are the same in each run, and one process of a shell or of
 * kubectl can read them all.
 */
export const untrustedTexts = async (count: number): Promise<readonly string[]> => [
  ...characters,
  ...phrases,
  ...(await fc.sample(text, { seed: 1, numRuns: count })),
];

/** Matches a character that a terminal interprets instead of printing, except line feeds and tabs. */
export const controlCharacter = /(?![\n\t])[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/u;

/** Extracts the commands between backticks from a message. */
export const commandsIn = (message: string): readonly string[] =>
  message.split('`').filter((_, index) => index % 2 === 1);

/**
 * The first line of a test script, which restricts bash: if the quoting is broken, random text then starts no program
 * and writes no file.
 */
export const restrictBash = 'PATH=/nonexistent; set -r';

/**
 * Runs the script in bash, where kubectl and etcdctl only print. Each call gives its arguments, and for `-f -` also its
 * input.
 */
export function recordShellCalls(script: string): readonly (readonly string[])[] {
  const print = String.raw`printf '%s\0' "$FUNCNAME" "$@"; if [[ "$*" == *'-f -' ]]; then printf '%s\0' "$(</dev/stdin)"; fi; printf 'END\0'`;
  const input = `${restrictBash}\nkubectl() { ${print}; }\netcdctl() { ${print}; }\n${script}\n`;
  const { stdout } = spawnSync('bash', ['-c', input], { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] });
  return stdout
    .split('END\0')
    .filter((call) => call !== '')
    .map((call) => call.replace(/\0$/, '').split('\0'));
}
