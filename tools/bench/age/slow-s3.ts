// As much of S3 as an agent needs before its download, over a store in memory. Each answer takes 100 ms.
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { MemoryStore } from '../../../test/support/fakes/memory-store.ts';

const latencyMs = 100;
const pageSize = 1_000;

/** Starts the server. `onRequest` gets the name of each object that is read or written, and '' for a list. */
export async function startSlowS3(store: MemoryStore, onRequest: (method: string, name: string) => void) {
  const server = createServer((request, response) => {
    const url = new URL(request.url ?? '', 'http://localhost');
    const name = decodeURIComponent(url.pathname).split('/').slice(2).join('/');
    onRequest(request.method ?? '', name);
    const answering = name === '' ? listPage(store, url.searchParams) : answerObject(store, request, name);
    void Promise.all([answering, sleep(latencyMs)]).then(
      ([body]) => {
        // Without `writeHead`, the answer has its length. Otherwise the agent asks again for the rest.
        response.statusCode = body === undefined ? 404 : 200;
        return response.end(body ?? '<Error><Code>NoSuchKey</Code></Error>');
      },
      () => response.destroy(),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    endpoint: `http://127.0.0.1:${String(Object(server.address()).port)}`,
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}

async function answerObject({ objects }: MemoryStore, request: IncomingMessage, name: string) {
  if (request.method === 'GET') return objects.get(name);
  if (request.method === 'PUT') objects.set(name, await buffer(request));
  if (request.method === 'DELETE') objects.delete(name);
  return '';
}

async function listPage(store: MemoryStore, query: URLSearchParams): Promise<string> {
  const all = await store.list(query.get('prefix') ?? '');
  const first = Number(query.get('continuation-token'));
  const next = first + pageSize;
  const others = `<LastModified>2026-01-01T00:00:00.000Z</LastModified><ETag>"${'0'.repeat(32)}"</ETag><StorageClass>STANDARD</StorageClass>`;
  const contents = all
    .slice(first, next)
    .map(({ name, size }) => `<Contents><Key>${name}</Key><Size>${size}</Size>${others}</Contents>`);
  const more = next < all.length ? `<NextContinuationToken>${next}</NextContinuationToken>` : '';
  return `<ListBucketResult><IsTruncated>${next < all.length}</IsTruncated>${more}${contents.join('')}</ListBucketResult>`;
}
