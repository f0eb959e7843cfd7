// The environment of an application from a guide (Secrets and Services), and what tests do with that application.
import { mkdtemp, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { exec } from '../../../tools/cluster/exec.ts';
import { until } from '../e2e/wait.ts';

/** File contents by file name, such as the keys of a mounted Secret. */
export type Files = Readonly<Record<string, string>>;

/** The environment of an application under test, which gives it its Secrets and the addresses of Services. */
export interface Site {
  /** Throws if there is no such Secret. */
  secret(name: string): Promise<Files>;
  /** Where a process of the test reaches this `HOST:PORT` of a Service. Throws if there is no such Service. */
  address(service: string): Promise<string>;
}

/** A running etcd client in a test, which can be exercised, restarted, and given updated Secret files. */
export interface Application extends AsyncDisposable {
  /** Updates the mounted files after Secrets have changed, as a kubelet does. */
  refreshMounts(): Promise<void>;
  restart(): Promise<void>;
  /** Writes, and sees the write. Throws if etcd does not serve the application. */
  use(): Promise<void>;
}

/** Waits until a test application can use etcd: a client needs a moment to reconnect to a restarted member. */
export const waitUntilWorking = (application: Application, when: string): Promise<void> =>
  until(`the application to work ${when}`, async () => ({ is: await application.use() }), 90);

/** A temporary folder that simulates a mounted Secret volume, and can be refreshed. */
export interface Mount extends AsyncDisposable {
  readonly folder: string;
  /** All files change at once, as a kubelet does it. */
  follow(): Promise<void>;
}

/** Writes files to a temporary folder that can be updated atomically, as a kubelet mounts a Secret. */
export async function mountFiles(read: () => Promise<Files>): Promise<Mount> {
  const files = await read();
  const folder = join(await mkdtemp(join(tmpdir(), 'mounted-')), 'files');
  const write = async (all: Files) => {
    const next = await mkdtemp(`${folder}-`);
    for (const [name, content] of Object.entries(all)) await writeFile(join(next, name), content);
    await symlink(next, `${next}-link`);
    await rename(`${next}-link`, folder);
  };
  await write(files);
  return {
    folder,
    follow: async () => write(await read()),
    [Symbol.asyncDispose]: () => rm(dirname(folder), { recursive: true }),
  };
}

/** The value of one key of a Secret. Throws if the key is missing. */
export function fileOf(files: Files, key: string): string {
  const found = files[key];
  if (found === undefined) throw new Error(`the Secret has no key ${key}, only ${Object.keys(files).join(', ')}`);
  return found;
}

/**
 * The content of the Secret's file at this path under /etc/etcd, where the guides without a Pod spec say to mount it.
 */
export const fileAt = (files: Files, path: string): string => fileOf(files, path.replace(/^\/etc\/etcd\//, ''));

/**
 * Runs etcdctl against an address with the ca.crt, tls.crt and tls.key in `files`, and returns its output. Throws with
 * etcdctl's error message.
 */
export async function etcdctl(address: string, files: Files, ...args: readonly string[]): Promise<string> {
  const program = (await ensureBinaries(['etcd-3.6'], () => undefined))('etcd-3.6', 'etcdctl');
  await using mounted = await mountFiles(() => Promise.resolve(files));
  const tls = ['--cacert=ca.crt', '--cert=tls.crt', '--key=tls.key'];
  return (await exec(program, [`--endpoints=https://${address}`, ...tls, ...args], { cwd: mounted.folder })).trim();
}
