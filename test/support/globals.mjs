// For tests that Jest does not load itself: they can import `@jest/globals`, a test that hangs ends, and each file is
// timed.
import { appendFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { performance } from 'node:perf_hooks';

const names = 'afterAll, afterEach, beforeAll, beforeEach, describe, expect, jest, test';
const url = `data:text/javascript,export const { ${names} } = globalThis;`;

registerHooks({
  resolve(specifier, context, next) {
    if (/\.test\.ts\?\d+$/.test(specifier)) timeFile();
    return specifier === '@jest/globals' ? { url, shortCircuit: true } : next(specifier, context);
  },
});

let hasTimedFile = false;

/**
 * Appends the seconds of the file that is being loaded to the file TEST_TIMES. Jest's own figure leaves out the loading,
 * and grows with the load of the machine.
 */
function timeFile() {
  const output = process.env['TEST_TIMES'];
  if (output === undefined) return;
  const { testPath } = globalThis.expect.getState();
  let since = now();
  // The first file also loads the modules that the others share.
  if (!hasTimedFile) globalThis.beforeAll(() => void (since = now()));
  hasTimedFile = true;
  globalThis.afterAll(() => appendFileSync(output, `${JSON.stringify([testPath, (now() - since) / 1000])}\n`));
}

/** No time fails a test. Nothing takes so long, also on a slow machine. */
const hangingMs = 600_000;
/** The time that this process has worked or been idle. It stands still while others keep it from the CPU. */
function now() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000 + performance.nodeTiming.idleTime;
}
let running = { name: '', since: now() };

setInterval(() => {
  const { currentTestName: name = '', testPath } = globalThis.expect.getState();
  if (name !== running.name) running = { name, since: now() };
  if (now() - running.since < hangingMs) return;
  process.stderr.write(`${testPath}: this test hangs: ${name}\n`);
  process.exit(1);
}, 5_000).unref();
