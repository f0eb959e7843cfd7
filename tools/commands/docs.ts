// The program behind `npm run docs`.
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { errorMessage } from '../../src/errors.ts';
import { buildSite } from '../site/site.ts';

/**
 * The output folder of the documentation site. A relative path starts at the user's folder: npm itself starts commands
 * in the checkout.
 */
const folder = resolve(process.env['INIT_CWD'] ?? '.', parseArgsOrExit(process.argv.slice(2)));
await buildSite(folder);
console.log(`${folder}/index.html`);

/** Parses the arguments of `npm run docs`, and returns `--out`. Prints the error and exits with 2 if one is invalid. */
function parseArgsOrExit(args: readonly string[]): string {
  try {
    return parseArgs({ args: [...args], options: { out: { type: 'string', default: 'dist/docs' } } }).values.out;
  } catch (error) {
    console.error(`${errorMessage(error)}\nSee npm run docs -- --help`);
    return process.exit(2);
  }
}
