// Creates an EtcdOperation, and prints its progress until it has ended.
import { setTimeout as delay } from 'node:timers/promises';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdOperation, EtcdOperationStatus } from '../../crd/schema/etcdoperation.ts';
import { apiVersion, etcdOperations, group } from '../../crd/kinds.ts';
import { printableLines } from '../../values/printable.ts';
import { inNamespaceOf, type Call } from '../command.ts';
import { Complaint } from '../kubectl.ts';
import type { Task } from './tasks.ts';

interface Following<T> {
  readonly generateName: string;
  /** For an operation that writes: the user must know that Ctrl-C does not stop this. */
  readonly goesOn?: string | undefined;
  readonly answerIn: (status: EtcdOperationStatus) => T | undefined;
}

const operations = `${etcdOperations.plural}.${group}`;

/** Creates an EtcdOperation, and waits for its result. Throws a CliError if it ends without one, or needs a person. */
export async function follow<T>(
  call: Call,
  cluster: EtcdCluster,
  task: Task,
  { generateName, goesOn, answerIn }: Following<T>,
): Promise<NonNullable<T>> {
  const spec = { clusterName: cluster.metadata?.name, ...task };
  const input = JSON.stringify({ apiVersion, kind: etcdOperations.kind, metadata: { generateName }, spec });
  const created = await call.kubectl.json<EtcdOperation>(['create', inNamespaceOf(cluster), '--filename=-'], { input });
  if (goesOn !== undefined) call.say(`${goesOn} goes on also if you end this command. ${howToStop(created)}\n`);
  const status = await endOf(call, cluster, created);
  const answer = answerIn(status);
  if (answer !== undefined && answer !== null) return answer;
  throw new Complaint([status.message, status.result === undefined ? howToStop(created) : ''].join(' ').trim());
}

const howToStop = ({ metadata: { namespace = '', name = '' } = {} }: EtcdOperation): string =>
  `To stop it: kubectl -n ${namespace} delete ${operations} ${name}`;

/** Polls the operation until it has ended or stalls, and prints its progress meanwhile. */
async function endOf({ kubectl, say }: Call, cluster: EtcdCluster, { metadata = {} }: EtcdOperation) {
  const get = ['get', inNamespaceOf(cluster), operations, metadata.name ?? ''];
  for (let [told, polls] = ['', 0]; ; polls += 1) {
    await delay(Math.min(100 * 2 ** polls, 1_000));
    const { status } = await kubectl.json<EtcdOperation>(get);
    if (status !== undefined && hasEnded(status)) return status;
    const message = status?.message ?? (polls < 10 ? '' : noOperator);
    if (message !== told) say(printableLines([message]));
    told = message;
  }
}

const noOperator = 'No operator has seen the EtcdOperation yet. To see why, run `kubectl etcdc status`.';

const hasEnded = ({ result, conditions = [] }: EtcdOperationStatus): boolean =>
  result !== undefined || conditions.some(({ type, status }) => type === 'Stalled' && status === 'True');
