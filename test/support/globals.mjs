// For tests that Jest does not load itself: they can import `@jest/globals`, and a test that hangs ends.
import { registerHooks } from 'node:module';

const names = 'afterAll, afterEach, beforeAll, beforeEach, describe, expect, jest, test';
const url = `data:text/javascript,export const { ${names} } = globalThis;`;

registerHooks({
  resolve: (specifier, context, next) =>
    specifier === '@jest/globals' ? { url, shortCircuit: true } : next(specifier, context),
});

/** No time fails a test. Nothing takes so long, also on a slow machine. */
const hangingMs = 600_000;
/** Tests can set the other clocks. */
const now = () => process.uptime() * 1000;
let running = { name: '', since: now() };

setInterval(() => {
  const { currentTestName: name = '', testPath } = globalThis.expect.getState();
  if (name !== running.name) running = { name, since: now() };
  if (now() - running.since < hangingMs) return;
  process.stderr.write(`${testPath}: this test hangs: ${name}\n`);
  process.exit(1);
}, 5_000).unref();
