// A policy gives each new PVC another StorageClass or size than the spec asks for.
import { expect, test } from '@jest/globals';
import { claimKind } from '../../../../../../src/kube/objects.ts';
import { mutating } from '../../../../../support/fakes/admission.ts';
import { createSettled, editSpec, listAll } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { lintMessages } from '../../../../../support/wording.ts';

test.each([
  {
    field: 'storageClassName',
    forced: { storageClassName: 'encrypted' },
    edit: { storageClassName: 'fast' },
    agreeing: { storageClassName: 'encrypted' },
    message: /storageClassName.*encrypted/,
  },
  {
    field: 'size',
    forced: { resources: { requests: { storage: '8Gi' } } },
    edit: { size: '2Gi' },
    agreeing: { size: '8Gi' },
    message: /requests\.storage.*8Gi/,
  },
])('$field: each member is replaced once, and a warning names the field until the spec agrees', async (given) => {
  const env = new TestEnv();
  await createSettled(env, { size: 3, storage: { size: '8Gi', storageClassName: 'slow', updatePolicy: 'Replace' } });
  const created = new Set<string | undefined>();
  env.policy = mutating(claimKind, ({ metadata, spec }, { old }) => {
    if (old !== undefined) return;
    created.add(metadata?.name);
    Object.assign(spec ?? {}, given.forced);
  });
  await editSpec(env, { storage: given.edit });
  const operator = new TestOperator(env);
  for (let pass = 0; pass < 150; pass += 1) {
    await operator.pass();
    await env.moves();
  }
  expect(created.size).toBe(3);
  const { plan } = (await env.cluster()).status ?? {};
  const warning = { reason: 'FieldOverridden', message: expect.stringMatching(given.message) };
  expect(plan).toMatchObject({ kind: 'Settled', also: expect.arrayContaining([expect.objectContaining(warning)]) });
  expect(lintMessages(plan)).toEqual([]);
  await editSpec(env, { storage: given.agreeing });
  await untilSettled(env, operator);
  expect(JSON.stringify((await env.cluster()).status?.plan)).not.toContain('FieldOverridden');
  expect(new Set((await listAll(env, claimKind)).map(({ metadata }) => metadata?.name))).toEqual(created);
  await expectCompleteCluster(env, 3);
});
