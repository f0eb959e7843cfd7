// All errors: of Kubernetes, of etcd, of stores, and our own. Each has a code, and the code decides what follows.
// Waiting, and "a person must act", are plans and no errors.

export type KubeCode =
  | 'Unavailable' // no connection, 5xx, a closed watch
  | 'Timeout' // our deadline passed: the write possibly happened
  | 'Conflict' // 409: the object has another resourceVersion or UID
  | 'AlreadyExists' // 409 on create
  | 'TooManyRequests' // 429
  | 'DisruptionBudget' // 429 of an eviction: a disruption budget allows none now
  | 'NotFound' // 404
  | 'Forbidden' // 401, 403
  | 'Invalid' // 400, 422: the server refuses the request
  | 'Undone' // the server accepted our write, but another client reverts it each time
  | 'TooLarge' // a list exceeds a limit of the operator
  | 'NotCached' // 504 of a list: the cache of the server does not have this resourceVersion yet
  | 'Expired'; // 410, or an ERROR event of a watch: the resourceVersion is too old

export type EtcdCode =
  | 'Unavailable' // no connection, server stopped
  | 'ConnectionRefused' // the host answers, but nothing listens: etcd starts, or has ended
  | 'ConnectionEnded' // the host accepted the connection, and then one side ended it: with TLS, mostly because of a certificate
  | 'DeadlineExceeded' // our deadline passed: the call possibly had an effect
  | 'NoLeader'
  | 'UnhealthyCluster' // strict reconfiguration check: a voter has been connected for less than 5 s
  | 'LearnerNotReady' // the learner has not caught up with the leader
  | 'TooManyLearners'
  | 'MemberNotFound'
  | 'PeerURLExists' // also "member ID already exist"
  | 'NotEnoughStarted'
  | 'NoCertificate' // the operator has no certificate for the cluster
  | 'WrongMember' // another cluster or member answers at this address
  | 'Compacted' // etcd has deleted this revision already
  | 'UserRequired' // authentication is on in etcd, and the operator has no user
  | 'AuthenticationOff' // a login, while authentication is off in etcd
  | 'Refused'; // any other answer of the server

export type StoreCode =
  | 'Unreachable' // no connection, no answer in time, 5xx
  | 'Refused' // wrong credentials, no bucket, no permission, no space
  | 'NotFound' // no object with this name
  | 'Exists'; // an object with this name exists: nothing is overwritten

export class KubeError extends Error {
  override readonly name = 'KubeError';
  readonly code: KubeCode;
  constructor(code: KubeCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** HTTP 429: the API server has too many requests, and says when to come back. */
export class ThrottledError extends KubeError {
  readonly retryAfterMs: number;
  constructor(message: string, retryAfterMs: number) {
    super('TooManyRequests', message);
    this.retryAfterMs = retryAfterMs;
  }
}

/** A CRD lacks a field of the status. Only an operator that is not allowed to read CRDs starts on such a one. */
export class OutdatedCRDError extends KubeError {
  constructor(message: string) {
    super('Invalid', message);
  }
}

/** Admission blocks the patch of a member's Pod: it refuses it for good, or would change an image. */
export class PodPatchError extends KubeError {
  readonly blockedBy: 'PatchRefused' | 'WouldRestart';
  constructor(code: KubeCode, message: string, blockedBy: PodPatchError['blockedBy']) {
    super(code, message);
    this.blockedBy = blockedBy;
  }
}

export class EtcdError extends Error {
  override readonly name = 'EtcdError';
  readonly code: EtcdCode;
  constructor(code: EtcdCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** etcd has refused each login: the password is wrong, or its user lacks the role root. */
export class LoginRefusedError extends EtcdError {
  /** The likely cause, as a sentence. */
  readonly hint: string | undefined;
  constructor(user: string, hint: string | undefined) {
    const message = `etcd asks for a user, and refuses the login of ${user}`;
    super('UserRequired', hint === undefined ? message : `${message}. ${hint.replace(/\.$/, '')}`);
    this.hint = hint;
  }
}

/**
 * etcd refuses one value that a user has supplied, in this version. The rule then leaves that value out, so the act
 * does not count as refused. `target` is the key under which the rule finds the refusal.
 */
export class ValueRefusedError extends EtcdError {
  readonly target: `password ${string}`;
  readonly version: string;
  constructor(target: ValueRefusedError['target'], version: string, cause: EtcdError) {
    super('Refused', cause.message, { cause });
    this.target = target;
    this.version = version;
  }
}

/** An error of a snapshot store. The message has the store's own error text, without URLs and credentials. */
export class StoreError extends Error {
  override readonly name = 'StoreError';
  readonly code: StoreCode;
  constructor(code: StoreCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/**
 * Whether the API server rejected the object: because of a policy, a quota, a missing permission, or an invalid field.
 */
export const isKubeRejection = (error: unknown): boolean =>
  error instanceof KubeError && (error.code === 'Forbidden' || error.code === 'Invalid');

/** Whether Kubernetes' message is that of a ResourceQuota which is used up. No code says so. */
export const isQuotaRefusal = (message = ''): boolean => message.includes('exceeded quota');

export const isTooLarge = (error: unknown): error is KubeError =>
  error instanceof KubeError && error.code === 'TooLarge';

/** Whether a create failed because the namespace is terminating. That is no fault, and nobody can correct it. */
export const isTerminatingNamespaceError = (error: unknown): boolean =>
  error instanceof KubeError && isTerminatingNamespaceMessage(error.message);

export const isTerminatingNamespaceMessage = (message: string): boolean =>
  message.includes('because it is being terminated');

/** HTTP 401: the API server could not authenticate the caller, so the answer says nothing about permissions. */
export const isUnauthenticated = ({ message }: KubeError): boolean => message.endsWith(': Unauthorized');

export const errorMessage = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Thrown for a state that should be impossible. */
export class Bug extends Error {
  override readonly name = 'Bug';
}

/** How the controller continues after a failed reconcile. */
export type Disposition =
  | 'observeAgain' // the decision was based on old data: observe again now
  | 'retry' // a short problem: back off, and report nothing new
  | 'retrySlowly' // a lasting problem: Degraded, with the text of the server
  | 'bug'; // log the error with its stack, and back off

/** How the controller continues after this error: it retries, observes again, or reports a bug. */
export function dispositionOf(error: unknown): Disposition {
  if (error instanceof KubeError) return kubeDispositions[error.code];
  if (error instanceof EtcdError) return etcdDispositions[error.code];
  return 'bug';
}

const kubeDispositions: Readonly<Record<KubeCode, Disposition>> = {
  Unavailable: 'retry',
  Timeout: 'retry',
  TooManyRequests: 'retry',
  Expired: 'retry',
  NotCached: 'retry',
  Conflict: 'observeAgain',
  AlreadyExists: 'observeAgain',
  NotFound: 'observeAgain',
  DisruptionBudget: 'observeAgain',
  Forbidden: 'retrySlowly',
  Undone: 'retrySlowly',
  Invalid: 'retrySlowly',
  TooLarge: 'retrySlowly',
};

const etcdDispositions: Readonly<Record<EtcdCode, Disposition>> = {
  Unavailable: 'retry',
  ConnectionRefused: 'retry',
  ConnectionEnded: 'retry',
  DeadlineExceeded: 'retry',
  NoLeader: 'retry',
  UnhealthyCluster: 'retry',
  LearnerNotReady: 'retry',
  TooManyLearners: 'observeAgain',
  MemberNotFound: 'observeAgain',
  PeerURLExists: 'observeAgain',
  NotEnoughStarted: 'retry',
  NoCertificate: 'retry',
  WrongMember: 'observeAgain',
  Compacted: 'observeAgain',
  UserRequired: 'retrySlowly',
  AuthenticationOff: 'retrySlowly',
  Refused: 'retrySlowly',
};
