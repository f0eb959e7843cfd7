// A cluster at rest costs one call to each member, and its status is as early as without rest: the whole loop against
// fakes, on their clock.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { EtcdError } from '../../../../../../src/errors.ts';
import type { Endpoint, Etcd } from '../../../../../../src/etcd/etcd.ts';
import { podKind, serviceKind, type Kind, type KubeObject } from '../../../../../../src/kube/objects.ts';
import { withoutManagedFields } from '../../../../../../src/kube/trimmed.ts';
import { memoizeByObject } from '../../../../../../src/values/memo.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../../../../support/loop/certificates.ts';
import { createCluster, editSpec } from '../../../../../support/loop/lifecycle.ts';
import { untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, interceptedEtcd, TestOperator } from '../../../../../support/loop/loop.ts';
import { authSpec, passwordOf, putPassword } from '../../../../../support/loop/users.ts';
import type { SpecChanges } from '../../desired/example.ts';
import { plainHTTP } from '../../desired/example.ts';

const byDefault = { size: 3 };
const withHTTP = { size: 3, tls: plainHTTP };

const settledOnce = memoizeByObject(async (changes: SpecChanges): Promise<TestEnv> => {
  const env = new TestEnv();
  await putPassword(env, 'first-password');
  await createCluster(env, changes);
  await untilSettled(env, withCertificates(new TestOperator(env), new CertificateControllerHarness(env)));
  return env;
});

/** An operator that has looked after a settled cluster for minutes. */
class Rest {
  readonly env: TestEnv;
  /** Calls to these addresses last until their deadline. */
  readonly hanging = new Set<string>();
  readonly asked: string[] = [];
  readonly operator: TestOperator;

  constructor(from: TestEnv) {
    this.env = new TestEnv(from);
    this.operator = new TestOperator(this.env, undefined, { hears: true, etcd: () => this.#etcd() });
  }

  static async of(changes: SpecChanges = byDefault, pulses = 0): Promise<Rest> {
    const rest = new Rest(await settledOnce(changes));
    await rest.lasts(130);
    await rest.secondsUntil(async () => rest.#observedAt() === rest.env.now);
    await rest.lasts(5 * pulses);
    return rest;
  }

  #observedAt(): number | undefined {
    return this.operator.memory.observed('prod/shop')?.now;
  }

  #etcd(): Etcd {
    const { etcd } = this.env;
    const timed = async <T>(name: string, { host }: Endpoint, ms: number, call: () => Promise<T>): Promise<T> => {
      this.asked.push(name);
      if (!this.hanging.has(host)) return call();
      this.env.now += ms;
      throw new EtcdError('DeadlineExceeded', `${name} at ${host}: no answer within the deadline`);
    };
    return {
      ...interceptedEtcd(
        () => etcd,
        (_, go) => go(),
      ),
      status: (to, ms = 3_000) => timed('status', to, ms, () => etcd.status(to)),
      members: (to, ms = 3_000) => timed('members', to, ms, () => etcd.members(to)),
      metrics: (to) => timed('metrics', to, 3_000, () => etcd.metrics(to)),
      whySilent: (to) => timed('whySilent', to, 1_000, () => etcd.whySilent(to)).catch(() => ({})),
    };
  }

  /** One pass, at the time that the last one has asked for. No kubelet reports anything. */
  async next(): Promise<void> {
    this.env.now += this.operator.nextMs ?? 0;
    this.env.etcd.tick();
    await this.operator.pass();
  }

  async secondsUntil(isSo: () => Promise<boolean>): Promise<number> {
    const start = this.env.now;
    for (let passes = 0; passes < 1_000; passes += 1) {
      await this.next();
      if (await isSo()) return (this.env.now - start) / 1000;
    }
    throw new Error('never so');
  }

  /** Resolves to the number of observations in this time. */
  async lasts(seconds: number): Promise<number> {
    const end = this.env.now + seconds * 1000;
    const times = new Set([this.#observedAt()]);
    while (this.env.now < end) {
      await this.next();
      times.add(this.#observedAt());
    }
    return times.size - 1;
  }

  async status() {
    return (await this.env.cluster()).status;
  }

  async member(index: number) {
    const { name = '', id = '', leader } = (await this.status())?.members?.[index] ?? {};
    const host = this.env.kubelet.addressOf(name);
    return { name, host, id: BigInt(`0x${id}`), leader, to: { host, serverName: host } };
  }

  async isUnhealthy(index: number): Promise<boolean> {
    return (await this.status())?.members?.[index]?.healthy === false;
  }
}

const secure = { size: 3, tls: tlsSpec('Require', 'Require'), auth: authSpec() };

/** With the observations in a minute of rest. With TLS, the operator reads the state of authentication every 30 s. */
const transports = [
  ['TLS', byDefault, 2],
  ['http', withHTTP, 1],
] as const;

describe('a minute of rest', () => {
  test.each(transports)(
    'with %s costs a call to each member every 5 s, and no request to Kubernetes',
    async (_, spec, perMinute) => {
      const rest = await Rest.of(spec);
      const calls = { ...rest.env.kube.calls };
      const asked = rest.asked.length;
      expect(await rest.lasts(60)).toBe(perMinute);
      expect(rest.asked.length - asked).toBe((12 - perMinute) * 3 + perMinute * 6);
      expect(rest.env.kube.calls).toEqual(calls);
    },
  );

  test('keeps the Pods packed, and has them whole for the next observation', async () => {
    const { operator, env } = await Rest.of();
    const { reads } = operator.memory.beginObservation('prod/shop', env.now);
    const { items } = await env.kube.list(podKind, { namespace: 'prod' });
    expect(reads?.pods).toEqual(items.map(withoutManagedFields));
    expect(reads?.pods).not.toBe(reads?.pods);
  });

  test.each<[string, SpecChanges, number]>([
    ['one member', { size: 1 }, 1],
    ['five members', { size: 5 }, 1],
    ['TLS and users', secure, 2],
  ])('with %s', async (_, changes, observations) => {
    const rest = await Rest.of(changes);
    expect(await rest.lasts(120)).toBeLessThanOrEqual(2 * (observations + 1));
  });

  test.each(transports)('with %s costs no more while clients write', async (_, spec, perMinute) => {
    const rest = await Rest.of(spec);
    const { to } = await rest.member(0);
    let observations = 0;
    for (let n = 0; n < 12; n += 1) {
      await rest.env.etcd.write(to, `key-${String(n)}`);
      observations += await rest.lasts(5);
    }
    expect(observations).toBe(perMinute);
  });

  test('finds a compaction, although it changes no revision', async () => {
    const rest = await Rest.of();
    await rest.env.etcd.compact((await rest.member(0)).to, 1n);
    await rest.lasts(60);
    expect(rest.operator.memory.observed('prod/shop')?.compaction?.revision).toBe(1);
  });
});

describe('on a replica with many clusters', () => {
  async function among(clusters: number, pulses = 1): Promise<Rest> {
    const rest = await Rest.of();
    for (let n = 1; n < clusters; n += 1) rest.operator.memory.beginObservation(`team-${String(n)}/etcd`, rest.env.now);
    for (let n = 0; n < pulses; n += 1) await rest.next();
    return rest;
  }

  test.each([
    [500, 5_000],
    [700, 7_000],
    [10_000, 8_000],
  ])('%d clusters get a pulse every %d ms', async (clusters, ms) => {
    expect((await among(clusters)).operator.nextMs).toBe(ms);
  });

  test.each([0, 1, 2].flatMap((index) => [1, 2, 3].map((pulses) => [index, pulses] as const)))(
    'the status has hanging member %d within 15 s, after %d pulses',
    async (index, pulses) => {
      const rest = await among(1_000, pulses);
      rest.hanging.add((await rest.member(index)).host);
      expect(await rest.secondsUntil(() => rest.isUnhealthy(index))).toBeLessThanOrEqual(15);
    },
  );
});

describe.each([0, 1, 2])('after a long rest and %d pulses', (pulses) => {
  test.each([0, 1, 2])('the status has killed member %d after 5 s', async (index) => {
    const rest = await Rest.of(byDefault, pulses);
    rest.env.etcd.stop((await rest.member(index)).host);
    expect(await rest.secondsUntil(() => rest.isUnhealthy(index))).toBeLessThanOrEqual(5);
  });

  test.each([0, 1, 2])('the status has hanging member %d within 15 s', async (index) => {
    const rest = await Rest.of(byDefault, pulses);
    rest.hanging.add((await rest.member(index)).host);
    expect(await rest.secondsUntil(() => rest.isUnhealthy(index))).toBeLessThanOrEqual(15);
  });

  test('the status has a member that is cut off from the others after 5 s', async () => {
    const rest = await Rest.of(byDefault, pulses);
    rest.env.etcd.cutOff((await rest.member(1)).host);
    expect(await rest.secondsUntil(() => rest.isUnhealthy(1))).toBe(5);
  });

  test('the status has another leader after 5 s', async () => {
    const rest = await Rest.of(byDefault, pulses);
    const all = await Promise.all([0, 1, 2].map((index) => rest.member(index)));
    const from = all.find(({ leader }) => leader);
    const to = all.find(({ leader }) => !leader);
    await rest.env.etcd.moveLeader(from?.to ?? { host: '', serverName: '' }, to?.id ?? 0n);
    expect(await rest.secondsUntil(async () => (await rest.status())?.leader === to?.name)).toBe(5);
  });

  test('the status has an alarm after 5 s', async () => {
    const rest = await Rest.of(byDefault, pulses);
    const { host, id } = await rest.member(1);
    rest.env.etcd.raiseAlarm(host, { type: 'NOSPACE', memberID: id });
    expect(await rest.secondsUntil(async () => (await rest.status())?.alarms !== undefined)).toBe(5);
  });

  test.each([1, 3])('the status has a learner that somebody adds to %d members after 5 s', async (size) => {
    const rest = await Rest.of({ size }, pulses);
    await rest.env.etcd.addLearner((await rest.member(0)).to, 'http://stranger:2380');
    expect(await rest.secondsUntil(async () => (await rest.status())?.plan?.kind !== 'Settled')).toBe(5);
  });
});

test('the status has a database that has grown after 5 s', async () => {
  const rest = await Rest.of();
  const before = (await rest.status())?.dbSize;
  for (const index of [0, 1, 2]) rest.env.etcd.bloat((await rest.member(index)).host);
  expect(await rest.secondsUntil(async () => (await rest.status())?.dbSize !== before)).toBe(5);
});

test('an edit ends the rest', async () => {
  const rest = await Rest.of();
  await editSpec(rest.env, { size: 5 });
  await rest.operator.pass();
  expect((await rest.status())?.wantedSize).toBe(5);
});

test('a gap in a watch ends the rest', async () => {
  const rest = await Rest.of();
  rest.operator.memory.recordGap();
  expect(await rest.lasts(5)).toBe(1);
});

test('a new password reaches etcd within 30 s', async () => {
  const rest = await Rest.of(secure);
  await putPassword(rest.env, 'second-password');
  // No watch reports a Secret.
  await rest.env.hasChanged();
  const before = await passwordOf(rest.env, 'app');
  expect(await rest.secondsUntil(async () => (await passwordOf(rest.env, 'app')) !== before)).toBeLessThanOrEqual(30);
});

test.each(transports)('with %s, a rollout that rests until its window begins on time', async (_, spec, perMinute) => {
  const rest = await Rest.of(spec);
  const windows = [{ schedule: '0 1 * * *', duration: '1h' }];
  await editSpec(rest.env, { etcd: { snapshotCount: 20_000 }, maintenance: { windows } });
  await rest.lasts(35);
  expect(await rest.lasts(120)).toBeLessThanOrEqual(4 * perMinute);
  await rest.secondsUntil(async () => (await rest.status())?.plan?.reason !== 'WaitingForWindow');
  expect(rest.env.now - Date.parse('2026-01-01T01:00:00Z')).toBeLessThan(5_000);
});

test.each<[string, string, Kind<KubeObject>, SpecChanges, number]>(
  transports.flatMap(([name, spec, perMinute]) => [
    [name, 'Pod', podKind, spec, perMinute],
    [name, 'Service', serviceKind, spec, perMinute],
  ]),
)('with %s, a paused cluster does not rest while no watch reports its %s', async (_, __, kind, spec, perMinute) => {
  const rest = await Rest.of(spec);
  await rest.env.others.patch(etcdClusters, at, { spec: { paused: true } });
  await rest.lasts(60);
  expect(await rest.lasts(30)).toBeLessThanOrEqual(1 + perMinute);
  const { name } = await rest.member(0);
  await rest.env.others.patch(kind, { ...at, name }, { metadata: { labels: { 'etcdoperator.dev/cluster': null } } });
  expect(await rest.lasts(30)).toBe(6);
});
