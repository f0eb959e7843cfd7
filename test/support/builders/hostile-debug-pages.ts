// The debug pages of an operator, with hostile text.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { afterAll, beforeAll } from '@jest/globals';
import { dumpOf } from '../../../src/explain/dump.ts';
import { explain, explanationOf } from '../../../src/explain/explain.ts';
import { hostileText } from './hostile-objects.ts';
import { observed } from './observed.ts';

/** Serves them on loopback during the tests of a file. The cluster `prod/redirect` sends the plugin to another path. */
export function serveHostileDebugPages() {
  const dump = dumpOf({
    ...observed(),
    // A dump can have any text as the reason.
    refusals: JSON.parse(JSON.stringify({ plan: { reason: hostileText, message: hostileText } })),
    taken: [{ object: hostileText, owner: hostileText }],
  });
  const requested: string[] = [];
  const server = createServer(({ url = '' }, answer) => {
    requested.push(url);
    if (url.endsWith('/redirect')) answer.writeHead(302, { location: '/elsewhere' }).end();
    else if (url.startsWith('/explain.json')) answer.end(JSON.stringify(explanationOf(dump, 'all')));
    else answer.end(url.startsWith('/explain') ? explain(dump) : JSON.stringify(dump));
  });
  beforeAll(() => once(server.listen(0, '127.0.0.1'), 'listening'));
  afterAll(() => void server.close());
  return { requested, port: (): number => Number(Object(server.address()).port) };
}
