// The operator checks new images before any member stops: the loop against fakes, with an image that cannot be pulled,
// or has another version.
import { expect, test } from '@jest/globals';
import { editSpec, identityOf, isSettled, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { expectVersionChanged, specVersion } from '../../../../../support/loop/version-changes.ts';

const newest = 'gcr.io/etcd-development/etcd:v3.7.3';

const bad = [
  ['contains another version than its tag', { version: '3.6.1' }, '3.6.1)'],
  ['cannot be pulled', { reason: 'ErrImagePull', message: 'no such tag' }, 'no such tag'],
] as const;

test.each(bad.flatMap((each) => [3, 1].map((size) => [...each, size] as const)))(
  'an upgrade does not start if its last image %s: %#',
  async (_, image, words, size) => {
    const env = new TestEnv();
    await createSettled(env, { size, version: '3.5.35' });
    const before = await identityOf(env);
    env.kubelet.images.is(newest, image);
    await editSpec(env, { version: '3.7.3' });
    const operator = new TestOperator(env);
    await reconcileUntil(env, operator, async () => {
      const { status } = await env.cluster();
      return status?.plan?.reason === 'RolloutStalled' && status.plan.message.includes(words);
    });
    const { status } = await env.cluster();
    expect(status?.members?.map(({ version, healthy }) => healthy && version)).toEqual(
      Array.from({ length: size }, () => '3.5.35'),
    );
    expect((await identityOf(env)).claims).toEqual(before.claims);
    await editSpec(env, { version: '3.6.16' });
    await reconcileUntil(env, operator, async () => (await isSettled(env)) && (await specVersion(env)) === '3.6.16');
    await expectVersionChanged(env, { title: '', size, from: '3.5.35', to: '3.6.16' }, 'with another');
  },
);
