// One observation of the certificates of a cluster: everything that a decision can use. Keys are not in it.
import type { NotedCertificate } from '../../crd/helpers/issued-certificates.ts';
import type { PeerTrust } from '../../crd/helpers/peer-trust.ts';
import type { RestartNeed } from '../../crd/helpers/restart-need.ts';
import type { RotationNotice } from '../../crd/helpers/rotation-notice.ts';
import type { TLSProbeResult } from '../../etcd/tls-probe.ts';
import type { CAState } from '../../pki/authority.ts';
import type { CertificateFacts } from '../../pki/certificate.ts';
import type { ClockReading } from '../../values/time.ts';
import type { LeafName, ServerNameInputs, TlsSide } from './wanted.ts';

export interface ObservedCertificates extends ServerNameInputs, ExternalCertificate, ClockReading {
  readonly authorities: Readonly<Record<TlsSide, ObservedAuthority>>;
  readonly leaves: Readonly<Partial<Record<LeafName, ObservedLeaf>>>;
  /** The names of certificates that were deleted, and that the operator still knows. */
  readonly lost: readonly string[];
  /** The peer certificate. The same fields on this object itself describe the server certificate. */
  readonly peer: ObservedPeers;
  /** More CAs whose clients are let in, as PEM. Absent while one is missing. */
  readonly trustedCAs?: string;
  /** What people must correct, as sentences. */
  readonly problems: readonly string[];
  /** At least one of `problems` does not end by itself. */
  readonly needsPerson: boolean;
  /** `reported` and `askedPerson` are the `problems` and `needsPerson` that the trust ConfigMap has now. */
  readonly reported: readonly string[];
  readonly askedPerson: boolean;
  /** The trust ConfigMap says that Kubernetes has refused an earlier reconcile. */
  readonly wasRefused?: true;
  /** The CAs and other facts in the trust ConfigMap. Absent until it has a CA. */
  readonly published?: PublishedTrust;
  /** The digests of the CAs that each member trusts, of members that use certificates. */
  readonly trusted: Readonly<Record<TlsSide, readonly (readonly string[])[]>>;
  /**
   * The names of the CAs whose certificates members show. Known only while a former CA can be forgotten, and where a
   * member answers.
   */
  readonly shown: Readonly<Record<TlsSide, readonly string[]>>;
  /** When a person last asked for other CAs; milliseconds since the epoch. */
  readonly rotationAskedAt?: number;
  /** The Secrets of the cluster's EtcdUsers. Known only while a change of the CAs waits for applications. */
  readonly users?: readonly UserSecretState[];
  /** Certificates that `auth.users` asks for, and that would log in as the user of an EtcdUser. */
  readonly withheld?: readonly LeafName[];
  readonly restartNeed?: RestartNeed;
  /** The EtcdCluster, and the PVCs of its members. */
  readonly owners: readonly OwnerIdentity[];
  /** Objects with our names that belong to others. `Kind/name`. */
  readonly taken: readonly string[];
}

/** What others provide for the server or the peer certificate, and its canary. */
export interface ExternalCertificate {
  /** The certificate of the members from another issuer than the operator. Absent until there is a usable one. */
  readonly issued?: ObservedLeaf & {
    /**
     * Clients need no time to load this certificate's CA: those that accept the members' current certificate accept it
     * too, or none accepts the current one.
     */
    readonly locksNobodyOut: boolean;
  };
  /** Certificates that are to be refused, as base64. Absent while there is no list. */
  readonly revocationList?: string;
  /** The Certificate for cert-manager is as it should be, or not needed. */
  readonly isRequested: boolean;
  /** Absent while no member tries a certificate. */
  readonly canary?: CertificateCanary;
  readonly failedCanary?: FailedCertificateCanary;
  /** What a new connection gets at each member. Empty unless something is about to change. */
  readonly members: readonly MemberTlsProbe[];
}

export interface ObservedPeers extends ExternalCertificate {
  /** The CAs of an external issuer that are published for the members now, as PEM. */
  readonly issuerCAs: string;
  /**
   * For each Pod with peer TLS: whether it trusts the CA of an external issuer, and so demands the cluster's exclusive
   * name from its peers.
   */
  readonly demandsName: readonly boolean[];
  /** The serial numbers of the members' certificate and of its chain. */
  readonly serialNumbers: readonly string[];
}

/** The CAs and the issuer in the Secret of one EtcdUser, by its status. */
export interface UserSecretState {
  /** `namespace/name` of the EtcdUser. */
  readonly key: string;
  /** A hash of the CAs in the Secret. */
  readonly authorities: string;
  /** Undefined without a certificate. */
  readonly issuer: string | undefined;
  /** When `authorities` or `issuer` last changed; milliseconds since the epoch. */
  readonly changedAt: number;
}

/** A canary in progress: one member serves the next certificate before the others. */
export interface CertificateCanary {
  readonly member: string;
  /** The certificate under test. Its `writtenAt` is when the canary began. */
  readonly candidate: ObservedLeaf;
}

/** The record of a failed canary: a member tried the next server certificate, and new connections failed. */
export interface FailedCertificateCanary {
  /** A hash that stands for the certificate. */
  readonly of: string;
  /** Milliseconds since the epoch. */
  readonly at: number;
  readonly member: string;
  readonly why: string;
}

/** A member, with the result of a new TLS connection to it. */
export interface MemberTlsProbe {
  readonly name: string;
  /** The member's Pod mounts a canary Secret of its own. */
  readonly canTryAlone: boolean;
  /** When its Pod was created, or last got another certificate; milliseconds since the epoch. */
  readonly changedAt: number;
  /** The member's etcd has crashed, as it does with a certificate that it cannot read. */
  readonly hasCrashed: boolean;
  readonly connection: TLSProbeResult;
}

export interface OwnerIdentity {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
}

export interface ObservedAuthority extends CAState {
  /** Somebody has changed the Secret, and members do not trust its CA yet. */
  readonly isChanged?: true;
  /** All CAs that members are to trust, as PEM. */
  readonly bundle: string;
  /** The CAs above an intermediate CA, as PEM. Applications get them, and members do not. */
  readonly chains: string;
  /** Why the operator has replaced a CA that a person has supplied. */
  readonly refusal?: string;
  /** UIDs of the EtcdClusters and PVCs that own the Secret. */
  readonly owners: readonly string[];
  /** The annotations of the Secret. */
  readonly notes: Readonly<Record<string, string>>;
  /** The operator has created the client CA for an earlier cluster, and no member of this one has started with it. */
  readonly isLeftover?: true;
}

/** The Secret of a leaf certificate, without its key. */
export interface ObservedLeaf {
  /** Absent if the Secret has none, or another key. */
  readonly certificate?: CertificateFacts;
  /** A hash of `tls.crt` and `tls.key`, as they are written. */
  readonly files: string;
  /** The CAs beside it, as PEM. */
  readonly bundle: string;
  /** When the operator last changed the Secret; milliseconds since the epoch. */
  readonly writtenAt: number;
  /** The certificates that are to be refused, as base64. Absent while there is no list. */
  readonly revocationList?: string;
}

/**
 * What the trust ConfigMap says: the CA bundles that members are to trust, the first expiry, and the users with
 * certificates.
 */
export interface PublishedTrust {
  readonly bundles: Readonly<Record<TlsSide, string>>;
  /** The names in the server certificate, with commas. Absent while clients have only the addresses of the Services. */
  readonly serverNames?: string;
  readonly endsAt: string | undefined;
  /** The time from which a renewal is overdue. */
  readonly overdueAt?: string;
  /** When the oldest CA that members trust was created. */
  readonly trustingSince: string | undefined;
  /** Users of etcd that have a certificate, or are about to get one. Sorted. */
  readonly users: readonly string[];
  readonly notice: RotationNotice | undefined;
  /** Which supplied CA the operator has replaced, and why. */
  readonly refusedCA?: string;
  readonly peerTrust?: PeerTrust;
  /** Absent if there are none. */
  readonly clientCertificates?: readonly NotedCertificate[];
  readonly hasLeftoverCA?: true;
  readonly restartNeed?: RestartNeed;
  /** The number of entries in the members' revocation list for clients. Absent if there are none. */
  readonly revokedClients?: number;
}
