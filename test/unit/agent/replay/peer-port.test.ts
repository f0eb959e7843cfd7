import { once } from 'node:events';
import { createServer } from 'node:http';
import { expect, test } from '@jest/globals';
import { RaftTransport } from '../../../../src/agent/replay/raft-transport.ts';
import type { ClientIdentity } from '../../../../src/etcd/credentials.ts';
import { createIssuer, peerName } from '../../../support/environments/standby-members.ts';

async function freePort(): Promise<number> {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  return Object(server.address()).port;
}

test('a port shows a renewed certificate, trusts a new CA, and keeps no large message', async () => {
  const url = `https://localhost:${await freePort()}`;
  const issued = async (name: string) => (await createIssuer(name))('peer', ['localhost', peerName]);
  const old = await issued('old');
  const renewed = await issued('new');
  let own = old;
  const heard: bigint[] = [];
  const tls = { identity: async () => own, peerName };
  using port = new RaftTransport({ ownURLs: [url], listenHost: '127.0.0.1', tls }, ({ term }) => heard.push(term) > 0);
  await port.listen();
  async function send(identity: ClientIdentity, term: bigint, bytes = 0) {
    using peer = new RaftTransport({ ownURLs: [], tls: { identity: async () => identity, peerName } }, () => true);
    return await peer.send(url, { term, entries: [{ data: new Uint8Array(bytes) }] }).catch(() => 'no connection');
  }
  expect([await send(old, 1n), await send(renewed, 2n)]).toEqual([204, 'no connection']);
  own = renewed;
  expect([await send(renewed, 3n), await send(renewed, 4n, 2 ** 21)]).toEqual([204, 204]);
  expect(heard).toEqual([1n, 3n]);
});

test('a refusal is reported at once, although etcd never ends its body', async () => {
  await using member = createServer(({ url }, response) => {
    if (url === '/members') response.end('[]');
    else response.writeHead(500).write('error processing raft message\n');
  }).listen(0, '127.0.0.1');
  await once(member, 'listening');
  const url = `http://127.0.0.1:${Object(member.address()).port}`;
  using port = new RaftTransport({ ownURLs: [] }, () => true);
  const sent = port.send(url, {});
  await once(member, 'request');
  await port.members(url);
  expect(await Promise.race([sent, Promise.resolve('still waiting')])).toBe(500);
});
