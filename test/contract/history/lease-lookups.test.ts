/**
 * A batch of TTL lookups, behind an HTTP/2 proxy that disturbs one of them.
 *
 * @level core
 * @builds etcd-3.6
 */
import type { ServerHttp2Stream } from 'node:http2';
import { create, toBinary } from '@bufbuild/protobuf';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { MemberConnection } from '../../../src/agent/history/follow/member-connection.ts';
import { EtcdConnection } from '../../../src/etcd/connection.ts';
import { LeaseTimeToLiveResponseSchema } from '../../../src/etcd/gen/stream_pb.ts';
import { toEtcdError } from '../../../src/etcd/grpc-errors.ts';
import { withPrefix } from '../../../src/etcd/raw-grpc.ts';
import { gateway } from '../../support/environments/gateway.ts';
import { isLeaseLookup, startGrpcProxy } from '../../support/environments/grpc-proxy.ts';
import { Recording } from '../../support/environments/recording.ts';

let recording: Recording;
let header: { readonly clusterId: bigint; readonly memberId: bigint };

beforeAll(async () => {
  recording = await Recording.open('3.6');
  await recording.startMembers();
  const { clusterID, memberID } = (await recording.env.etcd.status(recording.first)).header;
  header = { clusterId: clusterID, memberId: memberID };
  for (const ID of [1, 2, 3]) await gateway(recording.first, 'lease/grant', { ID, TTL: 100 * ID });
});

afterAll(() => recording[Symbol.asyncDispose]());

/** Looks up the leases 1 to 4. `answerLast` takes the place of the member for the last one. */
async function lookUp(answerLast?: (stream: ServerHttp2Stream) => void, timeoutMs = 30_000) {
  let lookups = 0;
  using proxy = await startGrpcProxy(recording.first.host, (stream, headers) => {
    if (answerLast === undefined || !isLeaseLookup(headers) || ++lookups < 4) return false;
    answerLast(stream.resume());
    return true;
  });
  const { hostname: host, port } = new URL(proxy.url);
  const at = { host, serverName: host, port: Number(port), clusterID: header.clusterId };
  using connection = new MemberConnection(at, header.memberId, new EtcdConnection(at, undefined));
  const ttls: Record<string, number> = {};
  const code = await connection
    .readGrantedTTLs([1n, 2n, 3n, 4n], Date.now() + timeoutMs, (lease, ttl) => (ttls[String(lease)] = Number(ttl)))
    .catch((error: unknown) => toEtcdError('the member', error).code);
  return { ttls, code };
}

test('each lease gets its own TTL, and an unknown one zero', async () => {
  expect(await lookUp()).toEqual({ ttls: { 1: 100, 2: 200, 3: 300, 4: 0 }, code: undefined });
});

test('the answers before a deadline count', async () => {
  expect(await lookUp(() => undefined, 3_000)).toEqual({ ttls: { 1: 100, 2: 200, 3: 300 }, code: 'DeadlineExceeded' });
});

const noLeader = { 'grpc-status': '14', 'grpc-message': 'etcdserver: no leader' };

test.each<[string, string, (stream: ServerHttp2Stream) => void]>([
  ['an error in the headers', 'NoLeader', (stream) => stream.respond(noLeader, { endStream: true })],
  [
    'an error in the trailers',
    'NoLeader',
    (stream) => {
      stream.respond({}, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers(noLeader)).end();
    },
  ],
  [
    'a message without its last field',
    'Unavailable',
    (stream) => {
      const response = create(LeaseTimeToLiveResponseSchema, { header, grantedTTL: 100n });
      stream.respond();
      stream.end(withPrefix(toBinary(LeaseTimeToLiveResponseSchema, response)).subarray(0, -2));
    },
  ],
  ['a reset', 'Unavailable', (stream) => stream.destroy(new Error('reset'))],
])('%s fails the batch, and is no TTL', async (_, expected, answer) => {
  const { ttls, code } = await lookUp(answer);
  expect([code, ttls['4']]).toEqual([expected, undefined]);
});
