// Google Cloud Storage. The library uploads, but its requests are sent and repeated here: it has no limit of time for a part, and gives up when
// the store is still away at its first retry.
import type { Agent } from 'node:http';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { Storage } from '@google-cloud/storage';
import { gaxios, PassThroughClient } from 'google-auth-library';
import type { Destination } from '../crd/destination.ts';
import { StoreError } from '../errors.ts';
import { extentOf, type Client } from './client.ts';
import type { Failure } from './failures.ts';
import { authorization, projectId, readAccount, tokenFailure } from './gcs-identity.ts';
import { partSizeFor } from './parts.ts';
import type { Ask, Patience } from './patience.ts';
import { agentFor } from './proxy.ts';
import type { StoredObject } from './store.ts';
import { NoToken } from './tokens.ts';

type Send = <T>(request: gaxios.GaxiosOptions) => Promise<gaxios.GaxiosResponse<T>>;

interface Page {
  readonly items?: readonly { readonly name: string; readonly size: string }[];
  readonly nextPageToken?: string;
}

export async function gcsStore(
  { bucket, credentialsSecret: secret }: NonNullable<Destination['gcs']>,
  credentials: string,
  patience: Patience,
): Promise<Client> {
  const account = secret === undefined ? undefined : await readAccount(credentials, secret);
  const agent = agents();
  const send = sender(authorization(account, agent, patience), agent);
  const objects = `${new Storage({ projectId }).apiEndpoint}/storage/v1/b/${bucket}/o`;
  const urlOf = (name: string): string => `${objects}/${encodeURIComponent(name)}`;
  return {
    async write(name, body, { expectedSize, signal, ask }) {
      const file = uploader(send, ask).bucket(bucket).file(name);
      // A condition of the store: no object has this name.
      const onlyNew = { preconditionOpts: { ifGenerationMatch: 0 } };
      const upload = file.createWriteStream({ resumable: true, chunkSize: partSizeFor(expectedSize), ...onlyNew });
      await pipeline(Readable.from(body, { objectMode: false }), upload, { signal });
    },
    async read(name, from, signal) {
      const headers = { 'accept-encoding': 'identity', ...(from === 0 ? {} : { range: `bytes=${from}-` }) };
      const answer = await send<Readable>({ url: `${urlOf(name)}?alt=media`, headers, responseType: 'stream', signal });
      const header = (name: string) => answer.headers.get(name) ?? undefined;
      const length = header('content-length');
      const extent = extentOf(header('content-range'), length === undefined ? undefined : Number(length));
      return { ...extent, version: header('x-goog-generation'), body: answer.data };
    },
    list: (prefix, ask) => listed(objects, prefix, send, ask),
    async delete(name, signal) {
      await send({ url: urlOf(name), method: 'DELETE', signal }).catch((error: unknown) => {
        if (failureOf(error).status !== 404) throw error;
      });
    },
    // The store lists no unfinished uploads, and drops them after a week.
    clean: async () => undefined,
    failureOf: (error) => (error instanceof NoToken ? tokenFailure(error, secret) : failureOf(error)),
    secrets: account?.private_key === undefined ? [] : [account.private_key],
  };
}

/** One for each origin, so that connections are used again. */
function agents(): (url: URL) => Agent {
  const made = new Map<string, Agent>();
  return (url) => {
    const agent = made.get(url.origin) ?? agentFor(url);
    made.set(url.origin, agent);
    return agent;
  };
}

async function listed(url: string, prefix: string, send: Send, ask: Ask): Promise<readonly StoredObject[]> {
  const objects: StoredObject[] = [];
  const query = { prefix, fields: 'items(name,size),nextPageToken' };
  for (let params: object = query; ;) {
    const { items = [], nextPageToken } = await ask(async (signal) => {
      // Read as text, so that an answer that broke off, or is a page of a proxy, does not count as an empty list.
      const page: Page = JSON.parse((await send<string>({ url, params, signal, responseType: 'text' })).data);
      return page;
    });
    objects.push(...items.map(({ name, size }) => ({ name, size: Number(size) })));
    if (nextPageToken === undefined) return objects;
    params = { ...query, pageToken: nextPageToken };
  }
}

/** Sends a request once. */
function sender(authorize: () => Promise<Headers>, agent: (url: URL) => Agent): Send {
  const client = new gaxios.Gaxios({ agent });
  return async <T>(request: gaxios.GaxiosOptions) => {
    const headers = gaxios.Gaxios.mergeHeaders({}, request.headers, await authorize());
    const answer = await client.request<T>({ ...request, headers, validateStatus: () => true });
    if (answer.status < 400) return answer;
    const { data } = answer;
    throw errorOf(answer.status, data instanceof Readable ? await text(data) : data);
  };
}

/** The library, with each request repeated until it gets through. */
function uploader(send: Send, ask: Ask): Storage {
  const authClient = new PassThroughClient();
  authClient.request = <T>(request: gaxios.GaxiosOptions) =>
    request.body instanceof Readable
      ? sendPart<T>(request, request.body, send, ask)
      : ask((signal) => send<T>({ ...request, signal }));
  const retryOptions = { retryableErrorFn: () => false };
  return new Storage({ authClient, projectId, retryOptions, useAuthWithCustomEndpoint: true });
}

/** A part can be sent again as it is: the store ignores the bytes that it has already. */
async function sendPart<T>(request: gaxios.GaxiosOptions, part: Readable, send: Send, ask: Ask) {
  const pieces = await piecesOf(part);
  const isLast = new Headers(request.headers).get('content-range')?.endsWith('/*') === false;
  const sent = ask(async (signal, alive) => {
    const body = Readable.from(reporting(pieces, alive), { objectMode: false });
    const answer = await send<T>({ ...request, body, signal });
    // The store can keep less than it got. The library then sends the rest, but not after these two answers.
    if (answer.status === 308 && (isLast || !answer.headers.has('range')))
      throw new StoreError('Unreachable', 'It has not kept all of a part');
    return answer;
  });
  return sent.catch((error: unknown) => {
    // Only a new upload helps.
    throw failureOf(error).status === 410 ? new StoreError('Unreachable', 'It has dropped the upload') : error;
  });
}

const piecesOf = (part: Readable): Promise<readonly Uint8Array[]> => part.toArray();

function* reporting(pieces: readonly Uint8Array[], alive: () => void): Generator<Uint8Array> {
  for (const piece of pieces) {
    yield piece;
    alive();
  }
}

interface Refusal {
  readonly error?: { readonly message?: string; readonly errors?: readonly { readonly reason?: string }[] };
}

/** The store explains in JSON, or in plain text for a download. */
function errorOf(status: number, body: unknown): Error {
  const { error }: Refusal = Object(typeof body === 'string' ? parsed(body) : body);
  const message = error?.message ?? (typeof body === 'string' ? body : '');
  return Object.assign(new Error(message), { status, reason: error?.errors?.[0]?.reason });
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

function failureOf(error: unknown): Failure {
  const { status, reason, message }: { status?: number; reason?: string; message?: string } = Object(error);
  if (status === undefined) return {};
  // With the name of the object, there is no room for the end of a retention.
  const words = message
    ?.replace(/^Object '[^']*' is/, 'The object is')
    .replace(' and cannot be deleted or overwritten', '');
  return { status, name: reason, words };
}
