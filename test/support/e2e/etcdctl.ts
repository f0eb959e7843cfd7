// etcdctl in the container of a member, as a person runs it.
import type { ScenarioRun } from './scenario.ts';

/** The dial timeout includes the login. On a busy machine, etcd needs more than the default of 2 s to hash a password. */
const command = ['etcdctl', '--dial-timeout=60s'];

/** `where`: a Pod, or `svc/NAME` for any member. Throws with the words of etcdctl if it fails. */
export const etcdctl = (run: ScenarioRun, where: string, ...args: readonly string[]): Promise<string> =>
  run.kubectl(['exec', '--namespace', run.namespace, where, '--', ...command, ...args]).then((output) => output.trim());
