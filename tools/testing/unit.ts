// Splits the tests that need no programs into the steps `unit` and `controllers`, and into two levels.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkout } from '../build/catalog.mjs';

export interface UnitTest {
  /** Below the checkout. */
  readonly file: string;
  /** The tests of `controllers` need most of the CPU time. They can wait for it: they have neither sockets nor timers. */
  readonly step: 'unit' | 'controllers';
  /** A slow file says `// @level extended`, and then `npm run check` and a plain `npm test` leave it out. */
  readonly isExtended: boolean;
}

/** A running controller has the clock of the machine. Other tests call a reconcile, and give it the time. */
const startsController = /\bstart(Loop|\w+Controller)\(/;

export const unitTests = (): readonly UnitTest[] =>
  globSync('test/{unit,simulation}/**/*.test.ts', { cwd: checkout }).map((file) => {
    const source = readFileSync(join(checkout, file), 'utf8');
    const isOfControllers = file.startsWith('test/unit/controllers/') && !startsController.test(source);
    const step = isOfControllers || file.startsWith('test/simulation/') ? 'controllers' : 'unit';
    return { file, step, isExtended: /^\/\/ @level extended$/m.test(source) };
  });
