// Converts errors of store clients to a StoreError: a code that decides what follows, and the store's message with secrets redacted.
import { StoreError, type StoreCode } from '../errors.ts';
import { isProxy, proxyPasswords } from './proxy.ts';

/** A client's classification of one of its errors. */
export interface Failure {
  /** The HTTP status. Absent if no response came. */
  readonly status?: number | undefined;
  /** The store's own code, such as `NoSuchBucket`. */
  readonly name?: string | undefined;
  /** Set if the code is known without a status, such as for a full disk. */
  readonly code?: StoreCode | undefined;
  /** Replaces the message of the error. */
  readonly words?: string | undefined;
  /** A short sentence that names the field to check. It is never truncated. */
  readonly advice?: string | undefined;
}

interface Source {
  readonly failureOf: (error: unknown) => Failure;
  readonly secrets: readonly string[];
}

/** Converts any client error to a StoreError. `missing` is the code for status 404, which mostly means that the bucket is missing. */
export function storeErrorOf(error: unknown, { failureOf, secrets }: Source, missing?: StoreCode): StoreError {
  if (error instanceof StoreError) return error;
  const own = failureOf(error);
  const failure = failureOfProxy(error, own) ?? own;
  const words = wordsOf(error, failure, [...secrets, ...proxyPasswords()]);
  return new StoreError(codeOf(failure, missing), words, { cause: error });
}

/** Error names of stores whose HTTP status would give the wrong code. Only `Unreachable` is retried at once. */
const byName: Readonly<Record<string, StoreCode>> = {
  // S3 and its likes, with 400.
  RequestTimeout: 'Unreachable',
  IncompleteBody: 'Unreachable',
  BadDigest: 'Unreachable',
  // With 409: another request for the same name is not over yet.
  ConditionalRequestConflict: 'Unreachable',
  OperationAborted: 'Unreachable',
  // Also in the body of an answer that began with 200, which the library gives the status 503.
  AccessDenied: 'Refused',
  NoSuchUpload: 'Refused',
  PreconditionFailed: 'Exists',
  // The services for keys and identities of AWS, with 400.
  'KMS.ThrottlingException': 'Unreachable',
  Throttling: 'Unreachable',
  ThrottlingException: 'Unreachable',
  IDPCommunicationErrorException: 'Unreachable',
  // Alibaba, with 409.
  FileAlreadyExists: 'Exists',
  // With 404, which for a read means that the object is missing.
  NoSuchBucket: 'Refused',
  ContainerNotFound: 'Refused',
  // Azure, with 412.
  LeaseIdMissing: 'Refused',
};

const byStatus: Readonly<Record<number, StoreCode>> = {
  408: 'Unreachable',
  // A condition was not met, and the only one that is set is "no object with this name exists".
  412: 'Exists',
  429: 'Unreachable',
  // The store will never do it.
  501: 'Refused',
  505: 'Refused',
  // The store is full.
  507: 'Refused',
};

export function codeOf({ status, name = '', code }: Failure, missing: StoreCode = 'Refused'): StoreCode {
  return code ?? (Object.hasOwn(byName, name) ? byName[name] : undefined) ?? codeOfStatus(status, missing);
}

function codeOfStatus(status: number | undefined, missing: StoreCode): StoreCode {
  // With a good status, the answer broke off.
  if (status === undefined || status < 300) return 'Unreachable';
  if (status === 404) return missing;
  return byStatus[status] ?? (status >= 500 ? 'Unreachable' : 'Refused');
}

/** A cause of connection failures that retrying does not fix. */
export type Trouble =
  | 'host' // DNS does not know the name
  | 'certificate' // of an unknown CA
  | 'expired' // the certificate is not valid now
  | 'name' // the certificate is for another name
  | 'protocol'; // one side speaks TLS or HTTP, and the other does not

const troubles: ReadonlyMap<unknown, Trouble> = new Map([
  ['ENOTFOUND', 'host'],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', 'certificate'],
  ['SELF_SIGNED_CERT_IN_CHAIN', 'certificate'],
  ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', 'certificate'],
  ['UNABLE_TO_GET_ISSUER_CERT', 'certificate'],
  ['UNABLE_TO_GET_ISSUER_CERT_LOCALLY', 'certificate'],
  ['CERT_SIGNATURE_FAILURE', 'certificate'],
  ['CERT_HAS_EXPIRED', 'expired'],
  ['CERT_NOT_YET_VALID', 'expired'],
  ['ERR_TLS_CERT_ALTNAME_INVALID', 'name'],
  ['EPROTO', 'protocol'],
  ['ERR_SSL_WRONG_VERSION_NUMBER', 'protocol'],
  ['ERR_SSL_PACKET_LENGTH_TOO_LONG', 'protocol'],
  ['HPE_INVALID_CONSTANT', 'protocol'],
]);

export const troubleOf = (error: unknown): Trouble | undefined =>
  causesOf(error)
    .map(({ code }) => troubles.get(code))
    .find((trouble) => trouble !== undefined);

/** The fields of the errors of Node. */
interface Cause {
  readonly code?: unknown;
  readonly statusCode?: number;
  readonly hostname?: string;
  readonly address?: string;
  readonly port?: number;
}

/** The error, and those that it wraps. */
function causesOf(error: unknown, depth = 4): readonly Cause[] {
  if (typeof error !== 'object' || error === null || depth === 0) return [];
  const { cause, errors }: { cause?: unknown; errors?: unknown } = Object(error);
  return [error, ...[cause, errors].flat().flatMap((inner) => causesOf(inner, depth - 1))];
}

/** The HTTP status of a failed proxy CONNECT. Falls back on the message: Google's and Azure's libraries keep only the code and message of this error. */
const statusOfTunnel = (error: Cause): number | undefined =>
  error.statusCode ?? (Number(/HTTP\/1\.\d (\d{3})/.exec(messageOf(error))?.[1]) || undefined);

/** Recognizes a failure at the proxy, before the request reached the store. Undefined for other errors. */
function failureOfProxy(error: unknown, { status }: Failure): Failure | undefined {
  const causes = causesOf(error);
  const advice = 'Check HTTPS_PROXY, HTTP_PROXY and NO_PROXY in `backup.agent.env`';
  const tunnel = causes.find(({ code }) => code === 'ERR_PROXY_TUNNEL');
  const answer = (tunnel && statusOfTunnel(tunnel)) ?? status;
  if (answer === 407) return { status: answer, words: 'The proxy wants another user or password', advice };
  if (answer === 413)
    return { status, words: 'Too large', advice: 'Allow larger requests in the proxy or Ingress of the store' };
  // The message of this error has the URL of the proxy, with its password.
  if (tunnel !== undefined) return { status: answer, words: 'The proxy does not connect to the store', advice };
  return causes.some((cause) => isProxy(cause)) ? { advice } : undefined;
}

const longest = 150;

/** Matches URLs, to redact them: their queries have signatures and tokens. */
const url = /\b[a-z][a-z\d+.-]*:\/\/[^\s'")]+/gi;
const query = /\?[^\s'")]*=[^\s'")]*/g;

/** Matches Node's advice about its own options, to remove it: users cannot pass options to Node. */
const adviceOfNode = /; if the root CA is installed locally, .*$/;

/** Matches an OpenSSL error string, and captures its only human-readable field. */
const ofOpenSSL = /\S+:error:\w+:SSL routines:[^:]*:([^:]*).*/;

function wordsOf(error: unknown, { status, name, words: own, advice }: Failure, secrets: readonly string[]): string {
  const hide = (text: string, secret: string): string => (secret === '' ? text : text.replaceAll(secret, '…'));
  const [line = ''] = secrets
    .reduce(hide, (own ?? messageOf(error)).replace(url, 'the store'))
    .trim()
    .split('\n');
  const words = line.replace(adviceOfNode, '').replace(ofOpenSSL, '$1').replace(query, '').trim();
  const code = name ?? (status === undefined ? undefined : `HTTP ${status}`);
  const whole =
    code === undefined || words.includes(code) ? words : [code, words].filter((part) => part !== '').join(': ');
  if (advice === undefined) return shortened(whole, longest);
  return `${shortened(`${whole.replace(/[\s.:]+$/, '')}.`, longest - advice.length - 1)} ${advice}`;
}

const shortened = (text: string, most: number): string => (text.length > most ? `${text.slice(0, most - 1)}…` : text);

/** The message of an error. Unwraps the AggregateError without a message that Node throws after trying all addresses of a host. */
export function messageOf(error: unknown): string {
  const { message, errors }: { message?: unknown; errors?: unknown } = Object(error);
  if (typeof message !== 'string') return String(error);
  return message === '' && Array.isArray(errors) ? messageOf(errors[0]) : message;
}
