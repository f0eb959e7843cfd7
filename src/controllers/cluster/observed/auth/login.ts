// The Secret with the password of the operator. The password never gets in here. Pure.
import { etcdClusters } from '../../../../crd/kinds.ts';
import { operatorPasswordKey } from '../../../../crd/tls-names.ts';
import type { Secret } from '../../../../kube/objects.ts';
import { passwordFlawsOf, passwordHintOf } from '../../../../values/password.ts';
import { passwordVersion, secretValue } from './auth.ts';

export interface OperatorSecretFacts {
  /** When the operator read the Secret; milliseconds since the epoch. */
  readonly at: number;
  readonly uid: string;
  /**
   * As in `AuthFacts.passwords`. Empty also for a password that is too long, or that another object hands to its
   * application.
   */
  readonly version: string;
  /** As in `AuthFacts.hints`. */
  readonly hint?: string;
  /** An EtcdCluster owns the Secret. */
  readonly isOurs: boolean;
}

export function operatorSecretFacts(secret: Secret, at: number): OperatorSecretFacts {
  const { uid = '', ownerReferences: owners = [] } = secret.metadata ?? {};
  const isOfOthers = owners.some(({ kind }) => kind !== etcdClusters.kind);
  const value = secretValue(secret, operatorPasswordKey) ?? '';
  const isUsable = !isOfOthers && !passwordFlawsOf(value).includes('TooLong');
  const hint = passwordHintOf(value, 'Its value');
  return {
    at,
    uid,
    version: isUsable ? passwordVersion(secret, operatorPasswordKey) : '',
    ...(hint !== undefined && { hint }),
    isOurs: owners.length > 0 && !isOfOthers,
  };
}
