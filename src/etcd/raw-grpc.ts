// gRPC on bytes, over the HTTP/2 session of a grpc-js client. grpc-js holds each message whole and twice, and a watch response can have gigabytes.
// It also needs three times the CPU for a call. A second connection is no option: behind a Service, it could lead to another member or cluster.
import { randomUUID } from 'node:crypto';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { constants, type ClientHttp2Session, type ClientHttp2Stream, type IncomingHttpHeaders } from 'node:http2';
import { unescape } from 'node:querystring';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Metadata, status, type Client } from '@grpc/grpc-js';

/** A flag and the length, before each message. */
export const grpcPrefixBytes = 5;

/** A stream holds so many bytes for its reader. Then flow control stops the server. */
const readAheadBytes = 2 ** 20;

/** One request. `method`: such as `KV/Txn`. */
export interface RawRequest {
  readonly method: string;
  readonly message: Uint8Array;
  readonly token: string | undefined;
}

/** The limits of a unary call. `deadline` is a time in milliseconds. */
export interface CallLimits {
  readonly deadline: number;
  readonly maxResponseBytes?: number;
}

/** A response has more than `maxResponseBytes`. */
export class ResponseTooLarge extends Error {
  override readonly name = 'ResponseTooLarge';
}

/** A gRPC status, in the shape of the errors of grpc-js. */
export class GrpcStatusError extends Error {
  readonly code: status;
  readonly details: string;
  constructor(code: status, details: string) {
    super(details);
    this.code = code;
    this.details = details;
  }
}

/** Node publishes each new HTTP/2 stream here. grpc-js has no other public way to its session. */
const streamCreatedChannel = 'http2.client.stream.created';
const markerHeader = 'x-request-id';

/** Sends encoded requests over one socket, and never reconnects. Each request fails if the member has no leader. */
export class RawGrpcSession implements Disposable {
  readonly #session: ClientHttp2Session;
  readonly #authority: string;
  readonly #release: () => void;
  readonly #streams = new Set<ClientHttp2Stream>();

  private constructor(session: ClientHttp2Session, authority: string, release: () => void) {
    this.#session = session;
    this.#authority = authority;
    this.#release = release;
    // A member that shuts down waits for open streams.
    session.once('goaway', () => this[Symbol.dispose]());
  }

  /** Opens a watch stream without a request through grpc-js. That reveals the session, and grpc-js keeps sending keepalive pings. */
  static async open(client: Client): Promise<RawGrpcSession> {
    const marker = randomUUID();
    const metadata = new Metadata();
    metadata.set(markerHeader, marker);
    const { promise, resolve, reject } = Promise.withResolvers<readonly [ClientHttp2Session, string]>();
    const onCreated = (event: unknown): void => {
      const { stream, headers }: { stream: ClientHttp2Stream; headers: IncomingHttpHeaders } = Object(event);
      if (String(headers[markerHeader]) === marker) resolve([Object(stream.session), String(headers[':authority'])]);
    };
    subscribe(streamCreatedChannel, onCreated);
    try {
      const same = (bytes: Buffer) => bytes;
      const idle = client.makeBidiStreamRequest('/etcdserverpb.Watch/Watch', same, same, metadata).on('error', reject);
      return new RawGrpcSession(...(await promise), () => idle.cancel());
    } finally {
      unsubscribe(streamCreatedChannel, onCreated);
    }
  }

  get isClosed(): boolean {
    return this.#session.closed || this.#session.destroyed;
  }

  /** Resolves to the response message. */
  unary(request: RawRequest, { deadline, maxResponseBytes = Infinity }: CallLimits): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      const leftMs = Math.floor(deadline - Date.now());
      if (leftMs <= 0) throw deadlineError();
      const chunks: Buffer[] = [];
      let bytes = 0;
      const stream = this.#start(request, { 'grpc-timeout': `${leftMs}m` }, (error) => {
        clearTimeout(timer);
        if (error === undefined) resolve(Buffer.concat(chunks).subarray(grpcPrefixBytes));
        else reject(error);
      });
      const fail = (error: Error): void => {
        reject(error);
        cancel(stream);
      };
      const timer = setTimeout(() => fail(deadlineError()), leftMs);
      stream.on('data', (chunk: Buffer) => {
        chunks.push(chunk);
        bytes += chunk.length;
        if (bytes > maxResponseBytes) fail(new ResponseTooLarge());
      });
      stream.end(withPrefix(request.message));
    });
  }

  /** Yields all bytes of the responses that have arrived, with their prefixes. Ends only with an error. */
  async *stream(request: RawRequest): AsyncGenerator<readonly Buffer[], never> {
    const chunks: Buffer[] = [];
    let bytes = 0;
    let failure: Error | undefined;
    let arrival = Promise.withResolvers<void>();
    const stream = this.#start(request, {}, (error) => {
      failure = error ?? new GrpcStatusError(status.UNAVAILABLE, 'the member has ended the stream');
      arrival.resolve();
    });
    stream.on('data', (chunk: Buffer) => {
      if (chunks.push(chunk) === 1) arrival.resolve();
      bytes += chunk.length;
      if (bytes >= readAheadBytes) stream.pause();
    });
    stream.write(withPrefix(request.message));
    try {
      for (;;) {
        if (failure !== undefined && chunks.length === 0) throw failure;
        await arrival.promise;
        // Lets Node read the rest of the socket.
        await nextTurn();
        arrival = Promise.withResolvers();
        bytes = 0;
        stream.resume();
        yield chunks.splice(0);
      }
    } finally {
      cancel(stream);
    }
  }

  [Symbol.dispose](): void {
    this.#release();
    for (const stream of this.#streams) cancel(stream);
  }

  #start({ method, token }: RawRequest, more: object, onEnd: (error: Error | undefined) => void): ClientHttp2Stream {
    if (this.isClosed) throw statusError({});
    const stream = this.#session.request({
      ':method': 'POST',
      ':path': `/etcdserverpb.${method}`,
      ':authority': this.#authority,
      'content-type': 'application/grpc',
      te: 'trailers',
      hasleader: 'true',
      token,
      ...more,
    });
    this.#streams.add(stream);
    let last: IncomingHttpHeaders = {};
    const onHeaders = (headers: IncomingHttpHeaders) => (last = headers);
    const finish = (): void => {
      if (this.#streams.delete(stream)) onEnd(last['grpc-status'] === '0' ? undefined : statusError(last));
    };
    return stream
      .on('response', onHeaders)
      .on('trailers', onHeaders)
      .on('error', finish)
      .on('end', finish)
      .on('close', finish);
  }
}

/** Ends a stream at once, also if its socket accepts no more bytes. */
function cancel(stream: ClientHttp2Stream): void {
  stream.close(constants.NGHTTP2_CANCEL);
  stream.destroy();
}

const deadlineError = () => new GrpcStatusError(status.DEADLINE_EXCEEDED, 'no answer within the deadline');

const statusCodes = Object.values(status).filter((code) => typeof code === 'number');

/** The error in the trailers of a stream. Without a status, the stream was cut off. */
const statusError = (trailers: IncomingHttpHeaders): GrpcStatusError =>
  new GrpcStatusError(
    statusCodes.find((code) => String(code) === trailers['grpc-status']) ?? status.UNAVAILABLE,
    unescape(String(trailers['grpc-message'] ?? 'the connection has ended')),
  );

/** A message as gRPC sends it: uncompressed, behind its length. */
export function withPrefix(message: Uint8Array): Buffer {
  const framed = Buffer.allocUnsafe(grpcPrefixBytes + message.length);
  framed.writeUIntBE(message.length, 0, grpcPrefixBytes);
  framed.set(message, grpcPrefixBytes);
  return framed;
}
