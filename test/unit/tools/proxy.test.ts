// Which proxy settings `npm run release` gives to Node. test/contract/packaging/release-command.test.ts uses a real
// proxy.
import { expect, test } from '@jest/globals';
import { proxyEnvironment } from '../../../tools/preflight/proxy.mjs';

const proxy = 'http://proxy.example.com:3128';

test.each([
  ['without a proxy', { HTTPS_PROXY: '' }],
  ['if the user has decided', { HTTPS_PROXY: proxy, NODE_USE_ENV_PROXY: '0' }],
])('nothing is set %s', (_, env) => {
  expect(proxyEnvironment(env)).toEqual({});
});

test.each([
  [{}, 'localhost,127.0.0.1'],
  [{ NO_PROXY: '.example.com' }, '.example.com,localhost,127.0.0.1'],
  [{ no_proxy: '*' }, '*'],
])('with the exceptions %j, these hosts get no proxy: %s', (env, hosts) => {
  const expected = { https_proxy: proxy, NODE_USE_ENV_PROXY: '1', no_proxy: hosts, NO_PROXY: hosts };
  expect(proxyEnvironment({ https_proxy: proxy, ...env })).toEqual(expected);
});

test('a proxy without a scheme gets http', () => {
  expect(proxyEnvironment({ HTTPS_PROXY: 'proxy.example.com:3128' })).toMatchObject({ HTTPS_PROXY: proxy });
});

test('a value that is no URL is refused by its name, without its password', () => {
  expect(() => proxyEnvironment({ HTTP_PROXY: 'me:secret@a b' })).toThrow(/^HTTP_PROXY is not a URL(?!.*secret)/);
});
