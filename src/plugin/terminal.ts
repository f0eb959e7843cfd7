// The only place where the plugin writes to standard output and standard error. It escapes all control characters
// except its own.
import { randomUUID } from 'node:crypto';
import { createInterface } from 'node:readline/promises';
import { styleText } from 'node:util';
import { printable, printableText } from '../values/printable.ts';
import type { Paint } from './paint.ts';

/** The ESC character, which begins a terminal escape sequence. */
const esc = '\u{1b}';

/**
 * Stands for ESC in the plugin's own escape sequences until they are written. It is random, so that no object can
 * contain it.
 */
const escPlaceholder = randomUUID();

/**
 * Makes a text safe to print: neutralizes its control characters, but keeps the plugin's own escape sequences, such as
 * colours.
 */
const escapeForTerminal = (text: string): string => printableText(text).replaceAll(escPlaceholder, esc);

/** Writes to standard output, with control characters escaped. */
export const writeOutput = (text: string): void => void process.stdout.write(escapeForTerminal(text));

/** Writes to standard error, with control characters escaped. */
export const writeError = (text: string): void => void process.stderr.write(escapeForTerminal(text));

/** Asks on the terminal, and resolves to true for yes. */
export async function askYesOrNo(question: string): Promise<boolean> {
  using terminal = createInterface({ input: process.stdin, output: process.stderr });
  // Ctrl+C and Ctrl+D reject.
  const answer = await terminal.question(`${printable(question)} [y/N] `).catch(() => '');
  return /^y(es)?$/i.test(answer.trim());
}

/** Colours a text. `styleText` gives no colours where the terminal has none, or where NO_COLOR is set. */
export const paint: Paint = (colour, text) =>
  styleText(colour, printableText(text), { stream: process.stdout }).replaceAll(esc, escPlaceholder);

/**
 * The escape sequence that clears a terminal, but not its scrollback. Only a line break if the output is no terminal.
 */
export const clearScreen = process.stdout.isTTY ? `${escPlaceholder}[H${escPlaceholder}[2J` : '\n';
