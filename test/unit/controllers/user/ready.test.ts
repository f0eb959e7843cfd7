// A tenant cannot read the cluster, so its EtcdUser says which keys it has.
import { expect, test } from '@jest/globals';
import type { EtcdUserSpec } from '../../../../src/crd/schema/etcduser.ts';
import { delegating } from '../../../support/loop/accounts.ts';
import { Bindings } from '../../../support/loop/bindings.ts';
import { edit } from '../../../support/loop/lifecycle.ts';

async function messageOf(spec: Partial<EtcdUserSpec>, auth: object = delegating): Promise<string | undefined> {
  const b = new Bindings();
  await b.cluster();
  await edit(b.ground, { auth });
  await b.create(spec);
  await b.give();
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
