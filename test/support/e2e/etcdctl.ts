// etcdctl in the container of a member, as a person runs it.
import type { ScenarioRun } from './scenario.ts';

/** `where`: a Pod, or `svc/NAME` for any member. Throws with the words of etcdctl if it fails. */
export const etcdctl = (run: ScenarioRun, where: string, ...args: readonly string[]): Promise<string> =>
  run.kubectl(['exec', '--namespace', run.namespace, where, '--', 'etcdctl', ...args]).then((said) => said.trim());
