// Real servers of stores on loopback, for contract tests. Each has a bucket `snapshots`, and ends with the test.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { Destination } from '../../../src/crd/schema/destination.ts';
import { openStore } from '../../../src/stores/open.ts';
import type { RetryPolicy } from '../../../src/stores/retry.ts';
import type { Store } from '../../../src/stores/store.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';

/** A backup store for contract tests: its destination, valid and invalid credentials, and how to stop its server. */
export interface StoreTestEnv {
  readonly destination: Destination;
  /** The same store, whose bucket does not exist. */
  readonly missing: Destination;
  /** The keys of the Secret with the credentials. */
  readonly credentials: Readonly<Record<string, string>>;
  /** Other credentials, which the store refuses. Absent: the store has none. */
  readonly wrong?: Readonly<Record<string, string>>;
  /** The folder of a volume. */
  readonly volume?: string;
  /** `clean` removes what interrupted writes have left. The other stores do so by themselves, after some days. */
  readonly cleans: boolean;
  /** Ends the server. Absent: the store has none. */
  readonly stop?: () => Promise<void>;
  close(): Promise<void>;
}

/** The name of the bucket in each test object store. */
export const bucket = 'snapshots';

/**
 * The store retry policy of tests. It gives up soon on an outage, but not on silence, because a busy machine makes real
 * servers slow.
 */
export const shortTimeouts: RetryPolicy = { outageMs: 1_000, silenceMs: 20_000, pauseMs: 50, stallMs: 60_000 };

/** The optional volume path, CA and retry policy with which a test opens a backup store. */
interface OpenOptions {
  readonly volume?: string | undefined;
  readonly ca?: string | Buffer;
  readonly patience?: RetryPolicy;
}

/** Opens a store as the agent does: with Secrets as files. */
export async function openStoreWith(
  destination: Destination,
  credentials: Readonly<Record<string, string>>,
  { volume = '', ca, patience = shortTimeouts }: OpenOptions = {},
): Promise<Store> {
  const folder = await mkdtemp(join(tmpdir(), 'store-secrets-'));
  try {
    const keys = { ...credentials, ...(ca === undefined ? {} : { 'ca.crt': ca }) };
    for (const [key, value] of Object.entries(keys))
      await writeFile(join(folder, key), typeof value === 'string' ? `${value}\n` : value);
    return await openStore(destination, { credentials: folder, ca: folder, volume }, patience);
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** A running server process of a test object store or registry, with its port and data folder. */
export interface StoreServer {
  readonly port: number;
  /** With a slash at the end. */
  readonly folder: string;
  readonly stop: () => Promise<void>;
  readonly close: () => Promise<void>;
}

/** Starts a program that keeps its data in a folder, and waits until it listens. */
export async function startServer(command: (port: number, folder: string) => readonly string[]): Promise<StoreServer> {
  const folder = await mkdtemp(join(tmpdir(), 'store-'));
  await mkdir(join(folder, bucket));
  const port = await freePort();
  // The server must not outlive the test, however that ends.
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', ...command(port, folder)], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => (output = (output + text).slice(-5000)));
  }
  const ended = once(child, 'close');
  const stop = async (): Promise<void> => {
    child.kill('SIGKILL');
    await ended;
  };
  while (!(await isListening(port))) {
    if (child.exitCode !== null) throw new Error(`the server of the store ended: ${output}`);
    await delay(50);
  }
  return {
    port,
    folder,
    stop,
    async close() {
      await stop();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** The path of the S3 or GCS test server's binary, which is built if it is missing. */
export async function storeProgram(name: 'versitygw' | 'fake-gcs-server'): Promise<string> {
  return (await ensureBinaries([name], (line) => process.stderr.write(`${line}\n`)))(name, name);
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  server.close();
  await once(server, 'close');
  if (address === null || typeof address === 'string') throw new Error('the server has no port');
  return address.port;
}

/** Whether this loopback port accepts TCP connections. */
async function isListening(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  try {
    await once(socket, 'connect');
    return true;
  } catch {
    return false;
  } finally {
    socket.destroy();
  }
}
