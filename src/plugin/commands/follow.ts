// Creates an EtcdOperation, and prints its progress until it has ended.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdOperation, EtcdOperationStatus } from '../../crd/schema/etcdoperation.ts';
import { apiVersion, etcdOperations, group } from '../../crd/kinds.ts';
import { namespaceFlagOf, type Invocation } from '../command.ts';
import { stopAdvice, taskError, waitForTask } from '../wait.ts';
import type { OperationRequest } from './tasks.ts';

/** How `runOperation` names an EtcdOperation, and reads the result from its status. */
interface FollowOptions<T> {
  readonly generateName: string;
  /** For an operation that writes: what to call it in the warning that Ctrl-C does not stop it. */
  readonly workName?: string | undefined;
  readonly resultOf: (status: EtcdOperationStatus) => T | undefined;
}

/** The resource name of EtcdOperations for kubectl, with the group. */
const operationResource = `${etcdOperations.plural}.${group}`;

/** Creates an EtcdOperation, and waits for its result. Throws a CliError if it ends without one, or needs a person. */
export async function runOperation<T>(
  call: Invocation,
  cluster: EtcdCluster,
  task: OperationRequest,
  { generateName, workName, resultOf: answerIn }: FollowOptions<T>,
): Promise<NonNullable<T>> {
  const spec = { clusterName: cluster.metadata?.name, ...task };
  const input = JSON.stringify({ apiVersion, kind: etcdOperations.kind, metadata: { generateName }, spec });
  const created = await call.kubectl.json<EtcdOperation>(['create', namespaceFlagOf(cluster), '--filename=-'], {
    input,
  });
  if (workName !== undefined)
    call.say(`${workName} goes on also if you end this command. ${stopAdvice(operationResource, created)}\n`);
  const status = await waitForTask(call, operationResource, created);
  const answer = status && answerIn(status);
  if (answer !== undefined && answer !== null) return answer;
  throw taskError(operationResource, created, status);
}
