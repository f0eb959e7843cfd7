// etcdctl in the container of a member, as a person runs it.
import type { ScenarioRun } from './scenario.ts';

/**
 * The start of each etcdctl command line. The dial timeout is long: it includes the login, and a busy etcd needs over
 * 2 s to hash a password.
 */
const etcdctlBaseCommand = ['etcdctl', '--dial-timeout=60s'];

/**
 * Runs etcdctl in a Pod, or in any member for `svc/NAME`, and returns its output. Throws with etcdctl's message if it
 * fails.
 */
export const etcdctl = (run: ScenarioRun, where: string, ...args: readonly string[]): Promise<string> =>
  run
    .kubectl(['exec', '--namespace', run.namespace, where, '--', ...etcdctlBaseCommand, ...args])
    .then((output) => output.trim());
