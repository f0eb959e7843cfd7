// Passwords and names as people have them, through the whole loop. One that cannot be used harms no other user.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { configMapKind } from '../../../../../../src/kube/objects.ts';
import { CertificateControllerHarness, withCertificates } from '../../../../../support/loop/certificates.ts';
import { etcdRefusal } from '../../../../../support/fakes/etcd-errors.ts';
import { editSpec } from '../../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  authSpec,
  isolatingSettings,
  isAuthEnabled,
  passwordOf,
  putPassword,
  putSecret,
  authEntriesIn,
  versionOf,
} from '../../../../../support/loop/users.ts';
import { loopSpec, type SpecChanges } from '../../desired/example.ts';

let env: TestEnv;
let operator: TestOperator;
let both: ReturnType<typeof withCertificates>;
/** Whether etcd refuses every password. */
let isRefusing: boolean;

beforeEach(async () => {
  env = new TestEnv();
  isRefusing = false;
  operator = new TestOperator(env, (write, go) =>
    isRefusing && write === 'setPassword' ? Promise.reject(etcdRefusal('Refused', 'not today')) : go(),
  );
  both = withCertificates(operator, new CertificateControllerHarness(env));
  await putPassword(env, 'secret');
});

/** By user, the name of the Secret. */
const logins = (secrets: readonly (readonly [string, string])[]) =>
  authSpec({
    users: secrets.map(([name, secret]) => ({
      name,
      passwordSecret: { name: secret, key: 'password' },
      certificate: false,
    })),
  });

const oddFirst = logins([
  ['odd', 'other'],
  ['app', 'login'],
]);

async function create(changes: SpecChanges): Promise<void> {
  const spec = loopSpec({ size: 1, ...isolatingSettings(), ...changes });
  await env.others.create(etcdClusters, { metadata: { ...at }, spec });
}

async function running(changes: SpecChanges): Promise<void> {
  await create(changes);
  await untilSettled(env, both);
}

const statusNow = async () => (await env.cluster()).status;
const planNow = async () => (await statusNow())?.plan;
const isOpen = async () => (await statusNow())?.conditions?.find(({ type }) => type === 'Available')?.status === 'True';
const untilOpenAndStalled = () =>
  reconcileUntil(env, both, async () => (await isOpen()) && (await planNow())?.reason === 'PasswordMissing');

async function passes(count: number): Promise<void> {
  for (let n = 0; n < count; n += 1) {
    await both.pass();
    await env.moves();
  }
}

const timesSet = () => operator.writes.filter((write) => write === 'setPassword').length;

describe('a password that cannot be used', () => {
  test.each<[string, () => Promise<void>, string, string?]>([
    ['73 bytes', () => putPassword(env, 'x'.repeat(73), 'other'), '72 bytes'],
    ['37 letters of two bytes', () => putPassword(env, 'ä'.repeat(37), 'other'), '72 bytes'],
    ['72 bytes and a line break', () => putPassword(env, `${'x'.repeat(72)}\n`, 'other'), 'line break'],
    ['empty', () => putPassword(env, '', 'other'), 'is empty'],
    ['only a line break', () => putPassword(env, '\n', 'other'), 'is empty'],
    ['no UTF-8', () => putSecret(env, 'other', { password: '/zE=' }), 'UTF-8'],
    ['under another key', () => putSecret(env, 'other', { pass: 'eA==' }), 'has no key password'],
    ['in no Secret', () => Promise.resolve(), 'does not exist'],
    ['refused by etcd itself', () => putPassword(env, 'x'.repeat(73), 'other'), 'bcrypt', '3.4.31'],
  ])('%s: it is named, the others get theirs, and the new cluster opens', async (_, put, cause, version = '3.6.16') => {
    await put();
    await create({ version, auth: oddFirst });
    await untilOpenAndStalled();
    expect((await planNow())?.message).toMatch(new RegExp(`^User odd .*Secret other.*${cause}`));
    expect([await isAuthEnabled(env), await passwordOf(env, 'app')]).toEqual([true, 'secret']);
    expect(await passwordOf(env, 'odd')).toBeUndefined();
    await putPassword(env, 'x'.repeat(72), 'other');
    await untilSettled(env, both);
    expect(await passwordOf(env, 'odd')).toBe('x'.repeat(72));
  });

  test('each of several is named with its Secret', async () => {
    await create({ auth: logins(['a', 'b', 'c'].map((name) => [name, `of-${name}`])) });
    await untilOpenAndStalled();
    const plan = await planNow();
    expect([plan, ...(plan?.also ?? [])].map((each) => each?.message)).toEqual(
      ['a', 'b', 'c'].map((name) => expect.stringMatching(`^User ${name} .*Secret of-${name} `)),
    );
  });

  test.each(['', '..', 'shop/login', "Login'"])('the name "%s" of no Secret leads to the field', async (name) => {
    await create({ auth: logins([['odd', name]]) });
    await untilOpenAndStalled();
    expect((await planNow())?.action).toMatch(/^Correct passwordSecret of the user odd in spec\.auth\.users/);
  });

  test('leaves the old password, and other users follow their Secrets', async () => {
    await putPassword(env, 'old', 'other');
    await running({ auth: oddFirst });
    await putPassword(env, 'x'.repeat(80), 'other');
    await putPassword(env, 'new');
    await untilOpenAndStalled();
    expect((await planNow())?.message).toContain('keeps its old password');
    expect([await passwordOf(env, 'odd'), await passwordOf(env, 'app')]).toEqual(['old', 'new']);
  });

  test('keeps authentication off where applications work without it', async () => {
    await running({});
    await editSpec(env, { auth: oddFirst });
    await untilOpenAndStalled();
    await passes(3);
    expect([await isAuthEnabled(env), await passwordOf(env, 'app')]).toEqual([false, 'secret']);
  });

  test('after a refusal of etcd is tried less and less often, and stays in the status meanwhile', async () => {
    await running({ auth: authSpec() });
    isRefusing = true;
    await putPassword(env, 'new');
    await untilOpenAndStalled();
    const before = timesSet();
    const start = env.now;
    while (env.now < start + 100_000) {
      await passes(1);
      expect(JSON.stringify(await planNow())).toContain('not today');
    }
    expect(timesSet() - before).toBeLessThanOrEqual(4);
    isRefusing = false;
    while (env.now < start + 300_000) await passes(1);
    expect([await passwordOf(env, 'app'), (await planNow())?.kind]).toEqual(['new', 'Settled']);
  });
});

const warnings = async () => (await planNow())?.also?.map(({ reason, message }) => `${reason}: ${message}`) ?? [];

describe('a password is all bytes of its Secret', () => {
  test.each(['\uFEFFsecret', ' secret ', 'two\nlines', 'pässwörd'])('%j', async (password) => {
    await putPassword(env, password);
    await running({ auth: authSpec() });
    expect([await passwordOf(env, 'app'), await warnings()]).toEqual([password, []]);
  });

  test.each(['secret\n', 'secret\r\n'])('%j, and the status points out the line break', async (password) => {
    await running({ auth: authSpec() });
    await putPassword(env, password);
    await passes(3);
    expect(await passwordOf(env, 'app')).toBe(password);
    expect(await warnings()).toEqual([expect.stringMatching(/^PasswordLineBreak: .*app.*login.*leave it out/)]);
    expect((await planNow())?.kind).toBe('Settled');
  });
});

describe('with stored passwords that lack their final line break', () => {
  /** That version has set `secret` for a Secret with this content, and has noted the version of the Secret. */
  async function upgraded(content: string): Promise<void> {
    await running({ auth: authSpec() });
    await putPassword(env, content);
    const place = { ...at, name: 'shop-auth' };
    const { clusterID, made } = JSON.parse((await env.others.get(configMapKind, place)).data?.['notes'] ?? '');
    const passwords = { app: await versionOf(env, 'login') };
    const data = { notes: JSON.stringify({ clusterID, made, passwords }) };
    await env.others.patch(configMapKind, place, { metadata: {}, data });
    await passes(3);
  }

  test('the application keeps its login, also after a write to the Secret, until the line break is gone once', async () => {
    await upgraded('secret\n');
    expect(await warnings()).toEqual([expect.stringMatching(/^PasswordLineBreak: .*app.*login.*send it/)]);
    await putSecret(env, 'login', { other: 'eA==' });
    await passes(3);
    expect(await passwordOf(env, 'app')).toBe('secret');
    for (const [content, password] of [
      ['rotated\n', 'rotated'],
      ['plain', 'plain'],
      ['exact\n', 'exact\n'],
    ] as const) {
      await putPassword(env, content);
      await passes(3);
      expect(await passwordOf(env, 'app')).toBe(password);
    }
  });

  test('other users get all bytes from then on', async () => {
    await upgraded('secret');
    await putPassword(env, 'exact\n');
    await passes(3);
    expect(await passwordOf(env, 'app')).toBe('exact\n');
  });
});

describe('names', () => {
  const names = ['shop_rw', 'Admin', 'a@b.c', 'Jürgen 日本', 'system:x', 'a,b', '__proto__', 'constructor'];

  test('any text is a user and a role, with and without a password, and goes with the spec', async () => {
    const roles = names.map((name) => ({ name }));
    const users = names.map((name) => ({ name, roles: [name], certificate: false }));
    await running({ auth: authSpec({ roles, users }) });
    expect(await authEntriesIn(env)).toEqual(expect.arrayContaining(names.map((name) => `UserRole ${name} ${name}`)));
    expect(timesSet()).toBe(0);
    await editSpec(env, { auth: logins(names.map((name) => [name, 'login'])) });
    await untilSettled(env, both);
    for (const name of names) expect(await passwordOf(env, name)).toBe('secret');
    await editSpec(env, { auth: authSpec({ roles: [], users: [] }) });
    await untilSettled(env, both);
    expect(await authEntriesIn(env)).toEqual(['Enabled']);
  });

  test('a name is neither a command nor a control character in the status and the Events', async () => {
    await create({ auth: logins([['a\n\u001b[2J`kubectl delete ns x`\u202e', 'other']]) });
    await untilOpenAndStalled();
    const texts = [(await planNow())?.message, ...operator.events.map(({ message }) => message)];
    expect(texts.join(' ')).not.toMatch(/\p{C}|`kubectl delete/u);
    expect(texts[0]).toContain(String.raw`User "a\u{a}\u{1b}[2J\u{60}kubectl delete ns x\u{60}\u{202e}"`);
  });
});
