/**
 * A cutover gives nobody more rights, also where the source checks none behind the fence.
 *
 * @level full
 * @builds etcd-3.4, etcd-3.5, etcd-3.6
 */
import { describe, expect, test } from '@jest/globals';
import { toVoidedTicket } from '../../../src/etcd/ticket.ts';
import { versions } from '../../../tools/build/catalog.mjs';
import { gateway } from '../../support/environments/gateway.ts';
import { Migration, type MigrationOptions } from '../../support/environments/migration.ts';

const copyTLS = { client: 'Allow' } as const;

async function following(shape: MigrationOptions): Promise<Migration> {
  const move = await Migration.open({ to: '3.6', copyTLS, ...shape });
  await move.enableAuth();
  await move.begin();
  return move;
}

async function grantItselfRoot({ source }: Migration) {
  const { token } = await gateway(source, 'auth/authenticate', { name: 'app', password: 'app' });
  return gateway(source, 'auth/user/grant', { user: 'app', role: 'root' }, token);
}

const rolesInCopy = async (move: Migration) =>
  (await move.until(() => move.callAsRoot('auth/user/get', { name: 'app' }, move.member))).roles;

const skipsRights = async (move: Migration) =>
  (await move.waitForState(({ source }) => source?.findings?.length === 0)).source?.skipsRightsBehindFence;

describe('a source that checks no rights behind the fence', () => {
  test('gives the new cluster no role that a user has granted itself there', async () => {
    await using move = await following({ from: '3.4' });
    await expect(grantItselfRoot(move)).rejects.toThrow('permission denied');
    const revision = await move.fence('first');
    await grantItselfRoot(move);
    await move.takeOver('first', revision);
    expect(await rolesInCopy(move)).toEqual(['app']);
  });

  test('gives no such role through a feeder that starts behind the fence', async () => {
    await using move = await following({ from: '3.4' });
    const revision = await move.fence('first');
    await move.endFeeder();
    await grantItselfRoot(move);
    await move.startFeeder();
    await move.order({ kind: 'Follow', copy: move.copy });
    await move.waitForState(({ copy, trouble }) => copy?.hasUsers === true || trouble?.cause === 'UsersUnchecked');
    await move.takeOver('first', revision);
    expect(await rolesInCopy(move)).toEqual(['app']);
  });

  test('is announced, and fails a cutover with the name of the change', async () => {
    await using move = await following({ from: '3.4' });
    await move.fence('first');
    await move.endFeeder();
    await grantItselfRoot(move);
    await move.startFeeder();
    const { switch: ended } = await move.until(async () => {
      const state = await move.order({ kind: 'Fence', ...move.switchOrderFields('first') });
      return state.switch?.phase !== 'Fencing' && state;
    });
    expect([ended?.phase, ended?.failure?.cause]).toEqual(['Failed', 'UsersDiffer']);
    expect(ended?.failure?.message).toContain('role root of user app was added.');
    await move.takeBack('first');
    expect(await skipsRights(move)).toBe(true);
    await move.callAsRoot('auth/user/revoke', { name: 'app', role: 'root' });
    await move.takeOver('second', await move.fence('second'));
    expect(await rolesInCopy(move)).toEqual(['app']);
  });

  test('is one in which a single voter is old', async () => {
    await using move = await Migration.open({ from: '3.4', to: '3.5', sizes: [2, 1], copyTLS });
    const upgrade = async (at = move.source) => {
      await move.env.quit(at);
      move.env.start(at, toVoidedTicket(at, { token: 'source' }), { checkAtBoot: false }, versions.etcd['3.5']);
      await move.until(() => move.put('upgraded', {}, at));
    };
    await upgrade();
    await move.begin();
    expect([(await move.state()).source?.version, await skipsRights(move)]).toEqual([versions.etcd['3.5'], true]);
    await upgrade(move.sources[1]);
    await move.until(async () => (await skipsRights(move)) === undefined);
  });
});

test('a source that checks rights behind the fence gives the new cluster what root has changed there', async () => {
  await using move = await following({ from: '3.5' });
  expect(await skipsRights(move)).toBeUndefined();
  const revision = await move.fence('first');
  await expect(grantItselfRoot(move)).rejects.toThrow('permission denied');
  await move.callAsRoot('auth/user/revoke', { name: 'app', role: 'app' });
  await move.takeOver('first', revision);
  expect(await rolesInCopy(move)).toBeUndefined();
});
