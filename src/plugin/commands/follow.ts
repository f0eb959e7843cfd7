// Creates an EtcdOperation, and prints its progress until it has ended.
import { setTimeout as delay } from 'node:timers/promises';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdOperation, EtcdOperationStatus } from '../../crd/schema/etcdoperation.ts';
import { apiVersion, etcdOperations, group } from '../../crd/kinds.ts';
import { exponentialDelayMs } from '../../values/backoff.ts';
import { printableLines } from '../../values/printable.ts';
import { namespaceFlagOf, type Invocation } from '../command.ts';
import { CliError } from '../kubectl.ts';
import { formatProgressBar } from '../progress-bar.ts';
import type { OperationRequest } from './tasks.ts';

/** How `runOperation` names an EtcdOperation, and reads the result from its status. */
interface FollowOptions<T> {
  readonly generateName: string;
  /** For an operation that writes: the user must know that Ctrl-C does not stop this. */
  readonly goesOn?: string | undefined;
  readonly resultOf: (status: EtcdOperationStatus) => T | undefined;
}

/** The resource name of EtcdOperations for kubectl, with the group. */
const operationResource = `${etcdOperations.plural}.${group}`;

/** Creates an EtcdOperation, and waits for its result. Throws a CliError if it ends without one, or needs a person. */
export async function runOperation<T>(
  call: Invocation,
  cluster: EtcdCluster,
  task: OperationRequest,
  { generateName, goesOn, resultOf: answerIn }: FollowOptions<T>,
): Promise<NonNullable<T>> {
  const spec = { clusterName: cluster.metadata?.name, ...task };
  const input = JSON.stringify({ apiVersion, kind: etcdOperations.kind, metadata: { generateName }, spec });
  const created = await call.kubectl.json<EtcdOperation>(['create', namespaceFlagOf(cluster), '--filename=-'], {
    input,
  });
  if (goesOn !== undefined) call.say(`${goesOn} goes on also if you end this command. ${stopAdvice(created)}\n`);
  const status = await waitForEnd(call, cluster, created);
  const answer = answerIn(status);
  if (answer !== undefined && answer !== null) return answer;
  throw new CliError([status.message, status.result === undefined ? stopAdvice(created) : ''].join(' ').trim());
}

/** The sentence with the kubectl command that cancels an EtcdOperation. */
const stopAdvice = ({ metadata: { namespace = '', name = '' } = {} }: EtcdOperation): string =>
  `To stop it: kubectl -n ${namespace} delete ${operationResource} ${name}`;

/** Polls the operation until it has ended or stalls, and prints its progress meanwhile. */
async function waitForEnd({ kubectl, say }: Invocation, cluster: EtcdCluster, { metadata = {} }: EtcdOperation) {
  const get = ['get', namespaceFlagOf(cluster), operationResource, metadata.name ?? ''];
  let told: readonly string[] = [];
  for (let polls = 0; ; polls += 1) {
    await delay(exponentialDelayMs({ firstMs: 100, maxMs: 1_000 }, polls));
    const { status } = await kubectl.json<EtcdOperation>(get);
    if (status !== undefined && hasEnded(status)) return status;
    const lines = progressLines(status, polls);
    for (const line of lines) if (!told.includes(line)) say(printableLines([line]));
    told = lines;
  }
}

/** The message of an open operation, and its progress bar. */
function progressLines(status: EtcdOperationStatus | undefined, polls: number): readonly string[] {
  const { message, progress } = status ?? {};
  if (message === undefined) return polls < 10 ? [] : [noOperatorMessage];
  return progress === undefined ? [message] : [message, formatProgressBar(progress)];
}

const noOperatorMessage = 'No operator has seen the EtcdOperation yet. To see why, run `kubectl etcdc status`.';

/** Whether an EtcdOperation has a result, or is stalled. */
const hasEnded = ({ result, conditions = [] }: EtcdOperationStatus): boolean =>
  result !== undefined || conditions.some(({ type, status }) => type === 'Stalled' && status === 'True');
