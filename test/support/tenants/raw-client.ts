// Requests that etcdctl cannot send, as one user of an etcd with http.
import { promisify } from 'node:util';
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { Client, credentials } from '@grpc/grpc-js';
import { RangeRequestSchema, RangeResponseSchema } from '../../../src/etcd/gen/rpc_pb.ts';
import { grpcMetadataOf } from '../../../src/etcd/login-calls.ts';

/**
 * The protobuf bytes of an explicitly empty `range_end` in a RangeRequest: field 2 with length 0. Most encoders leave
 * an empty field out.
 */
const emptyRangeEnd = Uint8Array.of(0x12, 0);

/** Logs in to an etcd over HTTP with a password. Returns a client for requests that etcdctl cannot send. */
export async function logIn(url: string, { user, password }: { readonly user: string; readonly password: string }) {
  const { token } = JSON.parse(await post(url, 'auth/authenticate', { name: user, password }));
  return {
    /** Through the JSON gateway. Resolves to the text of the answer, also of a refusal. */
    post: (path: string, body: object) => post(url, path, body, { authorization: token }),
    /** Resolves to the values. */
    async getWithEmptyRangeEnd(key: string): Promise<readonly string[]> {
      const request = toBinary(RangeRequestSchema, create(RangeRequestSchema, { key: Buffer.from(key) }));
      const answer = await range(url, token, Buffer.concat([request, emptyRangeEnd]));
      return fromBinary(RangeResponseSchema, answer).kvs.map(({ value }) => String(Buffer.from(value)));
    },
  };
}

/** Posts a request to etcd's JSON gateway, and resolves to the response text, also of an error. */
async function post(url: string, path: string, body: object, headers = {}): Promise<string> {
  return (await fetch(`${url}/v3/${path}`, { method: 'POST', body: JSON.stringify(body), headers })).text();
}

/** Sends raw bytes as a gRPC Range request to an etcd on loopback, and resolves to the raw response. */
async function range(url: string, token: string, request: Buffer): Promise<Buffer> {
  const client = new Client(`127.0.0.1:${new URL(url).port}`, credentials.createInsecure(), {
    'grpc.enable_http_proxy': 0,
  });
  const asIs = (bytes: Buffer) => bytes;
  const call = promisify((done: (error: Error | null, answer?: Buffer) => void) => {
    client.makeUnaryRequest('/etcdserverpb.KV/Range', asIs, asIs, request, grpcMetadataOf(token, false), done);
  });
  return (await call().finally(() => client.close())) ?? Buffer.alloc(0);
}
