// The kubectl plugin `kubectl etcdc`.
import { completions, run } from './run.ts';
import { Complaint, KubectlFailed } from './kubectl.ts';

const say = (text: string): void => void process.stdout.write(text);

// For example `head` reads only the first lines.
process.stdout.on('error', () => process.exit());

async function main(args: readonly string[]): Promise<number> {
  if (args[0] !== '__complete') return run(args, say);
  say((await completions(args.slice(1))).map((line) => `${line}\n`).join(''));
  return 0;
}

/** kubectl has already said why. */
function exitCodeOf(error: unknown): number {
  if (error instanceof KubectlFailed) return error.code;
  if (!(error instanceof Complaint)) throw error;
  process.stderr.write(`${error.message}\n`);
  return 2;
}

main(process.argv.slice(2)).then(
  (code) => (process.exitCode = code),
  (error: unknown) => (process.exitCode = exitCodeOf(error)),
);
