import { expect, test } from '@jest/globals';
import { clientURLsOf } from '../../../../src/agent/standby/member-urls.ts';
import { clientURL, peerURL } from '../../../../src/controllers/cluster/desired/names.ts';
import { cluster } from '../../controllers/cluster/desired/example.ts';

const shared = 'https://etcd.example.com:443';

test.each([
  [peerURL(cluster, 'shop-abcde'), [clientURL(cluster, 'shop-abcde', 'https:')]],
  ['http://etcd-0.peers.prod.svc.cluster.local:2380', ['https://etcd-0.peers.prod.svc.cluster.local:2379']],
  ['https://[2001:db8::1]:2380', ['https://[2001:db8::1]:2379']],
  ['http://localhost:2380', []],
  ['http://192.0.2.1:2480', []],
])('a member with the peer URL %s and a shared client URL is also looked for at %j', (peer, own) => {
  const member = { peerURLs: [peer], clientURLs: [shared] };
  const unstarted = { peerURLs: [], clientURLs: [] };
  expect(clientURLsOf(member, [member, member, unstarted], false)).toEqual([...own, shared]);
});

test('a member that advertises a URL of its own is looked for nowhere else', () => {
  const member = { peerURLs: ['http://192.0.2.1:2380'], clientURLs: ['https://one:2379', shared] };
  expect(clientURLsOf(member, [member, { ...member, clientURLs: [shared] }], false)).toEqual(member.clientURLs);
});
