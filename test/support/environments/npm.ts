// Runs npm as a user does in a shell.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';

/**
 * Matches the environment variables that `npm test` sets about this checkout, to hide them from a nested npm. Others,
 * such as a mirror's address, stay.
 */
const npmRunVariables = /^npm_(package_|lifecycle_|command|config_(local_|global_)?prefix)/;

/** Runs npm in this folder as a user would in a shell, without the variables of the enclosing `npm test`. */
export async function npm(cwd: string, ...args: readonly string[]): Promise<void> {
  const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !npmRunVariables.test(name)));
  await promisify(execFile)('npm', [...args, '--prefer-offline', '--no-audit', '--loglevel=error'], { cwd, env });
}
