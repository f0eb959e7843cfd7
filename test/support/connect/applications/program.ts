// Runs the real program of a guide as its Pod would: with the Secret of its EtcdUser as files, and a folder that
// outlasts restarts.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { until } from '../../e2e/wait.ts';
import { etcdctl, mountFiles, type Application, type Files, type Site } from '../site.ts';

/** The name of the EtcdCluster that the application guides use. */
export const clusterName = 'control-plane';
/** The host and port of the etcd client Service that the application guides use. */
export const clientService = `${clusterName}-client:2379`;

/** A running etcd client application in a test, whose log output can be read. */
export interface LoggingApplication extends Application {
  log(): Promise<string>;
}

/** How to run a test application's process: its Secret, command, configuration files and environment. */
interface ProgramSpec {
  readonly secret: string;
  readonly command: readonly string[];
  /** Files in the working folder. In them and in `env`, the Service and /etc/etcd become those of the site. */
  readonly files: Files;
  /** The whole environment, so that no proxy or login of the machine applies. */
  readonly env: Files;
}

/**
 * Starts a real application as a local process, with its Secret mounted as files. Returns a handle to restart it, stop
 * it and read its log.
 */
export async function startProgram(site: Site, spec: ProgramSpec): Promise<Omit<LoggingApplication, 'use'>> {
  const address = await site.address(clientService);
  const mounted = await mountFiles(() => site.secret(spec.secret));
  const cwd = await mkdtemp(join(tmpdir(), 'application-'));
  const localize = (text: string) => text.replaceAll(clientService, address).replaceAll('/etc/etcd', mounted.folder);
  for (const [name, text] of Object.entries(spec.files)) await writeFile(join(cwd, name), localize(text));
  const env = { PATH: process.env['PATH'], HOME: cwd, ...JSON.parse(localize(JSON.stringify(spec.env))) };
  let log = '';
  const launch = () => {
    const child = spawn('setpriv', ['--pdeathsig', 'KILL', ...spec.command], { cwd, env });
    for (const output of [child.stdout, child.stderr])
      output.setEncoding('utf8').on('data', (text: string) => (log += text));
    const ended = once(child, 'close');
    return async () => {
      child.kill('SIGKILL');
      await ended;
    };
  };
  let kill = launch();
  return {
    refreshMounts: () => mounted.follow(),
    log: () => Promise.resolve(log),
    async restart() {
      await kill();
      kill = launch();
    },
    async [Symbol.asyncDispose]() {
      await kill();
      await mounted[Symbol.asyncDispose]();
      await rm(cwd, { recursive: true, maxRetries: 5 });
    },
  };
}

/** The timeout for an HTTP call to a test application, and for its watch to deliver a write. */
const probeSeconds = 15;

/** Calls the HTTP API of a program: GET, or PUT if there is a body. Throws unless the status is 2xx. */
export async function callAPI(url: string, body?: object, headers: Files = {}): Promise<string> {
  const put = body === undefined ? {} : { method: 'PUT', body: JSON.stringify(body) };
  const answer = await fetch(url, { ...put, headers, signal: AbortSignal.timeout(probeSeconds * 1000) });
  const text = await answer.text();
  if (!answer.ok) throw new Error(`${url}: ${answer.status} ${text}`);
  return text;
}

/** Polls an application's URL until the response has a value that it can only have from its etcd watch. */
export const untilShown = (url: string, value: string): Promise<unknown> =>
  until(
    'the watch to deliver a write',
    () => callAPI(url).then((seen) => (seen.includes(value) ? { is: true } : { seen })),
    probeSeconds,
  );

/** Writes a key with etcdctl and an application's credentials, bypassing the application itself. */
export async function putAs(site: Site, secret: string, key: string, value: string): Promise<void> {
  const files = await site.secret(secret);
  const { username, password } = files;
  const login = password === undefined ? [] : [`--user=${username}`, `--password=${password}`];
  await etcdctl(await site.address(clientService), files, ...login, '--dial-timeout=5s', 'put', key, value);
}
