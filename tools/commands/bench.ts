// The program behind `npm run bench`.
import { errorMessage } from '../../src/errors.ts';
import { runBenchmarks } from '../bench/bench.ts';
import { parseBenchArguments, type BenchOptions } from '../bench/options.ts';

const options = parseArgsOrExit(process.argv.slice(2));
try {
  await runBenchmarks(options, (line) => console.log(line));
} catch (error) {
  console.error(errorMessage(error));
  process.exitCode = 1;
}

function parseArgsOrExit(args: readonly string[]): BenchOptions {
  try {
    return parseBenchArguments(args);
  } catch (error) {
    console.error(`${errorMessage(error)}\nSee npm run bench -- --help`);
    return process.exit(2);
  }
}
