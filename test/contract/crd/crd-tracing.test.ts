/**
 * `etcd.tracing` on a real kube-apiserver.
 *
 * @level extended
 * @builds kubernetes, etcd-3.6
 */
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals';
import { messages } from '../../../src/crd/schema/messages.ts';
import { startCrdTestEnv, validationMessages, type CrdTestEnv } from '../../support/environments/crd.ts';

let env: CrdTestEnv;

beforeAll(async () => {
  env = await startCrdTestEnv();
}, 600_000);
afterAll(() => env.stop());
beforeEach(() => env.clear());

const answerTo = async (etcd: object) => validationMessages(await env.create({ etcd }));
const endpoint = 'collector.monitoring:4317';

test.each([endpoint, 'otel:65535', '10.0.0.1:4317', '[fd00::1]:4317', 'Collector.example.com.:443'])(
  'the endpoint %s is taken',
  async (given) => expect(await answerTo({ tracing: { endpoint: given } })).toEqual([]),
);

test.each(['http://otel:4317', 'dns:///otel:4317', 'otel', 'otel:', ':4317', 'otel:65536', 'otel:4317/v1/traces', ''])(
  'the endpoint "%s" is refused',
  async (given) => expect(await answerTo({ tracing: { endpoint: given } })).toEqual([messages.tracingEndpoint]),
);

test.each([
  [{ samplingRatePerMillion: 1_000_000, caSecret: 'collector-ca' }, []],
  [{ samplingRatePerMillion: 1_000_001 }, [messages.tracingRate]],
  [{ samplingRatePerMillion: -1 }, [messages.tracingRate]],
  [{ caSecret: 'monitoring/ca' }, [messages.tracingSecret]],
])('%j', async (more, sentences) => {
  expect(await answerTo({ tracing: { endpoint, ...more } })).toEqual(sentences);
});

test('the flags work in extraArgs, but not beside the field', async () => {
  const extraArgs = { 'experimental-enable-distributed-tracing': 'true' };
  expect(await answerTo({ extraArgs })).toEqual([]);
  expect(validationMessages(await env.patchSpec({ etcd: { tracing: { endpoint } } }))).toEqual([messages.tracingTwice]);
});
