// An HTTP/2 proxy in front of a real member, with which a test holds or answers single calls.
import { once } from 'node:events';
import { connect, createServer, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';

/** Returns true for a call that is not forwarded. */
export type Interceptor = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => boolean;

const ignore = () => undefined;

export async function startGrpcProxy(host: string, intercepts: Interceptor) {
  const server = createServer().on('session', (session) => {
    const upstream = connect(`http://${host}:2379`).on('error', ignore);
    session.on('close', () => upstream.destroy());
    session.on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
      if (intercepts(stream.on('error', ignore), headers)) return;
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
  return { url: `http://127.0.0.1:${Object(server.address()).port}`, [Symbol.dispose]: () => void server.close() };
}

export const isLookup = (headers: IncomingHttpHeaders) => headers[':path']?.endsWith('/LeaseTimeToLive') === true;

/** Answers as a follower that cannot reach the peer port of its leader. */
export const failLeaseLookups: Interceptor = (stream, headers) => {
  if (isLookup(headers))
    stream.respond({ 'grpc-status': '14', 'grpc-message': 'etcdserver: request timed out' }, { endStream: true });
  return stream.headersSent;
};
