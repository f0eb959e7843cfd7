// The controller of EtcdUsers together with the rule that makes their users: the whole loop against fakes.
import { beforeAll, beforeEach, expect, test } from '@jest/globals';
import { annotations } from '../../../../src/crd/labels.ts';
import { configMapKind, secretKind } from '../../../../src/kube/objects.ts';
import { parseTimeMs } from '../../../../src/values/time.ts';
import { delegatingCluster, authEntriesIn, grantsRef, seedRef, untilQuiet } from '../../../support/loop/accounts.ts';
import { UserControllerHarness, tenantSecret } from '../../../support/loop/bindings.ts';
import { editSpec } from '../../../support/loop/lifecycle.ts';
import { TestEnv, TestOperator } from '../../../support/loop/loop.ts';
import { passwordOf } from '../../../support/loop/users.ts';

let start: TestEnv;
let b: UserControllerHarness;
let operator: TestOperator;

beforeAll(async () => {
  start = await delegatingCluster();
}, 60_000);

beforeEach(async () => {
  b = new UserControllerHarness(new TestEnv(start));
  operator = new TestOperator(b.env);
  await b.create({ login: 'Password' });
});

async function settle(): Promise<string> {
  for (let n = 0; n < 3; n += 1) {
    await b.settle();
    await untilQuiet(b.env, operator);
  }
  return b.settle();
}

const works = async ({ username = '', password }: Record<string, string> = {}): Promise<boolean> =>
  (await authEntriesIn(b.env)).some((entry) => entry.kind === 'UserRole' && entry.user === username) &&
  (await passwordOf(b.env, username)) === password;

test('the former password works until the time in the status, and the next one from the start', async () => {
  expect(await settle()).toBe('Ready LoginWorks');
  const first = await b.secretValues();
  await b.edit({}, { annotations: { [annotations.replaceLogin]: 'now' } });
  expect(await settle()).toBe('Ready LoginWorks');
  b.env.now = parseTimeMs((await b.status()).formerLoginEndTime ?? '') - 10_000;
  await untilQuiet(b.env, operator);
  expect([await works(first), await works(await b.secretValues())]).toEqual([true, true]);
  b.env.now += 60_000;
  await settle();
  expect([await works(first), await works(await b.secretValues())]).toEqual([false, true]);
  expect(await b.status()).not.toHaveProperty('formerLoginEndTime');
}, 60_000);

test.each([
  ['the Secret', () => b.env.others.remove(secretKind, tenantSecret), false],
  ['the seed', () => b.env.others.remove(secretKind, seedRef), false],
  ['the notes', () => b.env.others.remove(configMapKind, grantsRef), true],
])(
  'after somebody deletes %s, the Secret has a password that works',
  async (_, remove, isSame) => {
    await settle();
    const first = await b.secretValues();
    remove();
    b.env.now += 120_000;
    expect([await settle(), await works(await b.secretValues())]).toEqual(['Ready LoginWorks', true]);
    expect((await b.secretValues())?.['password'] === first?.['password']).toBe(isSame);
  },
  60_000,
);

test('a user of a paused cluster stays Ready, and its replacement follows after the pause', async () => {
  await settle();
  await editSpec(b.env, { paused: true });
  expect(await settle()).toBe('Ready LoginWorks');
  b.env.others.remove(secretKind, tenantSecret);
  expect([await settle(), await works(await b.secretValues())]).toEqual(['Deferred ClusterPaused', true]);
  await editSpec(b.env, { paused: false });
  expect(await settle()).toBe('Ready LoginWorks');
  expect((await b.status()).secret?.replacements).toBe(1);
}, 60_000);
