// A fake member behind etcd's two listeners: gRPC and /version for clients, and metrics. The HTTP/2 of Node.js serves
// gRPC: a server of grpc-js for each of 3,000 members would cost as much as the operator.
import { once } from 'node:events';
import { createServer as createPages, type Server as Pages } from 'node:http';
import { createServer as createCalls, type ServerHttp2Stream } from 'node:http2';
import { createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { status as codes } from '@grpc/grpc-js';
import { EtcdError } from '../../../src/errors.ts';
import { clientPort, metricsPort } from '../../../src/etcd/arguments.ts';
import type { Endpoint, Etcd } from '../../../src/etcd/etcd.ts';
import { rpcHandlers, metricsPage } from './member-calls.ts';

/**
 * A fake etcd member to serve over the network: its cluster, address and ID, and a callback for changes of the cluster.
 */
export interface ServedMember {
  readonly etcd: Etcd;
  readonly host: string;
  readonly memberID: bigint;
  /** A client has asked for a change of the cluster. */
  readonly onChange: () => void;
}

/**
 * Serves the fake member at its address. Resolves to a function that closes all sockets, as the end of a process does.
 */
export async function serveMember(served: ServedMember): Promise<() => void> {
  const at = { host: served.host, serverName: served.host };
  const grpc = createCalls().on('stream', (stream: ServerHttp2Stream, { ':path': path = '' }) => {
    const chunks: Buffer[] = [];
    stream.on('error', () => undefined).on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('end', () => void handleRpc(served, stream, path, Buffer.concat(chunks).subarray(prefixBytes)));
  });
  const pages = createHttpServer(served, at);
  const sockets = new Set<Socket>();
  const listener = () =>
    createServer({ noDelay: true }, (socket) => {
      sockets.add(socket.on('error', () => undefined).on('close', () => sockets.delete(socket)));
    });
  const clients = listener().on('connection', (socket) =>
    socket.once('data', (first: Buffer) => {
      socket.pause().unshift(first);
      if (first.toString('latin1', 0, 3) === 'PRI') grpc.emit('connection', socket);
      else pages.emit('connection', socket.resume());
    }),
  );
  const metrics = listener().on('connection', (socket) => pages.emit('connection', socket));
  const listening = [clients.listen(clientPort, at.host), metrics.listen(metricsPort, at.host)];
  await Promise.all(listening.map((server) => once(server, 'listening')));
  return () => {
    for (const server of listening) server.close();
    for (const socket of sockets) socket.destroy();
  };
}

/** Creates the HTTP server for a fake member's `/version` and metrics page. */
function createHttpServer({ etcd, memberID }: ServedMember, at: Endpoint): Pages {
  const version = async () => {
    const { clusterVersion } = await etcd.metrics(at);
    return JSON.stringify({ etcdcluster: clusterVersion === undefined ? 'not_decided' : `${clusterVersion}.0` });
  };
  return createPages(({ url }, response) => {
    (url === '/version' ? version() : metricsPage(etcd, at, memberID)).then(
      (page) => response.end(page),
      (error: unknown) => response.writeHead(500).end(String(error)),
    );
  });
}

/** The size of the prefix of each gRPC message, which holds the compression flag and the length. */
const prefixBytes = 5;
/** The HTTP/2 headers of each gRPC response. */
const grpcHeaders = { ':status': 200, 'content-type': 'application/grpc' };
/** How often a waiting gRPC call is tried again on a fake member that does not serve clients yet. */
const retryIntervalMs = 100;

/** Handles one gRPC call. A member that does not serve clients yet keeps their calls waiting, as etcd does. */
async function handleRpc(
  served: ServedMember,
  stream: ServerHttp2Stream,
  path: string,
  request: Buffer,
): Promise<void> {
  const { etcd, host, onChange } = served;
  const call = rpcHandlers.get(path);
  if (call === undefined) throw new Error(`the members of the fleet cannot answer ${path}`);
  if (call.isChange) onChange();
  while (isOpen(stream)) {
    try {
      return send(stream, await call.answer(etcd, { host, serverName: host }, request));
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      if (error.code !== 'DeadlineExceeded') return sendError(stream, error);
      await sleep(retryIntervalMs);
    }
  }
}

/** Whether an HTTP/2 stream is neither closed nor destroyed. */
const isOpen = ({ closed, destroyed }: ServerHttp2Stream): boolean => !closed && !destroyed;

/** Ends a gRPC call with this response message and the status OK. */
function send(stream: ServerHttp2Stream, message: Uint8Array): void {
  const prefix = Buffer.alloc(prefixBytes);
  prefix.writeUInt32BE(message.length, 1);
  stream.respond(grpcHeaders, { waitForTrailers: true });
  stream.once('wantTrailers', () => stream.sendTrailers({ 'grpc-status': codes.OK }));
  stream.end(Buffer.concat([prefix, message]));
}

/** Ends a call with etcd's error message, by which clients tell its errors apart. */
function sendError(stream: ServerHttp2Stream, { message }: EtcdError): void {
  stream.respond(
    { ...grpcHeaders, 'grpc-status': codes.UNAVAILABLE, 'grpc-message': encodeURI(message) },
    { endStream: true },
  );
}
