// Runs npm as a user does in a shell.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

/** What `npm test` says about this checkout. Other variables, such as the address of a mirror, stay. */
const npmRunVariables = /^npm_(package_|lifecycle_|command|config_(local_|global_)?prefix)/;

export async function npm(cwd: string, ...args: readonly string[]): Promise<void> {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !npmRunVariables.test(name)));
  await promisify(execFile)('npm', [...args, '--prefer-offline', '--no-audit', '--loglevel=error'], { cwd, env });
}
