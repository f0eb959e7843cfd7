// The controller of EtcdUsers together with the rule that makes their users: the whole loop against fakes.
import { beforeAll, beforeEach, expect, test } from '@jest/globals';
import { annotations } from '../../../../src/crd/labels.ts';
import { configMaps, secrets } from '../../../../src/kube/objects.ts';
import { milliseconds } from '../../../../src/values/time.ts';
import { delegatingCluster, entriesIn, notesAt, seedAt, untilQuiet } from '../../../support/loop/accounts.ts';
import { Bindings, itsSecret } from '../../../support/loop/bindings.ts';
import { edit } from '../../../support/loop/lifecycle.ts';
import { Ground, Operator } from '../../../support/loop/loop.ts';
import { passwordOf } from '../../../support/loop/users.ts';

let start: Ground;
let b: Bindings;
let operator: Operator;

beforeAll(async () => {
  start = await delegatingCluster();
}, 60_000);

beforeEach(async () => {
  b = new Bindings(new Ground(start));
  operator = new Operator(b.ground);
  await b.create({ login: 'Password' });
});

async function settle(): Promise<string> {
  for (let n = 0; n < 3; n += 1) {
    await b.settle();
    await untilQuiet(b.ground, operator);
  }
  return b.settle();
}

const works = async ({ username = '', password }: Record<string, string> = {}): Promise<boolean> =>
  (await entriesIn(b.ground)).some((entry) => entry.kind === 'UserRole' && entry.user === username) &&
  (await passwordOf(b.ground, username)) === password;

test('the former password works until the time in the status, and the next one from the start', async () => {
  expect(await settle()).toBe('Ready LoginWorks');
  const first = await b.values();
  await b.edit({}, { annotations: { [annotations.replaceLogin]: 'now' } });
  expect(await settle()).toBe('Ready LoginWorks');
  b.ground.now = milliseconds((await b.status()).formerLoginEndTime ?? '') - 10_000;
  await untilQuiet(b.ground, operator);
  expect([await works(first), await works(await b.values())]).toEqual([true, true]);
  b.ground.now += 60_000;
  await settle();
  expect([await works(first), await works(await b.values())]).toEqual([false, true]);
  expect(await b.status()).not.toHaveProperty('formerLoginEndTime');
}, 60_000);

test.each([
  ['the Secret', () => b.ground.others.remove(secrets, itsSecret), false],
  ['the seed', () => b.ground.others.remove(secrets, seedAt), false],
  ['the notes', () => b.ground.others.remove(configMaps, notesAt), true],
])(
  'after somebody deletes %s, the Secret has a password that works',
  async (_, remove, isSame) => {
    await settle();
    const first = await b.values();
    remove();
    b.ground.now += 120_000;
    expect([await settle(), await works(await b.values())]).toEqual(['Ready LoginWorks', true]);
    expect((await b.values())?.['password'] === first?.['password']).toBe(isSame);
  },
  60_000,
);

test('a user of a paused cluster stays Ready, and its replacement follows after the pause', async () => {
  await settle();
  await edit(b.ground, { paused: true });
  expect(await settle()).toBe('Ready LoginWorks');
  b.ground.others.remove(secrets, itsSecret);
  expect([await settle(), await works(await b.values())]).toEqual(['Reconciling ClusterPaused', true]);
  await edit(b.ground, { paused: false });
  expect(await settle()).toBe('Ready LoginWorks');
  expect((await b.status()).secret?.replacements).toBe(1);
}, 60_000);
