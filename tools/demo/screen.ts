// The demo's terminal output: chapters, lines with the seconds since their chapter began, and a status line at the
// bottom that updates in place. Colours, wrapping and the status line only on a TTY; in a file each line is whole.
import { styleText } from 'node:util';
import type { Reason } from '../../src/crd/reasons.ts';

/** A terminal colour or text format, as `styleText` of Node.js takes it. */
type Style = Parameters<typeof styleText>[0];

/** The terminal colours of the demo's status lines, for each kind of plan and for a leader change. */
const stylesByTone = {
  Act: 'cyan',
  Wait: 'yellow',
  Stalled: ['red', 'bold'],
  Settled: ['green', 'bold'],
  Leader: 'magenta',
} satisfies Readonly<Record<string, Style>>;

/** One line of the demo's output about a status change of the EtcdCluster: a new plan or a new leader. */
export interface StoryLine {
  readonly tone: keyof typeof stylesByTone;
  /** Healthy members of those wanted, such as 3/5. */
  readonly members: string;
  /** One word. */
  readonly subject: string;
  readonly text: string;
}

/** The terminal column where the subject of a demo status line begins: after the time and the member count. */
const subjectColumn = 18;
/**
 * The terminal column where the message of a demo status line begins: after the time, the member count and the subject.
 */
const messageColumn = 41;

/** The subject of a status line that a chapter shows even without `--verbose`. */
export type Highlight = Reason | 'NewLeader';

/** A terminal, or a stream to a file or pipe, which has no columns. */
type Output = NodeJS.WritableStream & { readonly columns?: number };

/** Writes the demo's terminal output: numbered chapters, timed lines, and a bottom line that updates in place. */
export class Screen {
  readonly #out: Output;
  readonly #verbose: boolean;
  #highlights: readonly string[] = [];
  /** The messages that this chapter has printed. */
  readonly #printed = new Set<string>();
  #chapter = 0;
  #startedAt = performance.now();
  #live = '';

  constructor(out: Output, verbose = false) {
    this.#out = out;
    this.#verbose = verbose;
    // The end of a reader such as head must not end what has to be cleaned up.
    out.on('error', () => undefined);
  }

  chapter(title: string, highlights: readonly Highlight[] = []): void {
    this.#highlights = highlights;
    this.#printed.clear();
    this.#chapter += 1;
    this.#startedAt = performance.now();
    this.#write(`\n${this.#style('bold', `${this.#chapter}  ${title}`)}`);
  }

  /** Seconds since the chapter began. */
  seconds(): number {
    return (performance.now() - this.#startedAt) / 1000;
  }

  /** A command, as the user could have typed it. */
  command(text: string): void {
    this.#write(`   ${this.#style('dim', `$ ${text}`)}`);
  }

  line(text: string): void {
    this.#write(this.#wrap(`   ${text}`, 3));
  }

  /** A text that only `--verbose` shows, once in a chapter. */
  detail(text: string): void {
    if (this.#verbose && !this.#printed.has(text)) for (const line of text.split('\n')) this.line(line);
    this.#printed.add(text);
  }

  /** A status change. Without `--verbose`, only stalls and the chapter's highlights are shown, each message once. */
  story({ tone, members, subject, text }: StoryLine): void {
    const isImportant = tone === 'Stalled' || this.#highlights.includes(subject);
    if (!this.#verbose && (!isImportant || this.#printed.has(text))) return;
    this.#printed.add(text);
    const start = `${this.seconds().toFixed(1).padStart(8)} s  ${members.padStart(4)}  `.padEnd(subjectColumn);
    const label = subject.padEnd(messageColumn - subjectColumn - 1);
    const wrapped = this.#wrap(`${start}${label} ${text}`, messageColumn);
    // Styled after wrapping, so that what colours add is not counted.
    const styled = wrapped.slice(start.length).replace(label, this.#style(stylesByTone[tone], label));
    this.#write(this.#style('dim', start) + styled);
  }

  done(text: string): void {
    this.#write(this.#wrap(`   ${this.#style(['green', 'bold'], '✓')} ${text}`, 5));
  }

  failed(text: string): void {
    this.#write(`\n${this.#wrap(`   ${this.#style(['red', 'bold'], '✗')} ${text}`, 5)}`);
  }

  plain(text: string): void {
    this.#write(text);
  }

  /** Replaces the status line at the bottom; an empty text removes it. */
  live(text: string): void {
    if (this.#out.columns === undefined) return;
    this.#live = text === '' ? '' : this.#style('dim', `   ${text}`.slice(0, this.#out.columns - 1));
    this.#out.write(`\r\u001B[2K${this.#live}`);
  }

  #write(text: string): void {
    const [clear, again] = this.#live === '' ? ['', ''] : ['\r\u001B[2K', this.#live];
    this.#out.write(`${clear}${text}\n${again}`);
  }

  #style(style: Style, text: string): string {
    return styleText(style, text, { stream: this.#out });
  }

  #wrap(text: string, indent: number): string {
    return this.#out.columns === undefined ? text : wrap(text, this.#out.columns, indent);
  }
}

/**
 * Word-wraps a text to the terminal's width, and indents further lines. Does not wrap if the indent leaves 20 columns
 * or fewer.
 */
export function wrap(text: string, columns: number, indent: number): string {
  const lines = [''];
  // The first word keeps the spaces before it.
  for (const word of text.match(/^\s*\S+|\s+\S+/g) ?? []) {
    const last = lines.length - 1;
    const line = lines[last] ?? '';
    if (line !== '' && line.length + word.length >= columns && indent + 20 < columns) {
      lines.push(' '.repeat(indent) + word.trimStart());
    } else {
      lines[last] = line + word;
    }
  }
  return lines.join('\n');
}
