// Splits the tests that need no programs into the steps `unit` and `controllers`.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkout } from '../build/catalog.mjs';

const controllersFolder = 'test/unit/controllers/';

/** A running controller has the clock of the machine. Other tests call a reconcile, and give it the time. */
const startsController = /\bstart(Loop|\w+Controller)\(/;

/**
 * The patterns for Jest of each step. The tests of `controllers` need most of the CPU time. They can wait for it,
 * because they have neither sockets nor timers.
 */
export function unitTestPatterns(): Readonly<Record<'unit' | 'controllers', readonly string[]>> {
  const withTimers = globSync(`${controllersFolder}**/*.test.ts`, { cwd: checkout }).filter((file) =>
    startsController.test(readFileSync(join(checkout, file), 'utf8')),
  );
  const names = withTimers.map((file) => file.slice(controllersFolder.length)).join('|');
  return {
    unit: ['test/unit/(?!controllers/)', `${controllersFolder}(${names})`],
    controllers: ['test/simulation/', `${controllersFolder}(?!${names})`],
  };
}
