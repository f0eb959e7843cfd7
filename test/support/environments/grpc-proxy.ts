// An HTTP/2 proxy in front of a real member, with which a test holds or answers single calls.
import { once } from 'node:events';
import { connect, createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';

/** A hook that sees each gRPC call in the test proxy. It returns true for a call that must not be forwarded. */
export type Interceptor = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => boolean;

/** A callback that discards stream errors. */
const ignore = () => undefined;

/** Starts an HTTP/2 proxy in front of an etcd member, in which a test can hold or answer single gRPC calls. */
export async function startGrpcProxy(host: string, intercepts: Interceptor) {
  const server = createServer().on('session', (session) => {
    const upstream = connect(`http://${host}:2379`).on('error', ignore);
    upstream.on('close', () => session.destroy());
    session.on('close', () => upstream.destroy());
    session.on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
      if (intercepts(stream.on('error', ignore), headers)) return;
      if (upstream.closed || upstream.destroyed) return session.destroy();
      const forwarded = stream.pipe(upstream.request(headers).on('error', ignore));
      let trailers = {};
      stream.on('wantTrailers', () => stream.sendTrailers(trailers));
      forwarded.on('trailers', (each) => (trailers = each));
      forwarded.on('response', (response) => {
        if (stream.destroyed) return;
        const endStream = 'grpc-status' in response;
        stream.respond(response, { endStream, waitForTrailers: !endStream });
        forwarded.pipe(stream);
      });
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    server,
    url: `http://127.0.0.1:${Object(server.address()).port}`,
    [Symbol.dispose]: () => void server.close(),
  };
}

/** Whether a gRPC call is etcd's LeaseTimeToLive. */
export const isLeaseLookup = (headers: IncomingHttpHeaders) => headers[':path']?.endsWith('/LeaseTimeToLive') === true;

/** Fails each LeaseTimeToLive call with a timeout, as a follower does that cannot reach the peer port of its leader. */
export const failLeaseLookups: Interceptor = (stream, headers) => {
  if (isLeaseLookup(headers))
    stream.respond({ 'grpc-status': '14', 'grpc-message': 'etcdserver: request timed out' }, { endStream: true });
  return stream.headersSent;
};

/** Whether a gRPC call is a watch, and not the idle stream beside it. */
export const isWatch = (headers: IncomingHttpHeaders) =>
  headers[':path']?.endsWith('/Watch') === true && !('x-request-id' in headers);
