// How tests ask the keeper, which owns all mounts, to break a volume with a size: HTTP on a Unix socket of the run.
// A request names a PersistentVolume, never a path.
import { once } from 'node:events';
import { createServer, request, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';

import { errorMessage } from '../../../src/errors.ts';
import type { LoopVolume, MountFault } from './loop-volume.ts';

/** The methods of `LoopVolume` explain the actions. */
export type VolumeFaultRequest = { readonly volume: string } & (
  | { readonly action: 'fail'; readonly fault: MountFault; readonly permanent: boolean }
  | { readonly action: 'repair' | 'cutPower' }
);

export async function serveVolumeFaults(socketPath: string, volumes: ReadonlyMap<string, LoopVolume>): Promise<void> {
  const server = createServer((incoming, response) => {
    text(incoming)
      .then((body) => perform(JSON.parse(body), volumes))
      .then(
        () => response.end(),
        (error: unknown) => response.writeHead(500).end(errorMessage(error)),
      );
  });
  await once(server.listen(socketPath), 'listening');
}

function perform(asked: VolumeFaultRequest, volumes: ReadonlyMap<string, LoopVolume>): Promise<void> {
  const volume = volumes.get(asked.volume);
  if (volume === undefined) throw new Error(`${asked.volume} is not a volume of the class sized`);
  return asked.action === 'fail' ? volume.fail(asked.fault, asked.permanent) : volume[asked.action]();
}

/** Resolves when the keeper has performed the request. */
export async function requestVolumeFault(socketPath: string, asked: VolumeFaultRequest): Promise<void> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request({ socketPath, method: 'POST', agent: false }, resolve).on('error', reject).end(JSON.stringify(asked));
  });
  const problem = await text(response);
  if (response.statusCode !== 200) throw new Error(problem);
}
