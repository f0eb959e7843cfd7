// Creates an EtcdOperation, and prints its progress until it has ended.
import { isAboutKeys, namesSecretOf, resultKeyOf, type NamingField } from '../../crd/helpers/key-names.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdOperation, EtcdOperationStatus } from '../../crd/schema/etcdoperation.ts';
import { etcdOperations, group } from '../../crd/kinds.ts';
import type { Secret } from '../../kube/objects.ts';
import { printableLines } from '../../values/printable.ts';
import type { Invocation } from '../command.ts';
import { createObject } from '../output.ts';
import { stopAdvice, taskError, waitForTask } from '../wait.ts';
import { operationManifest, type OperationRequest } from './tasks.ts';

/** How `runOperation` names an EtcdOperation, and reads the result from its status. */
interface FollowOptions<T> {
  readonly generateName: string;
  /** For an operation that writes: what to call it in the warning that Ctrl-C does not stop it. */
  readonly workName?: string | undefined;
  readonly resultOf: (status: EtcdOperationStatus, operation: EtcdOperation) => T | undefined | Promise<T | undefined>;
}

const operationResource = `${etcdOperations.plural}.${group}`;

/** --output of a command that creates an operation for the sake of its result. */
export const resultOutputOption = {
  output: { type: 'string', short: 'o', does: 'json or yaml: print the result, or with --dry-run the manifest' },
} as const;

/**
 * Creates an EtcdOperation, and waits for its result. Throws a CliError if it ends without one, or needs a person.
 * It ignores --dry-run, because the preview of a restore of keys is an operation too.
 */
export async function runOperation<T>(
  call: Invocation,
  cluster: EtcdCluster,
  task: OperationRequest,
  { generateName, workName, resultOf: answerIn }: FollowOptions<T>,
): Promise<NonNullable<T>> {
  const created = await createObject<EtcdOperation>(call, operationManifest(cluster, generateName, task));
  if (workName !== undefined)
    call.say(`${workName} goes on also if you end this command. ${stopAdvice(operationResource, created)}\n`);
  const status = await waitForTask(call, operationResource, created);
  const answer = status && (await answerIn(status, created));
  if (answer !== undefined && answer !== null) return answer;
  throw taskError(operationResource, created, status);
}

/** This field of the status with its names of keys, from the operation's Secret. Warns if there are only figures. */
export async function resultWithNames<F extends NamingField>(
  { kubectl, warn }: Invocation,
  operation: EtcdOperation,
  status: EtcdOperationStatus,
  field: F,
): Promise<EtcdOperationStatus[F]> {
  if (!isAboutKeys(status, field)) return status[field];
  const name = namesSecretOf(operation);
  const found = await kubectl.tryRead([
    'get',
    `--namespace=${operation.metadata?.namespace ?? ''}`,
    'secret',
    name,
    '--output=json',
  ]);
  const { data: { [resultKeyOf(field)]: whole } = {} }: Secret = JSON.parse(found ?? '{}');
  if (whole !== undefined) return JSON.parse(Buffer.from(whole, 'base64').toString());
  warn(printableLines([status.message ?? '', `This result names no keys: you cannot read them in Secret ${name}.`]));
  return status[field];
}
