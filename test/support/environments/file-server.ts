// A read-only HTTP server on loopback. It stands in for a public registry or a download site.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { listen } from './faulty-proxy.ts';
import type { BaseImage } from './registry.ts';

/** A running read-only HTTP server on loopback, which stands in for a registry or a download site. */
export interface FileServer extends AsyncDisposable {
  readonly port: number;
}

/** Starts a loopback HTTP server for `files`, the content by URL path. Other paths get the status `otherwise`. */
export async function serveFiles(files: ReadonlyMap<string, readonly Buffer[]>, otherwise = 404): Promise<FileServer> {
  const server = createServer((request, response) => {
    const pieces = files.get(request.url ?? '');
    response.writeHead(pieces === undefined ? otherwise : 200).end(Buffer.concat(pieces ?? []));
  });
  return {
    port: await listen(server),
    async [Symbol.asyncDispose]() {
      const closed = once(server.close(), 'close');
      server.closeAllConnections();
      await closed;
    },
  };
}

/** The manifests and blobs of an image, by the URL paths under which a registry serves them. */
export function registryFiles(repository: string, tag: string, { index, images }: BaseImage) {
  const file = (path: string, pieces: readonly Buffer[]) => [`/v2/${repository}/${path}`, pieces] as const;
  return new Map([
    file(`manifests/${tag}`, index.pieces),
    ...images.flatMap(({ manifest, config, layers }) => [
      file(`manifests/${manifest.digest}`, manifest.pieces),
      ...[config, ...layers].map(({ digest, pieces }) => file(`blobs/${digest}`, pieces)),
    ]),
  ]);
}
