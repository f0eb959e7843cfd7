// A tenant cannot read the cluster, so its EtcdUser says which keys it has.
import { expect, test } from '@jest/globals';
import type { EtcdUserSpec } from '../../../../src/crd/schema/etcduser.ts';
import { delegatingAuth } from '../../../support/loop/accounts.ts';
import { UserControllerHarness } from '../../../support/loop/bindings.ts';
import { editSpec } from '../../../support/loop/lifecycle.ts';

async function messageOf(spec: Partial<EtcdUserSpec>, auth: object = delegatingAuth): Promise<string | undefined> {
  const b = new UserControllerHarness();
  await b.cluster();
  await editSpec(b.env, { auth });
  await b.create(spec);
  await b.grant();
  expect(await b.settle()).toBe('Ready LoginWorks');
  return b.events.at(-1)?.message;
}

test('the message names the delegated prefix if the spec names no keys', async () => {
  expect(await messageOf({})).toMatch(/ Use only keys that start with \/apps\/team-a\/\.$/);
  expect(await messageOf({ permissions: [{ access: 'Read', key: '/apps/team-a/one' }] })).not.toContain('keys');
});

test('the message has at most 200 characters', async () => {
  const delegations = [{ namespaces: ['team-a'], prefix: `/${'p'.repeat(150)}/` }];
  expect(await messageOf({ secretName: 's'.repeat(100) }, { delegations })).toHaveLength(200);
});
