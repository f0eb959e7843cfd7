// The cloud identity of the Pod at Azure. Loaded only where it is used, because its library is a third of the code.
import { Agent } from 'node:http';
import {
  ManagedIdentityCredential,
  WorkloadIdentityCredential,
  type TokenCredential,
  type TokenCredentialOptions,
} from '@azure/identity';
import type { Failure } from './failures.ts';
import type { Patience } from './patience.ts';
import { agentFor } from './proxy.ts';
import { isPassing, tokensOf, type NoToken } from './tokens.ts';

/** Whether the Pod uses Workload Identity: Azure sets this variable in Pods that have its label. Otherwise the node's managed identity is used. */
const isOfWorkload = (): boolean => process.env['AZURE_FEDERATED_TOKEN_FILE'] !== undefined;

/** The credential of the Pod's Workload Identity, or of the node's managed identity. Its `getToken` throws a `TokenError`. */
export function cloudIdentity(connecting: TokenCredentialOptions, patience: Patience): TokenCredential {
  // No retries here: the request to the store is retried, and the token request with it.
  const options = { ...connecting, retryOptions: { maxRetries: 0 } };
  const getToken = tokensOf(() => {
    const credential = isOfWorkload() ? ofWorkload(options) : ofNode(options);
    return () => credential.getToken('https://storage.azure.com/.default');
  }, patience);
  return { getToken };
}

function ofWorkload(options: TokenCredentialOptions): TokenCredential {
  const authority = process.env['AZURE_AUTHORITY_HOST'] ?? 'https://login.microsoftonline.com';
  return new WorkloadIdentityCredential({
    ...options,
    agent: agentFor(new URL(authority)),
    // Only the authority is asked, and not the public cloud whether it knows the authority.
    disableInstanceDiscovery: true,
  });
}

function ofNode(options: TokenCredentialOptions): TokenCredential {
  const clientId = process.env['AZURE_CLIENT_ID']?.trim();
  // With an agent, the library uses no proxy.
  return new ManagedIdentityCredential({ ...options, ...(clientId ? { clientId } : {}), agent: new Agent() });
}

/** Classifies a failure to get an Azure token. Of a failed lookup of a tenant's endpoints, the library keeps only a code in its message. */
export const tokenFailure = (error: NoToken): Failure =>
  error.message.startsWith('endpoints_resolution_error') ? noTenant : failureOfRequest(error);

const noTenant: Failure = {
  code: 'Unreachable',
  words: 'Azure gives no token: its login service cannot be reached, or does not know the tenant',
  advice: 'Check HTTPS_PROXY and AZURE_TENANT_ID',
};

function failureOfRequest(error: NoToken): Failure {
  const { status, errorCode, errorMessage }: { status?: number; errorCode?: string; errorMessage?: string } = Object(
    Object(error.cause).cause,
  );
  const isSilent = error.cause === undefined || errorCode === 'network_error';
  const described = /Description: (.*?)(?: - Correlation ID|$)/m.exec(errorMessage ?? '')?.[1];
  const words = `Azure gives no token: ${isSilent ? 'no answer' : (described ?? error.message)}`;
  const code = isSilent || (status !== undefined && isPassing(status)) ? 'Unreachable' : 'Refused';
  const advice = 'Set the label azure.workload.identity/use, AZURE_CLIENT_ID or `credentialsSecret`';
  return isOfWorkload() ? { code, words } : { code, words, advice };
}
