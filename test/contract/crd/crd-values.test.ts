/**
 * The CRD on a real kube-apiserver: it is taken with all its rules, fills in the defaults, and refuses every bad input
 * with its sentence.
 *
 * @level core
 * @builds kubernetes, etcd-3.6
 */
import { readdir, readFile } from 'node:fs/promises';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { messages } from '../../../src/crd/schema/messages.ts';
import { validateSpec } from '../../../src/crd/validate.ts';
import { etcdClusterCrd } from '../../../tools/generate/crds.ts';
import { emptySections } from '../../../tools/generate/revertible.ts';
import {
  acceptedSpecs,
  defaulted,
  numericQuantitySpecs,
  onlyRefusedByOperator,
  refusedSpecs,
} from '../../support/builders/cluster-specs.ts';
import {
  clustersPath,
  clusterCrdPath,
  pathsByKind,
  startCrdTestEnv,
  strictValidation,
  validationMessages,
  type CrdTestEnv,
} from '../../support/environments/crd.ts';
import { parseManifests } from '../../support/install-objects.ts';
import { releasedText, releasesWithSamples } from '../../support/released.ts';

let env: CrdTestEnv;

beforeAll(async () => {
  env = await startCrdTestEnv();
}, 600_000);
afterAll(() => env.stop());
beforeEach(() => env.clear());

describe('the definition', () => {
  test.each(['create', 'apply'])('keeps every rule through %s', async (verb) => {
    if (verb === 'apply') {
      const path = `${clusterCrdPath}?fieldManager=test&force=true`;
      expect((await env.api.patch(path, etcdClusterCrd(), 'apply-patch')).status).toBe(200);
    }
    expect(schemaOf((await env.api.get(clusterCrdPath)).object)).toEqual(schemaOf(etcdClusterCrd()));
  });

  test('is established with nothing to complain of', async () => {
    const { status }: { status: { conditions: { type: string; status: string; message: string }[] } } = JSON.parse(
      JSON.stringify((await env.api.get(clusterCrdPath)).object),
    );
    const found = Object.fromEntries(status.conditions.map((condition) => [condition.type, condition.status]));
    expect(found).toEqual({ NamesAccepted: 'True', Established: 'True' });
  });
});

describe('good input', () => {
  test.each(acceptedSpecs)('takes $title and fills in the defaults', async ({ spec }) => {
    const answer = await env.create(spec, 'etcd', `${strictValidation}&dryRun=All`);
    expect([answer.status, answer.message]).toEqual([201, '']);
    expect(answer.object['spec']).toEqual({ ...emptySections, ...defaulted(spec) });
  });

  test.each(numericQuantitySpecs)('takes the numbers in %j, and keeps them', async (spec) => {
    const answer = await env.create(spec);
    expect([answer.status, answer.message]).toEqual([201, '']);
    expect(answer.object['spec']).toMatchObject(spec);
  });

  test('a new cluster has not been observed', async () => {
    await env.create({});
    expect((await env.stored())['status']).toEqual({ observedGeneration: -1 });
  });

  test('the samples are taken', async () => {
    const folder = new URL('../../../manifests/samples/', import.meta.url);
    const names = await readdir(folder);
    expect(names.length).toBeGreaterThan(3);
    for (const name of names) {
      for (const object of parseManifests(await readFile(new URL(name, folder), 'utf8'))) {
        expect([
          name,
          (await env.api.create(`${pathsByKind[object.kind] ?? ''}?dryRun=All&${strictValidation}`, object)).message,
        ]).toEqual([name, '']);
      }
    }
  });

  test.each(releasesWithSamples.flatMap((release) => parseManifests(releasedText('samples.yaml', release))))(
    'the sample $kind $metadata.name of an earlier release is taken',
    async (sample) => {
      const { message, object } = await env.api.create(`${pathsByKind[sample.kind] ?? ''}?${strictValidation}`, sample);
      expect(message).toBe('');
      // The operator has checks of its own.
      expect(sample.kind === 'EtcdCluster' ? validateSpec(Object(object['spec'])) : []).toEqual([]);
    },
  );
});

describe('bad input', () => {
  test.each(refusedSpecs)('$title is refused', async ({ spec, messages: says }) => {
    const answer = await env.create(spec);
    expect(answer.status).toBe(422);
    if (says.length > 0) expect(validationMessages(answer)).toEqual(says.toSorted());
    expect((await env.api.get(`${clustersPath}/etcd`)).status).toBe(404);
  });

  test.each([
    ['client', 'etcd-server-tls', true],
    ['peer', 'etcd-peer-ca', true],
    ['client', 'etcd-user-shop', true],
    ['client', 'etcd-user-provided', false],
    ['client', 'other-server-tls', false],
  ])('a %s issuer in Secret %s is refused: %s', async (side, secretName, isRefused) => {
    const auth = { enabled: true, users: [{ name: 'shop', certificate: true }] };
    const answer = await env.create({ tls: { [side]: { issuer: { type: 'Secret', secretName } } }, auth });
    expect(isRefused ? validationMessages(answer) : answer.status).toEqual(isRefused ? [messages.issuerSecret] : 201);
  });

  test.each(onlyRefusedByOperator)('$title is left to the operator', async ({ spec }) => {
    expect((await env.create(spec, 'etcd', `${strictValidation}&dryRun=All`)).message).toBe('');
  });

  test.each(['1etcd', 'my.etcd', 'a'.repeat(51)])('the name %s is refused', async (name) => {
    const answer = await env.create({}, name);
    expect([answer.status, validationMessages(answer)]).toEqual([422, [messages.name]]);
  });

  test.each(['a', 'a'.repeat(50), 'my-etcd-2'])('the name %s is taken', async (name) => {
    expect((await env.create({}, name)).status).toBe(201);
  });

  test.each([{ sizes: 3 }, { accounts: {} }, { storage: { retain: {} } }, { pod: { image: 'x' } }])(
    'the unknown field of %j is refused',
    async (spec) => {
      const answer = await env.create(spec);
      expect([answer.status, answer.message]).toEqual([400, expect.stringContaining('unknown field')]);
    },
  );
});

function schemaOf(object: Record<string, unknown>): unknown {
  const { spec }: { spec: { versions: [{ schema: unknown }] } } = JSON.parse(JSON.stringify(object));
  return spec.versions[0].schema;
}
