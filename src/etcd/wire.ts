// One gRPC request and its answer, or its stream of answers, with protobuf-es messages over grpc-js. Knows neither etcd
// nor retries.
import {
  create,
  fromBinary,
  toBinary,
  type DescMessage,
  type DescMethodServerStreaming,
  type DescMethodUnary,
  type MessageInitShape,
  type MessageShape,
} from '@bufbuild/protobuf';
import { Metadata, type Client, type ClientReadableStream } from '@grpc/grpc-js';

/** Sends one request. Rejects with grpc-js's ServiceError. `deadline` is a time in milliseconds. */
export function unaryCall<I extends DescMessage, O extends DescMessage>(
  client: Client,
  method: DescMethodUnary<I, O>,
  request: MessageInitShape<I>,
  options: { readonly deadline: number; readonly metadata: Metadata },
): Promise<MessageShape<O>> {
  const { promise, resolve, reject } = Promise.withResolvers<MessageShape<O>>();
  client.makeUnaryRequest(
    `/${method.parent.typeName}/${method.name}`,
    (message: MessageShape<I>) => Buffer.from(toBinary(method.input, message)),
    (bytes: Buffer) => fromBinary(method.output, bytes),
    create(method.input, request),
    options.metadata,
    { deadline: options.deadline },
    (error, answer) => {
      if (answer === undefined) reject(error ?? new Error(`${method.name} was answered without a message`));
      else resolve(answer);
    },
  );
  return promise;
}

/**
 * Opens a server stream. End it with `cancel()`: neither a loop that is left nor a closed client ends it at the server.
 */
export function serverStream<I extends DescMessage, O extends DescMessage>(
  client: Client,
  method: DescMethodServerStreaming<I, O>,
  request: MessageInitShape<I>,
  metadata = new Metadata(),
): ClientReadableStream<MessageShape<O>> {
  const stream = client.makeServerStreamRequest(
    `/${method.parent.typeName}/${method.name}`,
    (message: MessageShape<I>) => Buffer.from(toBinary(method.input, message)),
    (bytes: Buffer) => fromBinary(method.output, bytes),
    create(method.input, request),
    metadata,
  );
  // The reader gets the error. Without a listener, an error before the first read ends the process.
  stream.on('error', () => undefined);
  // Asks for the first message now. If a message comes before anybody asks, grpc-js never slows the server down again,
  // and keeps the whole stream in memory.
  stream.read(0);
  return stream;
}
