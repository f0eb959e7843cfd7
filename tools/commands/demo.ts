// The program behind `npm run demo`.
import { errorMessage } from '../../src/errors.ts';
import { runDemo, parseDemoOptions, type DemoOptions } from '../demo/demo.ts';
import { Screen } from '../demo/screen.ts';

const options = parseArgsOrExit(process.argv.slice(2));
// After Ctrl-C what was waited for in the background must not keep us.
process.exit(await runDemo(options, new Screen(process.stdout, options.verbose)));

/** Parses the arguments of `npm run demo`. Prints the error and exits with 2 if one is invalid. */
function parseArgsOrExit(args: readonly string[]): DemoOptions {
  try {
    return parseDemoOptions(args);
  } catch (error) {
    console.error(`${errorMessage(error)}\nSee npm run demo -- --help`);
    return process.exit(2);
  }
}
