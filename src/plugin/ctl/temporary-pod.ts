// Runs a command in a Pod that exists only for that command.
// Danger avoided: after Ctrl-C, a Pod with the credentials of root keeps running.
import { once } from 'node:events';
import { constants } from 'node:os';
import { setTimeout as delay } from 'node:timers/promises';
import { agentStateOf } from '../../controllers/agent-pod/state.ts';
import type { Pod } from '../../kube/objects.ts';
import { podStartTimeoutMs } from '../../values/platform-times.ts';
import { printableLines } from '../../values/printable.ts';
import type { Invocation } from '../command.ts';
import { CliError } from '../kubectl.ts';
import { createObject, type Manifest } from '../output.ts';
import { clientContainer } from './client-pod.ts';

const endingSignals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** People press Ctrl-C more than once, and each ends the kubectl that deletes the Pod. */
const deletionAttempts = 3;

/** Only Events say that a Secret is missing, or that an image is being pulled. */
const slowStartMs = 15_000;

/** Creates the Pod, calls `use` when it runs, and deletes it, also after a signal. Resolves to the exit code. */
export async function withTemporaryPod(call: Invocation, pod: Manifest, use: () => Promise<number>): Promise<number> {
  const { namespace, name = '' } = pod.metadata;
  const place = [`--namespace=${namespace}`, `pod/${name}`];
  const interruption = new AbortController();
  const { signal } = interruption;
  const interrupted = once(signal, 'abort').then(() => Number(signal.reason));
  const interrupt = (received: NodeJS.Signals): void => interruption.abort(128 + constants.signals[received]);
  for (const each of endingSignals) process.on(each, interrupt);
  try {
    await createObject(call, pod);
    await waitUntilRunning(call, place, signal);
    return await (signal.aborted ? interrupted : Promise.race([interrupted, use()]));
  } catch (error) {
    // Ctrl-C also reaches the kubectl that runs, which then fails.
    if (signal.aborted) return await interrupted;
    throw error;
  } finally {
    if (!(await tryDeletePod(call, place)))
      call.warn(`The Pod ${name} possibly still exists. To delete it: kubectl delete ${place.join(' ')}\n`);
    for (const each of endingSignals) process.off(each, interrupt);
  }
}

/** Resolves to whether the deletion was accepted. It also ends a command that still runs in the Pod. */
async function tryDeletePod({ kubectl }: Invocation, place: readonly string[]): Promise<boolean> {
  for (let attempt = 0; attempt < deletionAttempts; attempt++)
    if ((await kubectl.tryRead(['delete', ...place, '--ignore-not-found', '--wait=false'])) !== undefined) return true;
  return false;
}

/**
 * Says why the Pod waits, if Kubernetes does. Throws a CliError if it ends, or does not start in time. It polls, because
 * `kubectl get NAME --watch` drops a change between its first read and its watch.
 */
async function waitUntilRunning(
  { kubectl, warn }: Invocation,
  place: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const startedAt = performance.now();
  for (let said = ''; !signal.aborted; await delay(said === '' ? 200 : 1_000)) {
    const seen = agentStateOf(await kubectl.json<Pod>(['get', ...place]), [clientContainer]);
    if (seen.state === 'running') return;
    if (seen.state !== 'waiting') throw new CliError(`The Pod for etcdctl has ended: ${seen.exit}.`);
    const waitedMs = performance.now() - startedAt;
    const problem =
      seen.wait.words || (waitedMs > slowStartMs ? `see why with: kubectl describe ${place.join(' ')}` : '');
    if (waitedMs > podStartTimeoutMs) throw new CliError('The Pod for etcdctl does not start.');
    if (problem !== '' && problem !== said) warn(printableLines([`The Pod for etcdctl waits: ${problem}`]));
    said = problem;
  }
}
