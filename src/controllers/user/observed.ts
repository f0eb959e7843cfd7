// One observation of an EtcdUser: everything that a decision can use. Keys and passwords are not in it.
import type { UserAccess } from '../../crd/helpers/access.ts';
import type { maxAccounts } from '../../crd/helpers/accounts.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import type { Grant } from '../../crd/helpers/grants.ts';
import type { ObjectMeta } from '../../kube/objects.ts';
import type { CertificateFacts } from '../../pki/certificate.ts';
import type { ClockReading } from '../../values/time.ts';

export interface ObservedUser extends ClockReading {
  readonly user: EtcdUser;
  readonly access: UserAccess;
  /** This operator does not work in the namespace of the cluster. */
  readonly isUnwatched?: true;
  /** The cluster is in another namespace, and does not read the EtcdUsers of this one: they take too many bytes. */
  readonly isOversized?: true;
  /** Why Kubernetes refuses a read. */
  readonly unreadable?: string;
  readonly isNamespaceEnding?: true;
  /** Absent for a user that is refused. So no decision can tell a stranger anything about the cluster. */
  readonly offer?: ClusterOffer;
  /** The Secret with the name that the spec asks for. */
  readonly secret?: ObservedUserSecret;
  /** Our Secret under an earlier `secretName`. */
  readonly formerSecret?: { readonly name: string; readonly uid: string };
}

/** What the cluster provides for this user: its grant, the CAs and the password seed. */
export interface ClusterOffer {
  /** With all defaults. */
  readonly cluster: EtcdCluster;
  /**
   * The cluster's record of this user's account. Only if it is about the etcd cluster that runs now, and about the name
   * and login that the user has now.
   */
  readonly grant?: Grant;
  /** The grants for EtcdUsers with this name, while the grants ConfigMap is as a backup tool has restored it. */
  readonly restored?: readonly Grant[];
  /** The limit of accounts that leaves no room for this EtcdUser. */
  readonly limit?: keyof typeof maxAccounts;
  /** The CAs with which clients check the members, as PEM. Empty until the cluster has certificates. */
  readonly authorities: string;
  /** The subjects of these CAs. A former CA stays among them for as long as members trust it. */
  readonly trustedIssuers: readonly string[];
  /** The CA that issues certificates. Absent while members possibly do not trust it, or its key is lost. */
  readonly issuer?: CertificateFacts;
  /** The UID of the Secret with the seed of the passwords. */
  readonly seed?: string;
}

/** The Secret of an EtcdUser, without its key and password. */
export interface ObservedUserSecret {
  readonly uid: string;
  readonly resourceVersion: string;
  /** `Nobody`: the operator has written it for an EtcdUser with this name and cluster, and it has no owner. */
  readonly belongsTo: 'ThisUser' | 'Nobody' | 'EarlierUser' | 'Others';
  /** The labels and the owner are as the operator wrote them, and the `secretTemplate` is the current one. */
  readonly isMarked: boolean;
  /** The annotation that says which `secretTemplate` was last applied. */
  readonly lastTemplate?: string;
  readonly owners: NonNullable<ObjectMeta['ownerReferences']>;
  /** The values that are no secret. */
  readonly values: Readonly<Record<string, string>>;
  /** The names of all values. */
  readonly keys: readonly string[];
  /** The Secret has the password that etcd has for the current rotation. */
  readonly hasPassword: boolean;
  /** Absent unless a CA of the cluster has issued it for this user, and its key is there. */
  readonly certificate?: CertificateFacts;
  /** `status.replacements`, when the credentials were written. */
  readonly replacements: number;
}
