// The evaluator of NetworkPolicies, against the statements of the API reference, and the parser of connection tracking.
import { expect, test } from '@jest/globals';
import type { NetworkPolicy } from '../../../src/kube/objects.ts';
import { parseConntrack } from '../../support/e2e/connections.ts';
import { admits, type Connection } from '../../support/network-policies.ts';

const pod = (namespace: string, app: string) => ({ metadata: { namespace, labels: { app } } });
const db = pod('a', 'db');
const web = pod('a', 'web');
const elsewhere = pod('b', 'web');
const policy = (ingress: object[], more: object = {}): NetworkPolicy => ({
  metadata: { namespace: 'a' },
  spec: { podSelector: { matchLabels: { app: 'db' } }, ingress, ...more },
});
const from = (...peers: object[]) => [policy([{ from: peers }])];
const onPorts = (...ports: object[]) => [policy([{ ports }])];
const ofApp = (operator: string, ...values: string[]) => ({
  podSelector: { matchExpressions: [{ key: 'app', operator, values }] },
});
const isWeb = ofApp('In', 'web');
const inB = { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'b' } } };
const block = { ipBlock: { cidr: '192.0.2.0/24', except: ['192.0.2.128/25'] } };

test.each<[string, readonly NetworkPolicy[], Partial<Connection>, boolean]>([
  ['no policy admits everything', [], {}, true],
  ['a policy without rules admits nothing', [policy([])], {}, false],
  ['a policy does not apply to other Pods', [policy([])], { to: web }, true],
  ['a policy does not apply to other namespaces', [policy([])], { to: pod('b', 'db') }, true],
  ['a policy for egress does not apply', [policy([], { policyTypes: ['Egress'] })], {}, true],
  ['an empty from admits everybody', from(), { from: '192.0.2.1' }, true],
  ['policies add up', [policy([]), ...from(isWeb)], {}, true],
  ['a Pod selector alone means the same namespace', from(isWeb), { from: elsewhere }, false],
  ['an empty namespace selector means all namespaces', from({ namespaceSelector: {} }), { from: elsewhere }, true],
  ['a namespace selector leaves out the own namespace', from(inB), {}, false],
  ['both selectors of one peer must match', from({ ...inB, ...isWeb }), { from: pod('b', 'db') }, false],
  ['one of two peers is enough', from(inB, isWeb), { from: pod('b', 'db') }, true],
  ['NotIn refuses a listed value', from(ofApp('NotIn', 'web')), {}, false],
  [
    'NotIn matches a Pod without the label',
    from(ofApp('NotIn', 'web')),
    { from: { metadata: { namespace: 'a' } } },
    true,
  ],
  ['Exists matches any value', from(ofApp('Exists')), {}, true],
  ['DoesNotExist refuses any value', from(ofApp('DoesNotExist')), {}, false],
  ['a block admits its addresses', from(block), { from: '192.0.2.1' }, true],
  ['a block leaves out its exceptions', from(block), { from: '192.0.2.200' }, false],
  ['a selector matches no address', from({ namespaceSelector: {} }), { from: '192.0.2.1' }, false],
  ['another port is closed', onPorts({ port: 81 }), {}, false],
  ['another protocol is closed', onPorts({ port: 80, protocol: 'UDP' }), {}, false],
  ['a range includes its end', onPorts({ port: 70, endPort: 80 }), {}, true],
])('%s', (_, policies, connection, isAdmitted) => {
  expect(admits(policies, { from: web, to: db, port: 80, ...connection })).toBe(isAdmitted);
});

test('a connection through a Service ends at the Pod that replies', () => {
  const table = [
    'ipv4     2 tcp      6 86399 ESTABLISHED src=10.244.1.5 dst=10.96.3.3 sport=40000 dport=80 src=10.244.2.7 dst=10.244.1.5 sport=2379 dport=40000 [ASSURED] mark=0 use=2',
    'ipv4     2 udp      17 29 src=10.244.1.5 dst=10.96.0.10 sport=5000 dport=53 src=10.244.1.2 dst=10.244.1.5 sport=53 dport=5000 mark=0 use=2',
  ];
  expect(parseConntrack(table.join('\n'))).toEqual([
    { from: '10.244.1.5', fromPort: 40000, to: '10.244.2.7', port: 2379 },
  ]);
});
