// What EtcdUsers cost in each pass: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { accountsIn, addUser, delegatingCluster, untilQuiet } from '../../../../../support/loop/accounts.ts';
import { TestOperator, type TestEnv } from '../../../../../support/loop/loop.ts';

/** The names in the questions to etcd, and the requests to Kubernetes, of ten passes that each read everything. */
async function priceOfPasses(env: TestEnv, operator: TestOperator) {
  await untilQuiet(env, operator);
  const { authentication } = env.etcd;
  let names = 0;
  const counting: typeof authentication = (to, asked) => {
    names += asked.users.length;
    return authentication(to, asked);
  };
  Object.assign(env.etcd, { authentication: counting });
  const count = () => (env.kube.calls.get ?? 0) + (env.kube.calls.list ?? 0);
  const before = count();
  for (let n = 0; n < 10; n += 1) await operator.pass();
  Object.assign(env.etcd, { authentication });
  return { names, requests: count() - before };
}

test('40 settled users cost one list in a pass, and without EtcdUsers there is none', async () => {
  const env = await delegatingCluster();
  const operator = new TestOperator(env);
  const none = await priceOfPasses(env, operator);
  expect(operator.memory.observed('prod/shop')).not.toHaveProperty('grants');
  for (let n = 0; n < 40; n += 1) await addUser(env, `team-${String(n)}/web`);
  expect(await priceOfPasses(env, operator)).toEqual({ names: none.names, requests: none.requests + 10 });
  expect(await accountsIn(env)).toHaveLength(40);
}, 120_000);
