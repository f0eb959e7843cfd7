// Runs the commands of a restore, as their containers do.
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';
import {
  forceNewClusterCommand,
  snapshotRestoreCommand,
  type RestoreCommand,
  type RestoredMember,
} from '../../../src/etcd/restore.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { pidOf } from './freeze.ts';

/** Runs etcd's `snapshot restore` command for a member, as the restore Pod does. */
export const runRestore = (minor: Minor, member: RestoredMember): Promise<void> =>
  runTool(minor, snapshotRestoreCommand(member));

/**
 * Runs one etcd command of a restore with the binaries of this minor version. `host` replaces the loopback address of
 * the Pod.
 */
export async function runTool(minor: Minor, command: RestoreCommand, host = '127.0.0.1'): Promise<void> {
  const { program, args, variables } = command;
  const build = `etcd-${minor}` as const;
  const path = (await ensureBinaries([build], () => undefined))(build, program);
  await promisify(execFile)(path, withHost(host, args), { env: { ...variables } });
}

/** Replaces 127.0.0.1 with this host in the addresses of command arguments. */
const withHost = (host: string, args: readonly string[]): readonly string[] =>
  args.map((arg) => arg.replaceAll('127.0.0.1:', `${host}:`));

/** Starts etcd with `--force-new-cluster` on a copy of a member's data. Disposing of the result kills it. */
export const startForceNewCluster = (
  minor: Minor,
  { host, ...where }: { readonly name: string; readonly copy: string; readonly host: string },
): Promise<AsyncDisposable> => startStandaloneEtcd(minor, forceNewClusterCommand(where), host);

/**
 * Starts the temporary etcd of a restore, on `host` instead of the Pod's loopback address. Disposing of the result
 * kills it.
 */
export async function startStandaloneEtcd(
  minor: Minor,
  { args, variables }: Omit<RestoreCommand, 'program'>,
  host: string,
): Promise<AsyncDisposable & { readonly pid: number }> {
  const build = `etcd-${minor}` as const;
  const path = (await ensureBinaries([build], () => undefined))(build, 'etcd');
  const command = ['--pdeathsig', 'KILL', path, ...withHost(host, args)];
  const child = spawn('setpriv', command, { stdio: 'ignore', env: { ...variables } });
  const ended = once(child, 'close');
  return {
    pid: pidOf(child),
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await ended;
    },
  };
}
