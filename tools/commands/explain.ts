// The program behind `npm run explain`: reads a dump and prints what would be done with that cluster, and why. Changes
// nothing.
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { errorMessage } from '../../src/errors.ts';
import { DumpError, readDump } from '../../src/explain/dump.ts';
import { explain } from '../../src/explain/explain.ts';

const [file, ...others] = process.argv.slice(2);
if (file === undefined || others.length > 0) exitWithUsage('explain takes one file, or - for standard input.');
/** The parsed dump of an etcd cluster that `npm run explain` was given. */
const dump = parseDumpOrExit(file, read(file));
process.stdout.write(explain(dump));

/** Parses the dump of an etcd cluster for `npm run explain`. Prints the error and exits with 2 if it is invalid. */
function parseDumpOrExit(file: string, text: string) {
  try {
    return readDump(text);
  } catch (error) {
    if (!(error instanceof DumpError)) throw error;
    return exitWithUsage(`${file} ${error.message}`);
  }
}

/**
 * Reads the file, or standard input for `-`. A relative path starts at the user's folder: npm itself starts commands in
 * the checkout.
 */
function read(file: string): string {
  const path = file === '-' ? 0 : resolve(process.env['INIT_CWD'] ?? '.', file);
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    return exitWithUsage(`${file} can not be read: ${errorMessage(error)}`);
  }
}

function exitWithUsage(why: string): never {
  console.error(`${why}\nSee npm run explain -- --help`);
  return process.exit(2);
}
