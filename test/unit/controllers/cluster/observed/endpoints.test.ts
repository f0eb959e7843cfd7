// Which Pods count as endpoints of the client Service.
import { expect, test } from '@jest/globals';
import { endpointFacts, expectedEndpoints } from '../../../../../src/controllers/cluster/observed/endpoints.ts';
import type { EndpointSlice, Pod } from '../../../../../src/kube/objects.ts';

const pod: Pod = {
  metadata: { uid: 'new', labels: { role: 'voter' } },
  status: { podIP: '10.0.0.1', conditions: [{ type: 'Ready', status: 'True' }] },
};

const slice = (address: string, uid = 'new', conditions = {}): EndpointSlice => ({
  addressType: address.includes(':') ? 'IPv6' : 'IPv4',
  endpoints: [{ addresses: [address], conditions, targetRef: { uid } }],
});

test.each<[string, EndpointSlice[], boolean]>([
  ['no slice', [], false],
  ['the second of two slices', [slice('10.0.0.2', 'other'), slice('10.0.0.1')], true],
  ['an endpoint that is not ready', [slice('10.0.0.1', 'new', { ready: false })], false],
  ['an earlier address of the Pod', [slice('10.0.0.2'), slice('fd00::2')], false],
  ['an earlier Pod with the same address', [slice('10.0.0.1', 'old')], true],
  ['only the other IP family', [slice('fd00::1')], true],
  ['an earlier Pod in the other IP family', [slice('fd00::1', 'old')], false],
])('%s', (_, slices, isPresent) => {
  expect(endpointFacts([pod], slices).missing).toEqual(isPresent ? [] : ['new']);
});

test('only a Pod that the Service selects is expected', () => {
  const services = [undefined, {}, ...['learner', 'voter'].map((role) => ({ spec: { selector: { role } } }))];
  expect(services.map((service) => expectedEndpoints(service, [pod]).length)).toEqual([0, 0, 0, 1]);
});
