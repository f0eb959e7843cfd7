// NO_PROXY in the container of etcd, and the warning where it is not the operator's.
import { describe, expect, test } from '@jest/globals';
import type { V1EnvVar } from '@kubernetes/client-node';
import { desiredPod } from '../../../../../src/controllers/cluster/desired/pod.ts';
import { podFacts } from '../../../../../src/controllers/cluster/observed/pod.ts';
import { warningsOf } from '../../../../../src/controllers/cluster/report/warnings.ts';
import type { EtcdClusterSpec } from '../../../../../src/crd/schema/etcdcluster.ts';
import type { Raw } from '../../../../../src/kube/objects.ts';
import { withoutUndefined } from '../../../../../src/values/without-undefined.ts';
import { member, members, observed, pod, voter } from '../../../../support/builders/observed.ts';
import { lintMessages } from '../../../../support/wording.ts';
import { examplePod, exampleSpec } from './example.ts';

type Env = readonly Raw<V1EnvVar>[];

const { etcd } = exampleSpec();
const tracing = { ...etcd, tracing: { endpoint: 'collector.example.com:4317', samplingRatePerMillion: 1 } };
const proxy = { name: 'https_proxy', value: 'http://proxy:3128' };
const valueFrom = { configMapKeyRef: { name: 'proxy', key: 'exceptions' } };

const envOf = (spec: Partial<EtcdClusterSpec>): Env =>
  desiredPod({ ...examplePod(), spec: exampleSpec(spec) }).spec?.containers[0]?.env ?? [];

const noProxyOf = (spec: Partial<EtcdClusterSpec>): Env => envOf(spec).filter(({ name }) => /^no_proxy$/i.test(name));

const both = (value: string): Env => ['NO_PROXY', 'no_proxy'].map((name) => ({ name, value }));

describe('NO_PROXY of etcd', () => {
  test('has every host, also where the spec has no proxy', () => {
    expect(noProxyOf({})).toEqual(both('*'));
  });

  test('keeps the entries of the user, from both spellings', () => {
    const env = [
      { name: 'no_proxy', value: 'a,b' },
      { name: 'NO_PROXY', value: 'b,c' },
    ];
    expect(noProxyOf({ pod: { env } })).toEqual(both('a,b,c,*'));
  });

  test.each([tracing, { ...etcd, extraArgs: { 'enable-distributed-tracing': 'true' } }])(
    'leaves the proxy to a collector of traces',
    (settings) => expect(noProxyOf({ etcd: settings })).toEqual(both('.svc,.svc.cluster.local,0.0.0.0')),
  );

  test('keeps a variable with valueFrom, and has its entries in the other spelling', () => {
    const given = { name: 'no_proxy', valueFrom };
    expect(noProxyOf({ pod: { env: [given] } })).toEqual([given, { name: 'NO_PROXY', value: '$(no_proxy),*' }]);
  });
});

describe('the warning NoProxyOverridden', () => {
  function warningsFor(env: Env) {
    const { proxyExceptions } = podFacts({ spec: { containers: [{ name: 'etcd', env: [...env] }] } });
    const one = member('a', voter(), pod(withoutUndefined({ proxyExceptions })));
    return warningsOf(observed(members(one))).filter(({ reason }) => reason === 'NoProxyOverridden');
  }

  test.each(
    Object.entries({
      'admission adds its own list': [...envOf({}), proxy, { name: 'NO_PROXY', value: '.svc,0.0.0.0' }],
      'the list lacks the address of the gateway': [proxy, ...both('localhost,.svc,.cluster.local')],
      'valueFrom sets the list': envOf({ pod: { env: [proxy, { name: 'NO_PROXY', valueFrom }] } }),
      'there is no list': [{ name: 'HTTP_PROXY', valueFrom }],
    }),
  )('appears if %s', (_, env) => {
    expect(warningsFor(env)).toHaveLength(1);
    expect(lintMessages(warningsFor(env)[0])).toEqual([]);
  });

  test.each(
    Object.entries({
      'the list of the operator': [...envOf({}), proxy],
      'that list with tracing': [...envOf({ etcd: tracing }), proxy],
      'another list that has the cluster': [proxy, { name: 'no_proxy', value: 'cluster.local, 0.0.0.0' }],
      'an empty proxy': [{ ...proxy, value: '' }],
      'no proxy': both('localhost'),
    }),
  )('does not appear with %s', (_, env) => expect(warningsFor(env)).toEqual([]));
});
