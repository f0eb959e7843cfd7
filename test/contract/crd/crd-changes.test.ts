/**
 * The CRD on a real kube-apiserver: what can't be taken back is refused in one edit and in two, and the status keeps
 * what it latched.
 *
 * @level smoke
 * @builds kubernetes, etcd-3.6
 */
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { messages, patchTooOldMessage } from '../../../src/crd/schema/messages.ts';
import { etcdClusterCrd } from '../../../tools/generate/crds.ts';
import type { RawSpec } from '../../support/builders/spec-types.ts';
import {
  clustersPath,
  retryUntilStatus,
  startCrdTestEnv,
  strictValidation,
  validationMessages,
  type CrdTestEnv,
} from '../../support/environments/crd.ts';

let env: CrdTestEnv;

beforeAll(async () => {
  env = await startCrdTestEnv();
}, 600_000);
afterAll(() => env.stop());
beforeEach(() => env.clear());

/** With members that have started: before that, the storage can still be corrected. */
async function createStarted(spec: Parameters<CrdTestEnv['create']>[0]): Promise<void> {
  await env.create(spec);
  await env.patchStatus({ clusterID: 'c1' });
}

describe('changes', () => {
  const born = { version: '3.6.16', storage: { size: '8Gi', storageClassName: 'fast' } };
  const changes: readonly (readonly [string, Record<string, unknown>, readonly string[]])[] = [
    ['an even size', { size: 4 }, [messages.size]],
    ['a smaller even size', { size: 2 }, [messages.size]],
    ['less storage', { storage: { size: '4Gi' } }, [messages.storageShrunk]],
    ['storage that is no quantity', { storage: { size: 'big' } }, [messages.storageSize]],
    ['another class', { storage: { storageClassName: 'slow' } }, [messages.storageClass]],
    ['no class', { storage: { storageClassName: null } }, [messages.storageClass]],
    ['storage left out, and with it its class', { storage: null }, [messages.storageClass]],
    [
      'another medium',
      { storage: { medium: 'Memory', storageClassName: null } },
      [messages.storageClass, messages.storageMedium],
    ],
    ['a denied argument', { etcd: { extraArgs: { '--name': 'x' } } }, [messages.argumentDenied, messages.argumentForm]],
  ];

  test.each(changes.filter(([, , says]) => says.length > 0))(
    '%s: refused, and nothing changes',
    async (_, spec, says) => {
      await env.create(born);
      await env.patchStatus({ bootstrap: bootstrap('3.6.16') });
      const before = await env.stored();
      const answer = await env.patchSpec(spec);
      expect([answer.status, validationMessages(answer)]).toEqual([422, says.toSorted()]);
      expect(await env.stored()).toEqual(before);
    },
  );

  test.each([
    ['less storage', { size: '4Gi' }],
    ['another class', { storageClassName: 'slow' }],
    ['another medium', { medium: 'Memory', storageClassName: null }],
  ])('%s is taken, as long as no member has started', async (_, storage) => {
    await env.create(born);
    const { startTime: __, ...planned } = bootstrap('3.6.16');
    await env.patchStatus({ bootstrap: planned });
    expect((await env.patchSpec({ storage })).message).toBe('');
  });

  test('a class is not added later', async () => {
    await createStarted({});
    expect(validationMessages(await env.patchSpec({ storage: { storageClassName: 'fast' } }))).toEqual([
      messages.storageClass,
    ]);
  });

  test.each([
    ['more storage', { size: '16Gi' }],
    ['another class', { updatePolicy: 'Replace', storageClassName: 'slow' }],
    ['no class', { updatePolicy: 'Replace', storageClassName: null }],
    ['another medium', { updatePolicy: 'Replace', medium: 'Memory', storageClassName: null }],
  ])('%s is taken, where the members may be replaced for it', async (_, storage) => {
    await env.create(born);
    expect((await env.patchSpec({ storage })).message).toBe('');
  });

  test('once the members are not replaced any more, a class stays as it is', async () => {
    await createStarted({ storage: { updatePolicy: 'Replace' } });
    expect((await env.patchSpec({ storage: { storageClassName: 'fast' } })).message).toBe('');
    expect((await env.patchSpec({ storage: { updatePolicy: 'InPlace' } })).message).toBe('');
    expect(validationMessages(await env.patchSpec({ storage: { storageClassName: 'slow' } }))).toEqual([
      messages.storageClass,
    ]);
  });

  test('nor is a medium', async () => {
    await createStarted({ storage: { updatePolicy: 'Replace' } });
    expect((await env.patchSpec({ storage: { medium: 'Memory' } })).message).toBe('');
    const back = { storage: { updatePolicy: 'InPlace', medium: 'Disk' } };
    expect(validationMessages(await env.patchSpec(back))).toEqual([messages.storageMedium]);
    expect((await env.patchSpec({ storage: { medium: 'Disk' } })).message).toBe('');
  });

  test('less storage needs Replace, volumes, and an operator that has recorded the size', async () => {
    const lower = async (storage: object) =>
      validationMessages(await env.patchSpec({ storage: { size: '4Gi', updatePolicy: 'Replace', ...storage } }));
    await createStarted({ storage: { size: '8Gi' } });
    await env.patchStatus({ volumeSize: '8Gi' });
    expect(await lower({})).toEqual([messages.storageShrunk]);
    await env.patchStatus({ recordedStorage: { specSize: '8Gi', size: '8Gi' } });
    expect(await lower({ updatePolicy: 'InPlace' })).toEqual([messages.storageShrunk]);
    expect(await lower({ medium: 'Memory' })).toEqual([messages.storageShrunk]);
    expect(await lower({})).toEqual([]);
    expect((await env.patchSpec({ storage: { size: '8Gi', updatePolicy: 'InPlace' } })).message).toBe('');
  });

  test('a size that the volumes never got can be set back, and not further', async () => {
    await createStarted({ storage: { size: '8Gi' } });
    expect((await env.patchSpec({ storage: { size: '80Gi' } })).message).toBe('');
    expect(validationMessages(await env.patchSpec({ storage: { size: '8Gi' } }))).toEqual([messages.storageShrunk]);
    await env.patchStatus({ volumeSize: '8Gi' });
    expect(validationMessages(await env.patchSpec({ storage: { size: '7Gi' } }))).toEqual([messages.storageShrunk]);
    expect((await env.patchSpec({ storage: { size: 8589934592 } })).message).toBe('');
  });

  test('the same storage in other words is taken', async () => {
    await env.create({});
    expect((await env.patchSpec({ storage: { size: '8192Mi' } })).status).toBe(200);
  });

  test.each([0, 1, 5, 9])('size %d is taken, whatever it was', async (size) => {
    await env.create(born);
    expect((await env.patchSpec({ size })).status).toBe(200);
  });

  test('a pause and tuning are taken', async () => {
    await env.create(born);
    expect((await env.patchSpec({ paused: true, etcd: { snapshotCount: 5000 } })).status).toBe(200);
  });

  test('size left out falls back to 3', async () => {
    await env.create({ size: 5 });
    expect((await env.patchSpec({ size: null })).object).toMatchObject({ spec: { size: 3 } });
  });

  test('scale is refused as size is', async () => {
    await env.create({});
    const scale = (replicas: number) => env.api.patch(`${clustersPath}/etcd/scale`, { spec: { replicas } });
    expect(validationMessages(await scale(2))).toEqual([messages.size]);
    for (const size of [5, 1, 0]) {
      expect((await scale(size)).status).toBe(200);
      expect(await env.stored()).toMatchObject({ spec: { size } });
    }
  });

  test('memory is not put to sleep, by scale neither', async () => {
    await env.create({ storage: { medium: 'Memory' } });
    const answer = await env.api.patch(`${clustersPath}/etcd/scale`, { spec: { replicas: 0 } });
    expect([answer.status, validationMessages(answer)]).toEqual([422, [messages.memoryHibernates]]);
  });

  test('nor in the edit by which it leaves memory', async () => {
    await env.create({ storage: { medium: 'Memory', updatePolicy: 'Replace' } });
    const answer = await env.patchSpec({ size: 0, storage: { medium: 'Disk' } });
    expect([answer.status, validationMessages(answer)]).toEqual([422, [messages.memoryHibernates]]);
    expect((await env.patchSpec({ storage: { medium: 'Disk' } })).message).toBe('');
  });
});

describe('the Service', () => {
  const balanced = { type: 'LoadBalancer', loadBalancerClass: 'a' };
  test.each([{ loadBalancerClass: 'b' }, { loadBalancerClass: null }])(
    'keeps its class as long as it is a load balancer: %j is refused',
    async (service) => {
      await env.create({ service: balanced });
      expect(validationMessages(await env.patchSpec({ service }))).toEqual([messages.loadBalancerClassKept]);
    },
  );

  test('gets no class later', async () => {
    await env.create({ service: { type: 'LoadBalancer' } });
    expect(validationMessages(await env.patchSpec({ service: { loadBalancerClass: 'a' } }))).toEqual([
      messages.loadBalancerClassKept,
    ]);
  });

  test('gets another class by way of ClusterIP', async () => {
    await env.create({ service: balanced });
    expect((await env.patchSpec({ service: { type: 'ClusterIP', loadBalancerClass: null } })).message).toBe('');
    expect((await env.patchSpec({ service: { ...balanced, loadBalancerClass: 'b' } })).message).toBe('');
  });
});

describe('retention', () => {
  test('given in part is filled in', async () => {
    await env.create({ storage: { retention: { whenDeleted: 'Delete' } } });
    const retention = { whenDeleted: 'Delete', whenScaled: 'Delete', whenReplaced: 'Delete' };
    expect(await env.stored()).toMatchObject({ spec: { storage: { retention } } });
  });

  test('can be changed at any time', async () => {
    await env.create({});
    for (const whenDeleted of ['Delete', 'Retain']) {
      expect((await env.patchSpec({ storage: { retention: { whenDeleted } } })).message).toBe('');
    }
  });
});

describe('the version', () => {
  test('can be another one at any time: which can be reached, the operator says', async () => {
    await env.create({ version: '3.6.16' });
    await env.patchStatus({ bootstrap: bootstrap('3.6.16') });
    for (const version of ['3.7.3', '3.6.15', null, '3.5.35'])
      expect((await env.patchSpec({ version })).message).toBe('');
  });
});

describe('status', () => {
  beforeEach(async () => {
    await env.create({});
    await env.patchStatus({ clusterID: 'cdf818194e3a8c32', bootstrap: bootstrap('3.6.16') });
  });

  const kept: readonly (readonly [string, Record<string, unknown> | null, string])[] = [
    ['another cluster ID', { clusterID: '1' }, messages.clusterIDKept],
    ['no cluster ID', { clusterID: null }, messages.clusterIDKept],
    ['another token', { bootstrap: { token: 'other' } }, messages.bootstrapKept],
    ['other names', { bootstrap: { members: ['etcd-zzzzz'] } }, messages.bootstrapKept],
    ['no bootstrap', { bootstrap: null }, messages.bootstrapKept],
  ];
  test('a recovery is noted with the first members that follow it', async () => {
    const recoveries = [{ clusterID: 'cdf818194e3a8c32', operation: 'back', time: '2026-01-01T00:00:00Z' }];
    const status = { clusterID: null, recoveries, bootstrap: { token: 'other' } };
    expect((await env.api.patch(`${clustersPath}/etcd/status`, { status })).status).toBe(200);
    expect((await env.api.patch(`${clustersPath}/etcd/status`, { status: { clusterID: '1' } })).status).toBe(200);
    const again = await env.api.patch(`${clustersPath}/etcd/status`, { status: { clusterID: '2' } });
    expect(validationMessages(again)).toEqual([messages.clusterIDKept]);
  });

  test('an abandoned recovery returns to the old cluster ID, without its first members', async () => {
    const clusterID = 'cdf818194e3a8c32';
    const begun = { clusterID: null, recoveries: [{ clusterID, time: '2026-01-01T00:00:00Z' }] };
    for (const status of [begun, { clusterID, recoveries: [], bootstrap: null }])
      expect((await env.api.patch(`${clustersPath}/etcd/status`, { status })).status).toBe(200);
  });

  test.each(kept)('%s is refused', async (_, status, sentence) => {
    const before = await env.stored();
    const answer = await env.api.patch(`${clustersPath}/etcd/status`, { status });
    expect([answer.status, validationMessages(answer)]).toEqual([422, [sentence]]);
    expect(await env.stored()).toEqual(before);
  });

  test('a status that is dropped as a whole is refused', async () => {
    const { status: _, ...rest } = await env.stored();
    const answer = await env.api.replace(`${clustersPath}/etcd/status`, rest);
    expect([answer.status, answer.causes.length > 0]).toEqual([422, true]);
  });

  test('everything else is reported freely, unknown roles and plans too', async () => {
    const sinceTime = '2026-01-01T00:00:00Z';
    const answer = await env.api.patch(`${clustersPath}/etcd/status?${strictValidation}`, {
      status: {
        observedGeneration: 1,
        members: [{ name: 'etcd-abcde', role: 'witness', healthy: true, dbSize: '25Mi', sinceTime }],
        plan: { kind: 'Dream', reason: 'New', message: 'of a newer operator', sinceTime },
        step: { kind: 'Promote', target: 'etcd-abcde', sinceTime },
        conditions: [{ type: 'Ready', status: 'True', reason: 'Settled', message: '', lastTransitionTime: sinceTime }],
      },
    });
    expect([answer.status, answer.message]).toEqual([200, '']);
  });

  test('the scale subresource shows size and selector', async () => {
    await env.patchStatus({ size: 3, selector: 'etcdoperator.dev/cluster=etcd' });
    const { status } = (await env.api.get(`${clustersPath}/etcd/scale`)).object;
    expect(status).toEqual({ replicas: 3, selector: 'etcdoperator.dev/cluster=etcd' });
  });
});

describe('an object that an older CRD let through', () => {
  const backup = (prefix: string) => ({ backup: { destination: { type: 'S3', s3: { bucket: 'backups' }, prefix } } });
  const names = (name: string) => ({ tls: { client: { extraNames: [name] } } });
  const suites = (suite: string) => ({ tls: { cipherSuites: [`TLS_ECDHE_${suite}`] } });
  const label = (value: string | null) => ({ storage: { claimLabels: { 'argocd.argoproj.io/instance': value } } });
  const volume = (size: string) => ({ storage: { size } });
  const memory = (amount: string) => ({ resources: { limits: { cpu: 0.5, memory: amount } } });
  const version = (patch: string) => ({ version: patch });
  const ttl = (value: string) => ({
    etcd: { extraArgs: { 'auth-token-ttl': value, 'grpc-keepalive-interval': '1h30m', 'enable-pprof': 'True' } },
  });
  const bucket = (name: string) => ({ backup: { destination: { type: 'S3', s3: { bucket: name } } } });
  const delegated = (prefix: string) => ({ auth: { enabled: true, delegations: [{ namespaces: ['*'], prefix }] } });
  /** The stored value, another wrong value, a right one, and the refusal. */
  const cases: readonly (readonly [string, RawSpec, RawSpec, RawSpec, string])[] = [
    ['an even size', { size: 2 }, { size: 4 }, { size: 5 }, messages.size],
    ['an early patch', version('3.4.3'), version('3.4.4'), version('3.4.31'), patchTooOldMessage('3.4.4')],
    ['a tiny volume', volume('8'), volume('9'), volume('8Gi'), messages.storageSize],
    ['half a byte of memory', memory('512m'), memory('256m'), memory('512Mi'), messages.memoryUnit],
    ['a reserved label', label('a'), label('b'), label(null), messages.claimLabels],
    ['dots as a prefix', backup('a/..'), backup('b/..'), backup('a'), messages.storePrefixDots],
    ['a unit for a number', ttl('5m'), ttl('6m'), ttl('300'), messages.argumentNumber],
    ['a path in the bucket', bucket('a/b'), bucket('a/c'), bucket('abc'), messages.bucketForm],
    [
      'a prefix that tenants share',
      delegated('/a/{namespace}'),
      delegated('/b/{namespace}'),
      delegated('/a/{namespace}/'),
      messages.delegatedSeparator,
    ],
    ['a wrong address', names('10.0.0.256'), names('10.0.0.257'), names('10.0.0.1'), messages.serverName],
    [
      'too few cipher suites',
      suites('RSA_WITH_AES_128_GCM_SHA256'),
      suites('RSA_WITH_AES_256_GCM_SHA384'),
      suites('ECDSA_WITH_AES_128_GCM_SHA256'),
      messages.neededCipher,
    ],
  ];

  test.each(cases)('with %s is still reported on, and can be mended', async (_, stored, wrong, right, refusal) => {
    await env.install(withoutRules(etcdClusterCrd()));
    const created = await retryUntilStatus(() => env.create(stored), 201);
    await env.install(etcdClusterCrd());
    expect(created.message).toBe('');
    // The API server uses the old rules for another moment.
    expect(validationMessages(await retryUntilStatus(() => env.create(stored, 'new', 'dryRun=All'), 422))).toEqual([
      refusal,
    ]);
    expect((await env.patchStatus({ observedGeneration: 1, bootstrap: bootstrap('3.6.16') })).message).toBe('');
    expect((await env.patchSpec({ paused: true })).message).toBe('');
    expect(validationMessages(await env.patchSpec(wrong))).toEqual([refusal]);
    expect((await env.patchSpec(right)).message).toBe('');
  });
});

function bootstrap(version: string): Record<string, unknown> {
  const members = ['etcd-aaaaa', 'etcd-bbbbb', 'etcd-ccccc'];
  const storage = { medium: 'Disk', size: '8Gi' };
  return { token: 'token', version, size: 3, members, storage, startTime: '2026-01-01T00:00:00Z' };
}

function withoutRules(object: Record<string, unknown>): Record<string, unknown> {
  const bare: Record<string, unknown> = JSON.parse(
    JSON.stringify(object, (key, value: unknown) => (key === 'x-kubernetes-validations' ? undefined : value)),
  );
  return bare;
}
