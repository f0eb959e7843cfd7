// Azure Blob Storage. The library uploads, but its requests are retried here: it has no timeout for a part, and does not retry after proxy responses such as
// 502.
import { Readable } from 'node:stream';
import {
  AnonymousCredential,
  BlobServiceClient,
  newPipeline,
  StorageSharedKeyCredential,
  type ContainerClient,
  type HttpOperationResponse,
  type RequestPolicy,
  type WebResource,
} from '@azure/storage-blob';
import type { Destination } from '../crd/schema/destination.ts';
import { Bug } from '../errors.ts';
import { flawOf, readAzureSecret, type AzureSecret } from './azure-secret.ts';
import { extentOf, type Client, type Download } from './client.ts';
import type { Failure } from './failures.ts';
import { partSizeFor, smallBody } from './parts.ts';
import type { Ask, Patience } from './patience.ts';
import { agentFor } from './proxy.ts';
import type { StoredObject } from './store.ts';
import { NoToken } from './tokens.ts';

type Details = NonNullable<Destination['azure']>;

/** How the agent authenticates to Azure. */
interface Login {
  readonly credential: Parameters<typeof newPipeline>[0];
  /** Appended to each URL: the SAS token, if there is one. */
  readonly query: string;
  readonly secrets: readonly string[];
  /** Adds the message or advice that is specific to this kind of credentials. */
  readonly explain: (failure: Failure, error: unknown) => Failure;
}

/** Two parts are in flight while the third is filled. */
const atOnce = 2;

export async function azureStore(details: Details, credentials: string, patience: Patience): Promise<Client> {
  const { credentialsSecret: secret, serviceURL } = details;
  const login =
    secret === undefined
      ? await withIdentity(patience)
      : withSecret(await readAzureSecret(credentials, secret), secret, serviceURL);
  const containerWith = containers(details, login);
  const container = containerWith((request, next) => next.sendRequest(request));
  return {
    async write(name, body, { expectedSize, signal, ask }) {
      const blob = containerWith(repeating(ask)).getBlockBlobClient(name);
      const stream = Readable.from(body, { objectMode: false, signal });
      const size = (expectedSize ?? Infinity) <= smallBody ? smallBody : partSizeFor(expectedSize);
      await blob.uploadStream(stream, size, atOnce, { conditions: { ifNoneMatch: '*' } });
    },
    read: (name, from, signal) => download(containerWith, name, from, signal),
    async list(prefix, ask) {
      const objects: StoredObject[] = [];
      // The default page of 5000 takes much memory as XML.
      const pages = containerWith(repeating(ask)).listBlobsFlat({ prefix }).byPage({ maxPageSize: 1000 });
      for await (const { segment } of pages) {
        objects.push(
          ...segment.blobItems.map(({ name, properties }) => ({ name, size: properties.contentLength ?? 0 })),
        );
      }
      return objects;
    },
    async delete(name, abortSignal) {
      await container.getBlobClient(name).deleteIfExists({ deleteSnapshots: 'include', abortSignal });
    },
    // The store drops the parts of an unfinished upload after a week.
    clean: async () => undefined,
    failureOf: (error) => login.explain(failureOf(error), error),
    secrets: login.secrets,
  };
}

type Send = (request: WebResource, next: RequestPolicy) => ReturnType<RequestPolicy['sendRequest']>;

/** Creates a container client that sends its requests through the given function. */
type Containers = (send: Send) => ContainerClient;

/** Dummy proxy settings. Without them the library reads HTTPS_PROXY, and throws at forms that other programs accept. Our HTTP agents make all connections. */
const proxyOptions = { host: 'http://unused.invalid', port: 80 };

function containers({ serviceURL, container }: Details, { credential, query }: Login): Containers {
  const agent = agentFor(new URL(serviceURL));
  return (send) => {
    const pipeline = newPipeline(credential, { retryOptions: { maxTries: 1 }, proxyOptions });
    pipeline.factories.push({
      create: (next) => ({ sendRequest: (request) => send(Object.assign(request, { agent }), next) }),
    });
    return new BlobServiceClient(`${serviceURL}${query}`, pipeline).getContainerClient(container);
  };
}

/** Starts a download, and intercepts the response: the library rejects one without Content-Length, which proxies send. */
async function download(
  containerWith: Containers,
  name: string,
  from: number,
  abortSignal: AbortSignal,
): Promise<Download> {
  const { promise, resolve, reject } = Promise.withResolvers<HttpOperationResponse>();
  const taking: Send = async (request, next) => {
    resolve(await next.sendRequest(request));
    throw new Error('the answer is taken');
  };
  containerWith(taking).getBlobClient(name).download(from, 0, { abortSignal }).catch(reject);
  const { headers, readableStreamBody: body } = await promise;
  if (!(body instanceof Readable)) throw new Bug('a download without a body');
  const extent = extentOf(headers.get('content-range'), headers.get('content-length'));
  return { ...extent, version: headers.get('etag'), body };
}

const repeating =
  (ask: Ask): Send =>
  (request, next) =>
    ask((abortSignal, onUploadProgress) => next.sendRequest(Object.assign(request, { abortSignal, onUploadProgress })));

async function withIdentity(patience: Patience): Promise<Login> {
  const { cloudIdentity, tokenFailure } = await import('./azure-identity.ts');
  const advise = advising({ AuthorizationPermissionMismatch: 'It needs the role Storage Blob Data Contributor' });
  return {
    credential: cloudIdentity({ proxyOptions }, patience),
    query: '',
    secrets: [],
    explain: (failure, error) => (error instanceof NoToken ? tokenFailure(error) : advise(failure)),
  };
}

function withSecret(found: AzureSecret, secret: string, serviceURL: string): Login {
  if (found.kind === 'SAS') return withToken(found.token, secret);
  const { accountName = new BlobServiceClient(serviceURL, undefined, { proxyOptions }).accountName, accountKey } =
    found;
  return {
    credential: new StorageSharedKeyCredential(accountName, accountKey),
    query: '',
    secrets: [accountKey],
    explain: advising({
      AuthenticationFailed: 'Check accountName and accountKey in the Secret',
      KeyBasedAuthenticationNotPermitted: 'Use a cloud identity',
    }),
  };
}

function withToken(token: URLSearchParams, secret: string): Login {
  const signature = token.get('sig') ?? '';
  const advise = advising({
    AuthenticationFailed: 'Check sasToken in the Secret',
    AuthorizationPermissionMismatch: 'The sasToken needs the permissions rwdl',
    AuthorizationResourceTypeMismatch: 'The sasToken needs Container and Object',
  });
  return {
    credential: new AnonymousCredential(),
    query: `?${token.toString()}`,
    secrets: [signature, encodeURIComponent(signature)],
    explain(failure) {
      const flaw = failure.status === 403 ? flawOf(token, Date.now()) : undefined;
      if (flaw === undefined) return advise(failure);
      return { code: 'Refused', words: `The sasToken in the Secret ${secret} ${flaw}` };
    },
  };
}

/** Returns a function that adds to a failure the advice listed for its Azure error code. */
const advising =
  (advices: Readonly<Record<string, string>>) =>
  (failure: Failure): Failure => {
    const advice = advices[failure.name ?? ''];
    return advice === undefined ? failure : { ...failure, advice };
  };

const advise = advising({
  BlobArchived: 'Rehydrate the blob to the tier Hot or Cool',
  ContainerNotFound: 'Check `azure.container`',
  InvalidUri: '`azure.serviceURL` must not have the container',
});

function failureOf(error: unknown): Failure {
  const { statusCode, code }: { statusCode?: number; code?: string } = Object(error);
  if (code === 'BlobAlreadyExists') return { code: 'Exists', name: code };
  return statusCode === undefined ? {} : advise({ status: statusCode, name: code });
}
