// What the client does about an address that says nothing. What it does about a real etcd is in the contract suite.
import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import { create, toBinary, type DescMethodUnary } from '@bufbuild/protobuf';
import { Server as GrpcServer, ServerCredentials } from '@grpc/grpc-js';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { createEtcd } from '../../../src/etcd/client.ts';
import type { Endpoint, Etcd } from '../../../src/etcd/etcd.ts';
import { Maintenance } from '../../../src/etcd/gen/rpc_pb.ts';

describe('an address that accepts and says nothing', () => {
  let server: Server;
  let sockets: Socket[];
  let at: Endpoint;
  let calls: [string, string][];
  let etcd: Etcd;
  const clientWith = (silence: number): Etcd =>
    createEtcd({
      observeCall: (call, _, code) => calls.push([call, code]),
      deadlines: { read: 150, change: 150, silence },
    });

  beforeEach(async () => {
    sockets = [];
    server = createServer((socket) => sockets.push(socket.resume())).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const port = portOf(server);
    at = { host: '127.0.0.1', serverName: 'a', port, metricsPort: port };
    calls = [];
    etcd = clientWith(3_600_000);
  });

  afterEach(() => {
    etcd.close();
    for (const socket of sockets) socket.destroy();
    server.close();
  });

  test('is given up at the deadline, whatever is called', async () => {
    const all = [etcd.status(at), etcd.members(at), etcd.promote(at, 1n)];
    const more = [etcd.addLearner(at, 'x'), etcd.removeMember(at, 1n), etcd.moveLeader(at, 1n), etcd.metrics(at)];
    const ends = await Promise.allSettled([...all, ...more]);
    expect(ends.map((end) => end.status === 'rejected' && end.reason.code)).toEqual(Array(7).fill('DeadlineExceeded'));
    expect(calls.map(([, code]) => code)).toEqual(Array(7).fill('DeadlineExceeded'));
    expect(calls.map(([call]) => call)).toContain('moveLeader');
  });

  test('keeps its connection until the silence has lasted long enough', async () => {
    for (let i = 0; i < 3; i += 1) await expect(etcd.status(at)).rejects.toMatchObject({ code: 'DeadlineExceeded' });
    expect(sockets).toHaveLength(1);
  });

  test('gets a new connection after that', async () => {
    const impatient = clientWith(0);
    await expect(impatient.status(at)).rejects.toMatchObject({ code: 'DeadlineExceeded' });
    const second = once(server, 'connection');
    await expect(impatient.status(at)).rejects.toMatchObject({ code: 'DeadlineExceeded' });
    await second;
    impatient.close();
  });

  test('no longer counts as refusing after it did', async () => {
    server.close();
    await expect(etcd.status(at)).rejects.toMatchObject({ code: 'ConnectionRefused' });
    server = createServer((socket) => sockets.push(socket.resume())).listen(at.port, '127.0.0.1');
    await once(server, 'listening');
    await expect(etcd.status(at)).rejects.toMatchObject({ code: 'DeadlineExceeded' });
  });

  test('is waited for no longer once it is forgotten', async () => {
    const call = etcd.status({ ...at, host: 'localhost' });
    const forgotten = etcd.status(at);
    await once(server, 'connection');
    etcd.forget('127.0.0.1');
    await expect(forgotten).rejects.toMatchObject({ code: 'Unavailable' });
    await expect(call).rejects.toMatchObject({ code: 'DeadlineExceeded' });
  });
});

test('an IPv6 address is dialled as one', async () => {
  const server = createServer((socket) => socket.destroy()).listen(0, '::1');
  const listening = await once(server, 'listening').then(
    () => true,
    () => false, // a machine without IPv6
  );
  const etcd = createEtcd();
  if (listening) {
    const port = portOf(server);
    const connected = once(server, 'connection');
    await expect(etcd.status({ host: '::1', serverName: 'a', port })).rejects.toMatchObject({
      code: 'ConnectionEnded',
    });
    await connected;
  }
  etcd.close();
  server.close();
});

test('the answer to a defragmentation says nothing about the member', async () => {
  const clusterID = 7n;
  const memberID = 8n;
  const { status, defragment } = Maintenance.method;
  const server = new GrpcServer();
  answer(
    server,
    status,
    toBinary(status.output, create(status.output, { header: { clusterId: clusterID, memberId: memberID } })),
  );
  answer(server, defragment, new Uint8Array());
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
      error === null ? resolve(bound) : reject(error),
    );
  });
  const etcd = createEtcd();
  const at = { host: '127.0.0.1', serverName: 'a', port, clusterID, memberID };
  await expect(etcd.defragment(at)).resolves.toBeUndefined();
  await expect(etcd.defragment({ ...at, memberID: 9n })).rejects.toMatchObject({ code: 'WrongMember' });
  etcd.close();
  server.forceShutdown();
});

/** The same bytes to each request. */
function answer(server: GrpcServer, { parent, name }: DescMethodUnary, bytes: Uint8Array): void {
  const raw = (value: Buffer): Buffer => value;
  const codec = { requestSerialize: raw, requestDeserialize: raw, responseSerialize: raw, responseDeserialize: raw };
  const method = {
    path: `/${parent.typeName}/${name}`,
    requestStream: false,
    responseStream: false,
    ...codec,
  } as const;
  server.addService(
    { [name]: method },
    { [name]: (_: unknown, done: (error: null, value: Buffer) => void) => done(null, Buffer.from(bytes)) },
  );
}

function portOf(server: Server): number {
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}
