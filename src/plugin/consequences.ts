// Which EtcdOperations are destructive, and what the user must know before confirming one. Pure.
import type { EtcdOperationSpec } from '../crd/schema/etcdoperation.ts';
import { formatList } from '../values/sentence.ts';

/**
 * The confirmation warning that says what an EtcdOperation destroys in this cluster. Undefined: it needs no
 * confirmation.
 */
export function consequenceOf(
  { type, member, compact, givenUp }: Omit<EtcdOperationSpec, 'clusterName'>,
  cluster: string,
): string | undefined {
  switch (type) {
    case 'Defragment':
      return compact === true
        ? `This deletes the old values of all keys in ${cluster}. Clients that watch from an old revision must list again.`
        : undefined;
    case 'RecoverQuorum':
      return `${cluster} continues with the data of one member, and loses the writes that only others have.${givenUpWarning(givenUp)}`;
    case 'ReplaceMember':
      return `${member ?? ''} leaves ${cluster} for good, and a new member replaces it.`;
    case 'Restore':
      return `This replaces all data of ${cluster}. Clients have an outage, and lose the writes after the restored state.`;
    case 'RotateCertificates':
      return `${cluster} gets new CAs. Applications that do not reload ca.crt within ten minutes can lose access, unless you hold the rotation.`;
    case 'Switch':
      return `${cluster} takes over, and its source accepts no more writes.`;
    default:
      return undefined;
  }
}

/**
 * The sentence that tells the user to switch off the members that a quorum recovery gives up. Empty without such
 * members.
 */
const givenUpWarning = (members: readonly string[] | undefined): string =>
  members === undefined
    ? ''
    : ` First switch off the machines of ${formatList(members)}: later writes there are lost too.`;
