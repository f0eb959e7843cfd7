// The feeder is a peer of the members, so it must accept and refuse the same certificates of an issuer.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, test } from '@jest/globals';
import { RaftTransport } from '../../../../src/agent/replay/raft-transport.ts';
import { peerFiles, peerNamesOf } from '../../../support/builders/company-pki.ts';
import { get } from 'node:https';
import { secureContextOf } from '../../../../src/etcd/credentials.ts';

function identityOf(cluster: string) {
  const { 'tls.crt': certificate, 'tls.key': key, 'ca.crt': authorities } = peerFiles(cluster, 'prod');
  return { certificate, key, authorities };
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = Object(server.address());
  await once(server.close(), 'close');
  return port;
}

test.each([
  ['shop', 200],
  ['other', 401],
])('the feeder of shop, with an intermediate CA alone, answers the cluster %s with %d', async (cluster, status) => {
  const port = await freePort();
  const [peerName = ''] = peerNamesOf('shop', 'prod');
  const tls = { identity: () => Promise.resolve(identityOf('shop')), peerName };
  using transport = new RaftTransport({ ownURLs: [`https://127.0.0.1:${String(port)}`], tls }, () => true);
  await transport.listen();
  const secured = {
    servername: 'shop-feeder.prod.svc.cluster.local',
    secureContext: secureContextOf(identityOf(cluster)),
  };
  const [answer] = await once(
    get({ host: '127.0.0.1', port, path: '/raft/probing', agent: false, ...secured }),
    'response',
  );
  expect(answer.statusCode).toBe(status);
});
