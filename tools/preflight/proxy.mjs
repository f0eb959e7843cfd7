// @ts-check
// Makes Node use the proxy of the environment. Unlike npm, Go and Docker, Node ignores it unless a variable is set at
// its start.
import { Refusal } from './refusal.mjs';

const proxyVariables = ['http_proxy', 'HTTP_PROXY', 'https_proxy', 'HTTPS_PROXY'];

/**
 * The variables to add for a Node process. None without a proxy, or if the user has set NODE_USE_ENV_PROXY.
 * @param {NodeJS.ProcessEnv} env
 * @returns {Record<string, string>}
 */
export function proxyEnvironment(env) {
  const names = proxyVariables.filter((name) => env[name]);
  if (names.length === 0 || env['NODE_USE_ENV_PROXY'] !== undefined) return {};
  const noProxy = withLoopback(env['no_proxy'] || env['NO_PROXY'] || '');
  return {
    ...Object.fromEntries(names.map((name) => [name, proxyUrl(name, env[name] ?? '')])),
    NODE_USE_ENV_PROXY: '1',
    no_proxy: noProxy,
    NO_PROXY: noProxy,
  };
}

/**
 * Adds the loopback hosts to NO_PROXY: a proxy cannot reach a registry on this machine. Node understands `*` only as
 * the whole list.
 * @param {string} hosts
 */
function withLoopback(hosts) {
  return hosts === '*' ? hosts : [hosts, 'localhost', '127.0.0.1'].filter((host) => host !== '').join(',');
}

/**
 * Other tools accept host:port, but Node does not start with it. The error leaves out the value, which can have a
 * password.
 * @param {string} name
 * @param {string} value
 */
function proxyUrl(name, value) {
  const url = value.includes('://') ? value : `http://${value}`;
  if (!URL.canParse(url)) throw new Refusal(`${name} is not a URL such as http://proxy.example.com:3128`);
  return url;
}
