// The calls of health probes, which are most of the work for idle clusters. They use the socket of grpc-js directly,
// for less CPU. grpc-js still connects, and makes the calls of the observation that follows a failed probe.
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import type { Client } from '@grpc/grpc-js';
import { maxMemberResponseBytes } from './bounded-text.ts';
import { RawGrpcSession } from './raw-grpc.ts';
import { unaryCall } from './wire.ts';

/** The session that each client has used for its last probe. */
const sessions = new WeakMap<Client, RawGrpcSession>();

/** Like `unaryCall`, but any call can fail if the member knows no leader. */
export const probeCall: typeof unaryCall = async (client, method, request, { deadline, metadata }) => {
  const session = sessions.get(client);
  if (session === undefined || session.isClosed) {
    using _ = RawGrpcSession.ofCall(metadata, (found) => sessions.set(client, found));
    return await unaryCall(client, method, request, { deadline, metadata });
  }
  const raw = {
    method: `${method.parent.name}/${method.name}`,
    token: metadata.get('token')[0]?.toString(),
    message: toBinary(method.input, create(method.input, request)),
  };
  return fromBinary(method.output, await session.unary(raw, { deadline, maxResponseBytes: maxMemberResponseBytes }));
};
