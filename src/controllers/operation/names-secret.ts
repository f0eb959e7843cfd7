// The Secret of an AnalyzeUsage or a RestoreKeys: the key with which its agents encrypt their results, and then these
// results with the names of keys. If Kubernetes refuses the Secret, the operation works without names.
import {
  decryptResult,
  encryptionKeyName,
  namesFolder,
  newEncryptionKey,
} from '../../agent/protocol/encrypted-result.ts';
import { hasNames, isAboutKeys, namesSecretOf, namingFields, resultKeyOf } from '../../crd/helpers/key-names.ts';
import type { EtcdOperation, OperationType } from '../../crd/schema/etcdoperation.ts';
import { errorMessage, isKubeRejection } from '../../errors.ts';
import { orAbsent } from '../../kube/absent.ts';
import { secretKind, type Secret } from '../../kube/objects.ts';
import { withFullStop } from '../../values/sentence.ts';
import { secretMount, type VolumeWithMount } from '../agent-pod/container.ts';
import type { GuardedWriter } from '../runtime/status.ts';
import { ownedByOperation } from './agent.ts';
import type { OperationProgress } from './progress.ts';

const namingTypes: readonly OperationType[] = ['AnalyzeUsage', 'RestoreKeys'];

export const namesSecretMounts = (operation: EtcdOperation): readonly VolumeWithMount[] =>
  namingTypes.includes(operation.spec.type) ? secretMount('names', namesSecretOf(operation), namesFolder) : [];

const placeOf = (operation: EtcdOperation) => ({
  namespace: operation.metadata?.namespace ?? '',
  name: namesSecretOf(operation),
});

async function ensureSecret({ kube, mayWrite }: GuardedWriter, operation: EtcdOperation): Promise<Secret> {
  const at = placeOf(operation);
  const found = await orAbsent(kube.get(secretKind, at));
  if (found !== undefined) return found;
  mayWrite(at.namespace);
  return kube.create(secretKind, {
    metadata: ownedByOperation(operation, at.name, 'etcd-key-names'),
    data: { [encryptionKeyName]: newEncryptionKey().toString('base64') },
  });
}

/** A `catch` handler that returns Kubernetes' refusal, such as for a missing permission or a quota. */
function refusalOf(error: unknown): string {
  if (!isKubeRejection(error)) throw error;
  return errorMessage(error);
}

/** Creates the Secret before an agent starts. The final message tells of a refusal. */
export async function prepareNamesSecret(writer: GuardedWriter, operation: EtcdOperation): Promise<void> {
  if (namingTypes.includes(operation.spec.type)) await ensureSecret(writer, operation).catch(refusalOf);
}

type Results = Pick<OperationProgress, 'found' | 'encrypted'>;

/** Writes the whole results to the Secret. Resolves to why they are not there, if so. */
async function save(
  writer: GuardedWriter,
  operation: EtcdOperation,
  { found = {}, encrypted }: Results,
): Promise<string | undefined> {
  const { data: { [encryptionKeyName]: key = '' } = {} } = await ensureSecret(writer, operation);
  const decrypted = encrypted && decryptResult(encrypted, Buffer.from(key, 'base64'));
  const entries = namingFields.flatMap((field) => {
    const json = hasNames(found, field) ? JSON.stringify(found[field]) : found[field] && decrypted;
    return json ? [[resultKeyOf(field), Buffer.from(json).toString('base64')] as const] : [];
  });
  if (entries.length === 0) return 'the agent did not have the key in this Secret';
  const at = placeOf(operation);
  writer.mayWrite(at.namespace);
  await writer.kube.patch(secretKind, at, { metadata: {}, data: Object.fromEntries(entries) });
  return undefined;
}

/** Saves the names that an agent has found, and says in the final message where they are. */
export async function saveFoundNames(
  writer: GuardedWriter,
  operation: EtcdOperation,
  progress: OperationProgress,
): Promise<OperationProgress> {
  const { found = {}, kind, message } = progress;
  const field = namingFields.find((each) => isAboutKeys(found, each));
  if (field === undefined) return progress;
  const why = await save(writer, operation, progress).catch(refusalOf);
  const secret = namesSecretOf(operation);
  const where =
    why === undefined
      ? `Secret ${secret} has the names of keys, in ${resultKeyOf(field)}.`
      : withFullStop(
          `The names of keys are left out, because the operator could not put them into Secret ${secret}: ${why}`,
        );
  return kind === 'succeeded' ? { ...progress, message: `${message} ${where}` } : progress;
}

/** Saves the names in a status that 0.4.0 has written. The next status lacks them, also after a refusal. */
export async function saveStoredNames(writer: GuardedWriter, operation: EtcdOperation): Promise<void> {
  const { status } = operation;
  if (status !== undefined && namingFields.some((field) => hasNames(status, field)))
    await save(writer, operation, { found: status }).catch(refusalOf);
}
