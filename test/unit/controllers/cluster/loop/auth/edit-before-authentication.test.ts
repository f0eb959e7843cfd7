// A new cluster lets no client in before authentication is on, and a rollout waits for members that let clients in. An
// edit in that time must not make each wait for the other: the whole loop.
import { expect, test } from '@jest/globals';
import { tlsSpec } from '../../../../../support/loop/certificates.ts';
import { editSpec } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { clientTLS, PasswordOnlyCluster } from '../../../../../support/loop/password-only.ts';
import { authSpec, isAuthEnabled } from '../../../../../support/loop/users.ts';
import type { SpecChanges } from '../../desired/example.ts';

async function editedEarly(first: SpecChanges, change: SpecChanges): Promise<PasswordOnlyCluster> {
  const all = new PasswordOnlyCluster();
  const { env } = all;
  await all.create(first);
  await reconcileUntil(env, all, async () => (await all.plan())?.reason === 'RecordingMembers');
  expect((await all.pods()).filter(({ inQuorum }) => inQuorum)).toEqual([]);
  await editSpec(env, change);
  return all;
}

test.each<[string, SpecChanges, SpecChanges]>([
  ['the version, with certificates', { tls: clientTLS(true), version: '3.5.35' }, { version: '3.5.37' }],
  ['the version, with passwords alone', { version: '3.4.31' }, { version: '3.5.37' }],
  ['certificates on', {}, { tls: clientTLS(true) }],
  ['certificates off', { tls: clientTLS(true) }, { tls: clientTLS(false) }],
])('a new cluster opens with authentication after an early edit of %s', async (_, first, change) => {
  const all = await editedEarly(first, change);
  all.check = async () => {
    expect((await all.plan())?.reason).not.toBe('AuthenticationOn');
    if ((await all.pods()).some(({ inQuorum }) => inQuorum))
      expect((await all.env.cluster()).status?.auth?.enabled).toBe(true);
  };
  await untilSettled(all.env, all);
  await expectCompleteCluster(all.env, 3);
});

test('a cluster that has just started over http gets TLS, and then authentication', async () => {
  const plain = { tls: tlsSpec('Disabled', 'Disabled'), auth: authSpec({ enabled: false }) };
  const all = await editedEarly(plain, { tls: clientTLS(true), auth: authSpec() });
  await untilSettled(all.env, all);
  expect(await isAuthEnabled(all.env)).toBe(true);
});
