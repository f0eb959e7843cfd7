// Authentication to Google Cloud: with the service account key in a Secret, or the cloud identity of the Pod.
import { Agent } from 'node:http';
import { gaxios, GoogleAuth, type JWTInput } from 'google-auth-library';
import { StoreError } from '../errors.ts';
import type { StoreFailure } from './failures.ts';
import type { RetryPolicy } from './retry.ts';
import { readSecretKey } from './secret.ts';
import { isTransientStatus, tokenProvider, type TokenError } from './tokens.ts';

/**
 * The Secret keys that can hold a Google service account key: ours first, then those in the instructions of Google,
 * Velero, Flux and Gardener.
 */
const serviceAccountKeyNames = [
  'serviceAccount.json',
  'key.json',
  'credentials.json',
  'service-account.json',
  'cloud',
  'serviceaccount',
  'serviceaccount.json',
] as const;

/** Reads and parses the JSON key of a Google service account from a mounted Secret. */
export async function readServiceAccountKey(folder: string, secret: string): Promise<JWTInput> {
  const text = await readSecretKey(folder, secret, ...serviceAccountKeyNames);
  try {
    return Object(JSON.parse(text));
  } catch {
    // The error of the parser shows a part of the text.
    throw new StoreError('Refused', `The key ${serviceAccountKeyNames[0]} of the Secret ${secret} is not valid JSON.`);
  }
}

/**
 * A dummy Google Cloud project ID. It keeps the libraries from looking up a project, which can fail. No request for
 * objects needs one.
 */
export const placeholderProjectId = 'none';

/**
 * Returns a function that gets Google authorization headers for a service account key, or else the Pod's cloud
 * identity. That function throws a `TokenError`.
 */
export function authHeadersProvider(
  account: JWTInput | undefined,
  agent: (url: URL) => Agent,
  policy: RetryPolicy,
): () => Promise<Headers> {
  // Only the metadata server is asked through this instance, which would otherwise use HTTPS_PROXY.
  gaxios.instance.defaults.agent = new Agent();
  return tokenProvider(() => {
    const auth = new GoogleAuth({
      projectId: placeholderProjectId,
      scopes: ['https://www.googleapis.com/auth/cloud-platform'],
      clientOptions: { transporterOptions: { agent } },
      ...(account === undefined ? {} : { credentials: account }),
    });
    return async () => {
      const client = await auth.getClient();
      // Workload Identity Federation would exchange its token on a connection of its own, with another reading of
      // NO_PROXY.
      Object.assign(Object(Object(client).stsCredential), { transporter: client.transporter });
      return client.getRequestHeaders();
    };
  }, policy);
}

/** Classifies a failure to get a Google token. */
export function gcsTokenFailure({ message, cause }: TokenError, secret: string | undefined): StoreFailure {
  if (message.startsWith('Could not load the default credentials'))
    return { code: 'Refused', details: 'The Pod has no cloud identity, and the destination has no credentialsSecret' };
  const { status, config }: { status?: number; config?: unknown } = Object(cause);
  // Only errors of requests have a `config`. The others are of a key that can't be used.
  const isUnreachable = status === undefined ? cause === undefined || config !== undefined : isTransientStatus(status);
  const details = `Google gives no token: ${message.replace(/^.*Could not refresh access token: /, '')}`;
  if (isUnreachable) return { code: 'Unreachable', details };
  const advice = secret === undefined ? 'Check `backup.agent.serviceAccountName`' : 'Check `gcs.credentialsSecret`';
  return { code: 'Refused', details, advice };
}
