// The Secret of an AnalyzeUsage or a RestoreKeys: the key with which its agents encrypt their results, and then these
// results with the names of keys. If Kubernetes refuses the Secret, the operation works without names.
import {
  decryptResult,
  encryptionKeyName,
  namesFolder,
  newEncryptionKey,
} from '../../agent/protocol/encrypted-result.ts';
import {
  isAboutKeys,
  namesSecretOf,
  namingFields,
  resultKeyOf,
  type NamingField,
} from '../../crd/helpers/key-names.ts';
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

/** Writes the agent's whole result to the Secret. Resolves to why it is not there, if so. */
async function save(
  writer: GuardedWriter,
  operation: EtcdOperation,
  field: NamingField,
  encrypted: string | undefined,
): Promise<string | undefined> {
  const { data: { [encryptionKeyName]: key = '' } = {} } = await ensureSecret(writer, operation);
  const json = encrypted && decryptResult(encrypted, Buffer.from(key, 'base64'));
  if (!json) return 'the agent did not have the key in this Secret';
  const at = placeOf(operation);
  const data = { [resultKeyOf(field)]: Buffer.from(json).toString('base64') };
  writer.mayWrite(at.namespace);
  await writer.kube.patch(secretKind, at, { metadata: {}, data });
  return undefined;
}

/** Saves the names that an agent has found, and says in the final message where they are. */
export async function saveFoundNames(
  writer: GuardedWriter,
  operation: EtcdOperation,
  progress: OperationProgress,
): Promise<OperationProgress> {
  const { found = {}, encrypted, kind, message } = progress;
  const field = namingFields.find((each) => isAboutKeys(found, each));
  if (field === undefined) return progress;
  const why = await save(writer, operation, field, encrypted).catch(refusalOf);
  const secret = namesSecretOf(operation);
  const where =
    why === undefined
      ? `Secret ${secret} has the names of keys, in ${resultKeyOf(field)}.`
      : withFullStop(
          `The names of keys are left out, because the operator could not put them into Secret ${secret}: ${why}`,
        );
  return kind === 'succeeded' ? { ...progress, message: `${message} ${where}` } : progress;
}
