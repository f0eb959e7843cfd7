// Valid names of a local cluster, and the default name.

/** The name of the local cluster when `--name` is not given. */
export const defaultName = 'default';

/**
 * Why a name is invalid for a local cluster, which uses it for a folder, a cgroup and in other names. Undefined if it
 * is valid.
 */
export function validateName(name: string): string | undefined {
  if (/^[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?$/.test(name)) return undefined;
  return `"${name}" can't be a cluster's name: use up to 32 lower case letters, digits and dashes`;
}

/** Throws if a name is invalid for a local cluster. */
export function checkName(name: string): void {
  const mistake = validateName(name);
  if (mistake !== undefined) throw new Error(mistake);
}

/** The message that a local cluster is not running, with the command that starts it. */
export function notRunningMessage(name: string): string {
  const option = name === defaultName ? '' : ` --name ${name}`;
  return `the cluster ${name} isn't running: start it with npm run cluster -- up${option}`;
}
