// `etcd.tracing` in the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { configMapKind, podKind, secretKind } from '../../../../../../src/kube/objects.ts';
import { rootCA } from '../../../../../support/builders/company-pki.ts';
import { listAll, editSpec, createSettled, uidsOf } from '../../../../../support/loop/lifecycle.ts';
import { untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const tracing = { endpoint: 'collector:4317', samplingRatePerMillion: 5 };

async function edited(env: TestEnv, spec: object): Promise<void> {
  await editSpec(env, spec);
  await untilSettled(env, new TestOperator(env));
}

async function traced(version: string, more: object = {}): Promise<TestEnv> {
  const env = new TestEnv();
  env.kubelet.nodes = 9;
  await createSettled(env, { size: 3, version });
  await edited(env, { etcd: { tracing: { ...tracing, ...more } } });
  return env;
}

const ticketsOf = async (env: TestEnv) =>
  (await listAll(env, configMapKind)).flatMap(({ data }) =>
    data?.['ETCD_INITIAL_CLUSTER'] === undefined ? [] : [data],
  );

test('each member traces under its own name, and with the names of its version after an upgrade', async () => {
  const env = await traced('3.5.35');
  const names = (await listAll(env, podKind)).map(({ metadata }) => metadata?.name);
  const expected = (prefix: string) =>
    names.map((name) => ({
      [`${prefix}ENABLE_DISTRIBUTED_TRACING`]: 'true',
      [`${prefix}DISTRIBUTED_TRACING_ADDRESS`]: 'collector:4317',
      [`${prefix}DISTRIBUTED_TRACING_SAMPLING_RATE`]: '5',
      [`${prefix}DISTRIBUTED_TRACING_SERVICE_NAME`]: at.name,
      [`${prefix}DISTRIBUTED_TRACING_INSTANCE_ID`]: name,
    }));
  expect(await ticketsOf(env)).toMatchObject(expected('ETCD_EXPERIMENTAL_'));
  await edited(env, { version: '3.6.16' });
  expect(await ticketsOf(env)).toMatchObject(expected('ETCD_'));
  expect(JSON.stringify(await ticketsOf(env))).not.toContain('EXPERIMENTAL');
});

test.each([{ samplingRatePerMillion: 6 }, null])('the change %j restarts each member', async (change) => {
  const env = await traced('3.6.16');
  const before = await uidsOf(env, podKind);
  await edited(env, { etcd: { tracing: change } });
  expect((await uidsOf(env, podKind)).filter((uid) => before.includes(uid))).toEqual([]);
  expect(JSON.stringify(await ticketsOf(env)).includes('TRACING')).toBe(change !== null);
});

test('members of 3.4 get no flag, and the status says so', async () => {
  const env = await traced('3.4.45');
  expect(JSON.stringify(await ticketsOf(env))).not.toContain('TRACING');
  const { conditions } = (await env.cluster()).status ?? {};
  expect(conditions?.find(({ type }) => type === 'UpToDate')?.message).toContain('etcd.tracing');
});

test('members start without the CA of the collector, and the status warns until the Secret has it', async () => {
  const env = await traced('3.6.16', { caSecret: 'ca' });
  const [pod] = await listAll(env, podKind);
  const has = (item: object) => expect.arrayContaining([expect.objectContaining(item)]);
  expect(pod?.spec).toMatchObject({
    volumes: has({ name: 'collector-ca', secret: expect.objectContaining({ secretName: 'ca', optional: true }) }),
    containers: has({
      volumeMounts: has({ name: 'collector-ca', mountPath: '/etc/etcd/collector' }),
      env: has({ name: 'OTEL_EXPORTER_OTLP_CERTIFICATE', value: '/etc/etcd/collector/ca.crt' }),
    }),
  });
  const warnings = async () => {
    await new TestOperator(env).pass();
    return (await env.cluster()).status?.plan?.also?.map(({ reason }) => reason) ?? [];
  };
  expect(await warnings()).toEqual(['TracingWithoutCA']);
  const metadata = { ...at, name: 'ca' };
  const pem = Buffer.from(rootCA.pem).toString('base64');
  await env.others.create(secretKind, { metadata, data: { 'tls.crt': pem } });
  expect(await warnings()).toEqual(['TracingWithoutCA']);
  await env.others.patch(secretKind, metadata, { metadata: {}, data: { 'ca.crt': pem } });
  expect(await warnings()).toEqual([]);
});

test('members trace only with the CA of the collector, and none restarts when it is lost', async () => {
  const env = await traced('3.6.16', { caSecret: 'ca' });
  const tracingMembers = async () => (await ticketsOf(env)).filter((data) => 'ETCD_ENABLE_DISTRIBUTED_TRACING' in data);
  expect(await tracingMembers()).toEqual([]);
  const metadata = { ...at, name: 'ca' };
  await env.others.create(secretKind, { metadata, data: { 'ca.crt': Buffer.from(rootCA.pem).toString('base64') } });
  await edited(env, { etcd: { tracing: { samplingRatePerMillion: 6 } } });
  expect(await tracingMembers()).toHaveLength(3);
  const [pods, tickets] = [await uidsOf(env, podKind), await ticketsOf(env)];
  env.others.remove(secretKind, metadata);
  await new TestOperator(env).pass();
  const withoutTracing = (data: object) =>
    Object.fromEntries(Object.entries(data).filter(([name]) => !name.includes('TRACING')));
  expect(await ticketsOf(env)).toEqual(tickets.map(withoutTracing));
  await untilSettled(env, new TestOperator(env));
  expect(await uidsOf(env, podKind)).toEqual(pods);
});
