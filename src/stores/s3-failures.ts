// Classifies errors of the S3 client, and adds advice on which field to fix.
import {
  AbortMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsCommand,
  ListObjectsV2Command,
} from '@aws-sdk/client-s3';
import type { Destination } from '../crd/schema/destination.ts';
import { messageOf, troubleOf, type Failure, type Trouble } from './failures.ts';

export type Details = NonNullable<Destination['s3']>;

/** The agent got no keys from its cloud identity, so the store was not asked. */
export class IdentityError extends Error {
  constructor(cause: unknown) {
    super(`No keys from the cloud identity: ${messageOf(cause)}`, { cause });
  }
}

/** No answer came from this host, whose name the library has made of several fields. */
export class ConnectionError extends Error {
  readonly host: string;

  constructor(host: string, cause: unknown) {
    super(messageOf(cause), { cause });
    this.host = host;
  }
}

/** What the library puts on an error. It adds the fields of the XML. */
interface Thrown {
  readonly name?: string;
  readonly Region?: string;
  readonly $fault?: string;
  readonly $metadata?: { readonly httpStatusCode?: number; readonly clockSkewCorrected?: boolean };
  readonly $response?: { readonly headers?: Readonly<Record<string, string>> };
}

interface Answer {
  readonly status: number | undefined;
  /** Absent if the answer is not one of S3, such as the page of a proxy. */
  readonly name: string | undefined;
  /** The bucket's region, if the request was for another one. */
  readonly region: string | undefined;
  /** The library has corrected its clock skew by the time of the store. */
  readonly hasSetClock: boolean;
}

export function answerIn(error: unknown): Answer {
  const thrown: Thrown = Object(error);
  const { httpStatusCode: status, clockSkewCorrected: hasSetClock = false } = thrown.$metadata ?? {};
  const name = thrown.$fault === undefined || madeUp.has(thrown.name) ? undefined : thrown.name;
  return { status, name, region: wrongRegion.has(name) ? regionIn(thrown) : undefined, hasSetClock };
}

/** The names that the library gives to an answer without a code. */
const madeUp: ReadonlySet<unknown> = new Set(['Unknown', 'UnknownError', 'NotFound']);

const wrongRegion: ReadonlySet<unknown> = new Set([
  'PermanentRedirect',
  'TemporaryRedirect',
  'AuthorizationHeaderMalformed',
  'IllegalLocationConstraintException',
  'InvalidRegion',
]);

/** The region that an error names, if it is well-formed: it becomes a part of the host name. */
const regionIn = ({ $response, Region }: Thrown): string | undefined =>
  [$response?.headers?.['x-amz-bucket-region'], Region].find((region) => /^[\w-]{1,40}$/.test(region ?? ''));

/** Whether the error is a 404 page that is not from S3. Some Ingresses send it while the store has no Pod. */
export function isPageNotFound(error: unknown): boolean {
  const { $response }: Thrown = Object(error);
  const { status, name } = answerIn(error);
  return status === 404 && name === undefined && $response?.headers?.['content-type']?.startsWith('text/') === true;
}

export function isUnknownRequest(error: unknown): boolean {
  const { status, name } = answerIn(error);
  return status === 501 || name === 'NotImplemented';
}

export function failureOf(error: unknown, details: Details): Failure {
  if (error instanceof IdentityError) return failureOfIdentity(error.cause);
  if (error instanceof ConnectionError) return { advice: adviceWithoutAnswer(error, details) };
  if (Object(error).name === 'EndpointError') return { code: 'Refused', advice: checkSettings };
  const { status, name, region } = answerIn(error);
  if (status === undefined) return {};
  if (name === undefined) return failureOfOther(error, status, details);
  if (wrongRegion.has(name)) {
    const advice = region === undefined ? 'Check `s3.region` and `s3.endpoint`' : `Set \`s3.region\` to ${region}`;
    return { status, name, advice };
  }
  // Shortens the message: AWS names the missing permission between two long ARNs.
  const words = messageOf(error)
    .replace(/^User: \S+/, 'The user')
    .replace(/ on resource: \S+/, '');
  return { status, name, words, advice: name === 'AccessDenied' ? adviceOnRights(error) : adviceByName.get(name) };
}

/** Records the command's class on its error, because most stores do not say which permission is missing. */
export const withRequest = (error: unknown, request: object): unknown =>
  Object.defineProperty(error, 'request', { value: request.constructor, configurable: true });

const rights = [
  [GetObjectCommand, 's3:GetObject'],
  [ListObjectsV2Command, 's3:ListBucket'],
  [ListObjectsCommand, 's3:ListBucket'],
  [DeleteObjectCommand, 's3:DeleteObject'],
  [ListMultipartUploadsCommand, 's3:ListBucketMultipartUploads'],
  [AbortMultipartUploadCommand, 's3:AbortMultipartUpload'],
] as const;

function adviceOnRights(error: unknown): string {
  const [, right] = rights.find(([kind]) => Object(error).request === kind) ?? [];
  return right === undefined ? 'Check the right s3:PutObject, and `s3.encryption`' : `Check the right ${right}`;
}

function failureOfIdentity(error: unknown): Failure {
  const { status, name } = answerIn(error);
  if (status !== undefined) return { status, name };
  if (Object(error).name !== 'CredentialsProviderError') return {};
  return { code: 'Refused', advice: 'Set `s3.credentialsSecret` or `backup.agent.serviceAccountName`' };
}

/** Classifies a response that is not an S3 error. The library only says that it is no XML. */
function failureOfOther(error: unknown, status: number, { endpoint }: Details): Failure {
  if (status < 300) return { status, words: `The answer broke off: ${messageOf(error)}` };
  const words = 'The answer is not one of S3';
  if (status >= 500) return { status, words };
  const isPlain = endpoint?.startsWith('http:') === true && status <= 400;
  return { status, words, advice: isPlain ? checkScheme : checkAddress };
}

const checkAddress = 'Check `s3.endpoint` and `s3.pathStyle`';
const checkSettings = 'Check `s3.endpoint`, `s3.region` and `backup.agent.env`';
const checkScheme = 'Check whether `s3.endpoint` needs https';
const checkEncryption = 'Check `s3.encryption` and `s3.kmsKeyID`';
const checkKeys = 'Check the Secret that `s3.credentialsSecret` names';

const adviceByName: ReadonlyMap<string, string> = new Map([
  ['InvalidAccessKeyId', checkKeys],
  ['SignatureDoesNotMatch', checkKeys],
  ['InvalidToken', checkKeys],
  ['ExpiredToken', checkKeys],
  ['NoSuchBucket', 'Check `s3.bucket` and `s3.pathStyle`'],
  ['InvalidBucketName', 'Check `s3.bucket` and `s3.pathStyle`'],
  ['InvalidStorageClass', 'Check `s3.storageClass`'],
  ['InvalidEncryptionAlgorithmError', checkEncryption],
  ['KMS.NotFoundException', checkEncryption],
  ['KMS.DisabledException', checkEncryption],
  ['InvalidObjectState', 'Bring the object back from its archive tier'],
]);

/** Whether the access keys themselves are invalid: the store refuses each request with them, whatever their permissions. */
export const isAboutKeys = (error: unknown): boolean => adviceByName.get(answerIn(error).name ?? '') === checkKeys;

function adviceWithoutAnswer(error: ConnectionError, { endpoint, pathStyle, bucket }: Details): string | undefined {
  const { code }: { code?: unknown } = Object(error.cause);
  // A DNS server without a way out of the cluster fails for each name that it does not know.
  const trouble = code === 'EAI_AGAIN' ? 'host' : troubleOf(error);
  if (endpoint === undefined && trouble === 'host') return 'Check `s3.region`, or set `s3.endpoint`';
  const hasBucket = !pathStyle && error.host.startsWith(`${bucket}.`);
  if (hasBucket && (trouble === 'host' || trouble === 'name'))
    return 'Set `s3.pathStyle` to true, or check `s3.endpoint`';
  return trouble === undefined ? adviceForPort(code, endpoint) : adviceByTrouble[trouble];
}

function adviceForPort(code: unknown, endpoint = ''): string | undefined {
  if (code === 'ECONNRESET' && endpoint.startsWith('http:')) return checkScheme;
  return code === 'ECONNREFUSED' ? 'Check the port in `s3.endpoint`' : undefined;
}

const adviceByTrouble: Readonly<Record<Trouble, string>> = {
  host: 'Check the host in `s3.endpoint`',
  certificate: 'Its CA must be in the Secret that `s3.caSecret` names',
  expired: 'Renew the certificate of the store, or the CA in `s3.caSecret`',
  name: '`s3.endpoint` must have a name of the certificate',
  protocol: 'Check the port in `s3.endpoint`, and whether it has http or https',
};
