// Which changes the user must confirm, what the user must know first, and which can discard data. Pure.
import type { EtcdOperationSpec } from '../crd/schema/etcdoperation.ts';
import type { EtcdUser } from '../crd/schema/etcduser.ts';
import { formatList } from '../values/sentence.ts';

export interface Consequence {
  readonly warning: string;
  /** Whether keys, their old values, or the copy of a member can be lost. Then a script needs --yes. */
  readonly discardsData: boolean;
}

const discarding = (warning: string): Consequence => ({ warning, discardsData: true });
const disrupting = (warning: string): Consequence => ({ warning, discardsData: false });

/** The consequence of an EtcdOperation for this cluster. Undefined: it needs no confirmation. */
export function consequenceOf(
  { type, member, compact, givenUp }: Omit<EtcdOperationSpec, 'clusterName'>,
  cluster: string,
): Consequence | undefined {
  switch (type) {
    case 'Defragment':
      return compact === true
        ? discarding(
            `This deletes the old values of all keys in ${cluster}. Clients that watch from an old revision must list again.`,
          )
        : undefined;
    case 'RecoverQuorum':
      return discarding(
        `${cluster} continues with the data of one member, and loses the writes that only others have.${givenUpWarning(givenUp)}`,
      );
    case 'ReplaceMember':
      return discarding(`${member ?? ''} leaves ${cluster} for good, and a new member replaces it.`);
    case 'Restore':
      return discarding(
        `This replaces all data of ${cluster}. Clients have an outage, and lose the writes after the restored state.`,
      );
    case 'RotateCertificates':
      return disrupting(
        `${cluster} gets new CAs. Applications that do not reload ca.crt within ten minutes can lose access, unless you hold the rotation.`,
      );
    case 'Switch':
      return disrupting(`${cluster} takes over, and its source accepts no more writes.`);
    default:
      return undefined;
  }
}

/** The consequence of a restore of keys. Its number of writes is only known after the preview. */
export const keyRestoreConsequence = (writes: number, cluster: string): Consequence =>
  discarding(`This writes ${String(writes)} ${writes === 1 ? 'key' : 'keys'} into ${cluster}.`);

/** Discards no data: the CRD refuses to hibernate a cluster whose data is in memory. */
export const hibernationConsequence = (cluster: string): Consequence =>
  disrupting(`Clients cannot use ${cluster} until you wake it.`);

export function newLoginConsequence({ metadata, spec, status }: EtcdUser): Consequence {
  const user = `EtcdUser ${metadata?.namespace ?? ''}/${metadata?.name ?? ''}`;
  const login = status?.login === 'Password' ? 'password' : 'certificate';
  const earlier =
    status?.formerLoginEndTime === undefined ? '' : ' The one before it, which still works, ends at once.';
  return disrupting(
    login === 'certificate' && spec.name !== undefined
      ? `${user} gets a new certificate. The old one works until it expires, because spec.name fixes its name. To end it, remove spec.name first.`
      : `${user} gets a new ${login}. The old one works for one more hour, so restart its applications before that.${earlier}`,
  );
}

/**
 * The sentence that tells the user to switch off the members that a quorum recovery gives up. Empty without such
 * members.
 */
const givenUpWarning = (members: readonly string[] | undefined): string =>
  members === undefined
    ? ''
    : ` First switch off the machines of ${formatList(members)}: later writes there are lost too.`;
