// A company's HTTP proxy, and the admission that puts it into each Pod.
import { join } from 'node:path';
import { debianTree } from '../../../tools/build/debian.ts';
import { addressesIn } from '../../../tools/cluster/addresses.ts';
import { testPodLabel } from '../../../tools/cluster/cloud/slow-starts.ts';
import { runFolder } from '../../../tools/cluster/layout.ts';
import { assertInvariant } from './failures.ts';
import { applyPolicy, mutatingPolicyKinds } from './policies.ts';
import { externalAddress } from './s3.ts';
import type { ScenarioRun } from './scenario.ts';
import { until } from './wait.ts';

export const unpackTinyproxy = (): Promise<string> => debianTree(['tinyproxy-bin']);

export interface CompanyProxy {
  readonly url: string;
  /** The request line of each request so far, passed on or not. */
  requests(): readonly string[];
}

/** Starts Debian's Tinyproxy outside of Kubernetes. It refuses every host but that of the external S3 server. */
export async function startProxy(run: ScenarioRun, port: number): Promise<CompanyProxy> {
  const { local, namespace } = run;
  assertInvariant(local !== undefined, 'the network is not ours');
  const { bridge } = addressesIn.IPv4;
  const files = `${runFolder}/${namespace}-proxy`;
  const settings = `Listen ${bridge}\nPort ${port}\nLogLevel Info\nFilter "${files}.hosts"\nFilterDefaultDeny Yes`;
  const script = `echo "$1" > ${files}.conf && echo '^${externalAddress}$' > ${files}.hosts && exec "$0" -d -c ${files}.conf`;
  const program = join(await unpackTinyproxy(), 'usr/bin/tinyproxy');
  const server = local.run(['sh', '-c', script, program, settings], { stdio: ['ignore', 'pipe', 'inherit'] });
  run.atEnd(async () => {
    server.kill('SIGKILL');
    await server.exited;
  });
  let log = '';
  server.child.stdout?.on('data', (chunk) => (log += String(chunk)));
  const isListening = () => Promise.resolve(log.includes('Accepting connections') ? { is: true } : { seen: log });
  await until('the proxy to listen', isListening, 60);
  return {
    url: `http://${bridge}:${port}`,
    requests: () => log.match(/(?<=Request \(file descriptor \d+\): ).*/g) ?? [],
  };
}

/** The variables in both spellings, with a list that lacks the names of peers. Node obeys them only with the last one. */
export const proxyVariables = ({ url }: CompanyProxy): readonly { name: string; value: string }[] => [
  ...['HTTP_PROXY', 'HTTPS_PROXY', 'http_proxy', 'https_proxy'].map((name) => ({ name, value: url })),
  ...['NO_PROXY', 'no_proxy'].map((name) => ({ name, value: 'localhost,127.0.0.1' })),
  { name: 'NODE_USE_ENV_PROXY', value: '1' },
];

/**
 * Adds the variables to each container in the namespace that lacks them, except in the Pods of the test itself. The Pod
 * label `proxy` changes that: `none` gets no variables, and `overwrite` loses its own.
 */
export async function injectProxy(run: ScenarioRun, proxy: CompanyProxy): Promise<void> {
  const label = (name: string) => `object.metadata.?labels[?'${name}'].orValue('')`;
  const variables = proxyVariables(proxy).map(({ name, value }) => `['${name}', '${value}']`);
  const isAdded = `${label('proxy')} == 'overwrite' || !c.?env.orValue([]).exists(own, own.name == v[0])`;
  const withVariables = (list: string) => {
    const env = `[${variables.join()}].filter(v, ${isAdded}).map(v, Object.spec.${list}.env{name: v[0], value: v[1]})`;
    return `${list}: object.spec.?${list}.orValue([]).map(c, Object.spec.${list}{name: c.name, env: ${env}})`;
  };
  const expression = `Object{spec: Object.spec{${withVariables('initContainers')}, ${withVariables('containers')}}}`;
  const policy = {
    matchConditions: [{ name: 'wanted', expression: `${label(testPodLabel)} == '' && ${label('proxy')} != 'none'` }],
    mutations: [{ patchType: 'ApplyConfiguration', applyConfiguration: { expression } }],
    reinvocationPolicy: 'Never',
  };
  await applyPolicy(run, { kinds: await mutatingPolicyKinds(run), policy, binding: {}, shows: proxy.url });
}
