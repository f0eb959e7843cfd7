// A member that accepts no token must not cause a login for each call.
import { expect, test } from '@jest/globals';
import { EtcdError } from '../../../src/errors.ts';
import { AuthSession, MemberSession, type Authenticator, type AuthToken } from '../../../src/etcd/login.ts';

const refuse = (token?: AuthToken | string): Promise<never> =>
  Promise.reject(new EtcdError('Refused', token === undefined ? 'user name is empty' : 'invalid auth token'));

test.each([
  ['after the login', (token: string) => Promise.resolve(token)],
  ['during the login', refuse],
])('a member that refuses each token %s causes one login in ten seconds', async (_, end) => {
  let now = 0;
  let logins = 0;
  const visit = new MemberSession(new AuthSession(() => now));
  const door: Authenticator = {
    clusterID: 1n,
    logins: () => Promise.resolve([{ user: 'a', password: 'b' }]),
    logIn: () => end(String((logins += 1))),
  };
  for (; now < 20_000; now += 1000)
    await expect(visit.send(door, refuse)).rejects.toMatchObject({ code: 'Unavailable' });
  expect(logins).toBe(2);
});

test('a refused login names what a terminal does not show, also of the fallback password', async () => {
  const logins = [
    { user: '_operator', password: 'random' },
    { user: 'root', password: 'secret\r', isStandIn: true },
  ];
  const door: Authenticator = { clusterID: 1n, logins: async () => logins, logIn: async () => undefined };
  await expect(new MemberSession(new AuthSession()).send(door, refuse)).rejects.toThrow(
    'refuses the login of _operator. The password of root ends with a carriage return',
  );
});
