// The program behind `npm run plugin`.
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { errorMessage } from '../../src/errors.ts';
import { isPlatform, platforms, releasePlugin } from '../build/plugin.ts';

const { out, only } = parseArgsOrExit(process.argv.slice(2));
/**
 * The output folder of the plugin's archives. A relative path starts at the user's folder: npm itself starts commands
 * in the checkout.
 */
const folder = resolve(process.env['INIT_CWD'] ?? '.', out);
for (const file of await releasePlugin(folder, console.error, only)) console.log(`${folder}/${file}`);

/** Parses `--out` and `--only` of `npm run plugin`. Prints the error and exits with 2 if an argument is invalid. */
function parseArgsOrExit(args: readonly string[]) {
  try {
    const options = { out: { type: 'string', default: 'dist' }, only: { type: 'string', default: '' } } as const;
    const { values } = parseArgs({ args: [...args], options });
    const names = values.only.split(',').filter((name) => name !== '');
    const unknown = names.find((name) => !isPlatform(name));
    if (unknown !== undefined) throw new Error(`${unknown} is none of ${Object.keys(platforms).join(', ')}`);
    return { out: values.out, only: names.length === 0 ? undefined : names.filter(isPlatform) };
  } catch (error) {
    console.error(`${errorMessage(error)}\nSee npm run plugin -- --help`);
    return process.exit(2);
  }
}
