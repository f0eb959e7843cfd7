// A client has logged in, and the data of the cluster is replaced. Etcd must refuse its simple token: only then the
// client logs in again.
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { rootEntries } from '../../../src/controllers/cluster/assess/auth/auth.ts';
import { toVoidedTicket } from '../../../src/etcd/ticket.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import { realEtcd, type MemberSite, type RealTestEnv } from '../../support/environments/etcd.ts';
import { base64, gateway } from '../../support/environments/gateway.ts';
import { withTimeout } from '../../support/environments/migration-clients.ts';
import {
  ManualHistory,
  restoreAsPod,
  waitUntilHealthy,
  type RestoreOptions,
} from '../../support/environments/manual-history.ts';
import { recoverAsPod } from '../../support/environments/recovered.ts';
import { task } from '../../support/builders/snapshot-task.ts';

const password = 'secret';
const writes = 100;
const yearMs = 365 * 24 * 3_600_000;

const logIn = async (place: MemberSite): Promise<string> =>
  (await gateway(place, 'auth/authenticate', { name: 'root', password })).token;

/** Resolves to a token that is younger than all these writes. */
async function use(place: MemberSite): Promise<string> {
  await gateway(place, 'auth/enable', {}, await logIn(place).catch(() => ''));
  const token = await logIn(place);
  for (let n = 0; n < writes; n += 1) await gateway(place, 'kv/put', { key: base64('busy') }, token);
  return logIn(place);
}

async function expectRefused(place: MemberSite, tokens: readonly string[]): Promise<void> {
  await gateway(place, 'auth/enable', {}, await logIn(place).catch(() => ''));
  for (const token of tokens)
    await expect(withTimeout(gateway(place, 'kv/range', { key: base64('kept') }, token), 10_000)).rejects.toThrow(
      'invalid auth token',
    );
  expect(await gateway(place, 'kv/range', { key: base64('kept') }, await logIn(place))).toMatchObject({ count: '1' });
}

export function tokensContract(minor: Minor, open = () => realEtcd(minor)): void {
  describe(`an old simple token is refused at once, ${minor}`, () => {
    let env: RealTestEnv;
    let source: ManualHistory;

    // The snapshot has the user root. Authentication is turned on later, because the test takes snapshots without a
    // user.
    beforeEach(async () => {
      env = await open();
      source = new ManualHistory(env, 'first');
      await source.start();
      for (const entry of rootEntries) await env.etcd.changeAuthentication(source.place, entry, true);
      await env.etcd.setPassword(source.place, 'root', base64(password));
      await source.put('kept');
      await source.snapshot();
      await source.put('later');
      await source.flushSegment();
    });
    afterEach(() => env.close());

    const restore = async (asked: RestoreOptions): Promise<MemberSite> =>
      (await restoreAsPod(env, minor, source.store, asked)).place;

    test('after each of several restores of the same backup, none of which knows the one before', async () => {
      const tokens = [await use(source.place)];
      await env.quit(source.place);
      source.store.objects.set(
        `${task.destination.prefix}/plain.db`,
        await readFile(join(env.folder, 'first/member/snap/db')),
      );
      for (const asked of [{}, {}, { replay: { target: 'Newest' } }, { file: 'plain.db' }] as const) {
        const place = await restore(asked);
        await expectRefused(place, tokens);
        tokens.push(await use(place));
        await env.stop(place);
      }
    });

    test('after a recovery from a survivor that was behind, in a cluster that was restored before', async () => {
      const restored = await restore({});
      await use(restored);
      await env.stop(restored);
      const survivor = join(env.folder, 'survivor');
      await cp(join(env.folder, restored.name), survivor, { recursive: true });
      env.start(restored, toVoidedTicket(restored, { token: restored.name }));
      await waitUntilHealthy(env, restored);
      const token = await use(restored);
      const place = await recoverAsPod(env, minor, survivor);
      env.start(place, toVoidedTicket(place, { token: 'new' }));
      await waitUntilHealthy(env, place);
      await expectRefused(place, [token]);
    });

    test('after a restore in place, if the clock of the last restore was ahead', async () => {
      const ahead = await restore({ now: () => Date.now() + yearMs });
      const replacedIndex = Number((await env.etcd.status(ahead)).raftIndex);
      const token = await use(ahead);
      await expectRefused(await restore({ replacedIndex }), [token]);
    });

    test('after a restore without the old status, if the backup is of a cluster whose clock was ahead', async () => {
      const ahead = await restore({ now: () => Date.now() + yearMs });
      source = new ManualHistory(env, 'second');
      await source.adopt(ahead);
      await source.snapshot();
      await source.put('latest');
      await source.flushSegment();
      const token = await use(ahead);
      for (const asked of [{}, { replay: { target: 'Newest' } }] as const)
        await expectRefused(await restore(asked), [token]);
    });
  });
}
