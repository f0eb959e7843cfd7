// Google Cloud Storage, by its JSON API. The library's calls take no abort signal, and so cannot time out.
import type { Agent } from 'node:http';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { Storage } from '@google-cloud/storage';
import { gaxios } from 'google-auth-library';
import type { Destination } from '../crd/schema/destination.ts';
import { jsonIn } from '../values/json.ts';
import { extentOf, type Client } from './client.ts';
import type { Failure } from './failures.ts';
import { authorization, projectId, readAccount, tokenFailure } from './gcs-identity.ts';
import { upload, type Send } from './gcs-upload.ts';
import type { Ask, Patience } from './patience.ts';
import { agentFor } from './proxy.ts';
import type { StoredObject } from './store.ts';
import { NoToken } from './tokens.ts';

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
  const [{ apiEndpoint }, path] = [new Storage({ projectId }), `/storage/v1/b/${encodeURIComponent(bucket)}/o`];
  const objects = `${apiEndpoint}${path}`;
  const urlOf = (name: string): string => `${objects}/${encodeURIComponent(name)}`;
  return {
    write: (name, body, writing) => upload(send, `${apiEndpoint}/upload${path}`, name, body, writing),
    async read(name, from, signal) {
      const headers = { 'accept-encoding': 'identity', ...(from === 0 ? {} : { range: `bytes=${from}-` }) };
      const answer = await send<Readable>({ url: `${urlOf(name)}?alt=media`, headers, responseType: 'stream', signal });
      const header = (name: string) => answer.headers.get(name) ?? undefined;
      const extent = extentOf(header('content-range'), header('content-length'));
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

/** Returns a lookup with one HTTP agent for each origin, so that connections are reused. */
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
    const { items = [], nextPageToken = '' } = await ask(async (signal) => {
      // Read as text, so that an answer that broke off, or is a page of a proxy, does not count as an empty list.
      const page: Page = JSON.parse((await send<string>({ url, params, signal, responseType: 'text' })).data);
      return page;
    });
    objects.push(...items.map(({ name, size }) => ({ name, size: Number(size) })));
    if (nextPageToken === '') return objects;
    params = { ...query, pageToken: nextPageToken };
  }
}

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

interface Refusal {
  readonly error?: { readonly message?: string; readonly errors?: readonly { readonly reason?: string }[] };
}

/** Builds an error from a response body, which is JSON, or plain text for a download. */
function errorOf(status: number, body: unknown): Error {
  const { error }: Refusal = Object(typeof body === 'string' ? jsonIn(body) : body);
  const message = error?.message ?? (typeof body === 'string' ? body : '');
  return Object.assign(new Error(message), { status, reason: error?.errors?.[0]?.reason });
}

function failureOf(error: unknown): Failure {
  const { status, reason, message }: { status?: number; reason?: string; message?: string } = Object(error);
  if (status === undefined) return {};
  // Drops the object's name from the message: with it, there is no room for the expiry date of a retention policy.
  const words = message
    ?.replace(/^Object '[^']*' is/, 'The object is')
    .replace(' and cannot be deleted or overwritten', '');
  return { status, name: reason, words };
}
