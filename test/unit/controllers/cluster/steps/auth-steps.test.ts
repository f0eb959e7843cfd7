// A password goes from its Secret to etcd, in the version that the plan has seen.
import { expect, test } from '@jest/globals';
import { feederClient } from '../../../../../src/agent/protocol/feeder-client.ts';
import { executeStep } from '../../../../../src/controllers/cluster/steps/step.ts';
import { passwordVersion } from '../../../../../src/controllers/cluster/observed/auth/auth.ts';
import { secretKind } from '../../../../../src/kube/objects.ts';
import { interceptedKube, TestEnv } from '../../../../support/loop/loop.ts';
import { observed } from '../../../../support/builders/observed.ts';
import { putPassword } from '../../../../support/loop/users.ts';

test('a Secret that has changed since the look ends the step, and the next look decides again', async () => {
  const env = new TestEnv();
  await putPassword(env, 'first');
  const kube = interceptedKube(
    () => env.kube,
    (_, go) => go(),
  );
  const found = await kube.get(secretKind, { namespace: 'prod', name: 'login' });
  const secret = { name: 'login', key: 'password', version: passwordVersion(found, 'password') };
  const set: (string | undefined)[] = [];
  const setPassword = async (_: unknown, __: string, password?: string) => void set.push(password);
  const etcd = Object.assign(Object.create(env.etcd), { setPassword });
  const step = { kind: 'SetPassword', via: 'shop-aaaaa', user: 'app', secret } as const;
  await executeStep({ kube, etcd, feeders: feederClient }, observed(), step);
  expect(set).toEqual([Buffer.from('first').toString('base64')]);
  await putPassword(env, 'second');
  await expect(executeStep({ kube, etcd, feeders: feederClient }, observed(), step)).rejects.toMatchObject({
    code: 'Conflict',
  });
  expect(set).toHaveLength(1);
});
