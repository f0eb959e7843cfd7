/**
 * What an early patch of etcd 3.4 lacks, and how the operator gets along with it. Needs micromamba.
 *
 * @level full
 * @builds etcd-3.4
 * @needs micromamba
 */
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { cloneMemberData, saveCloneSnapshot } from '../../../src/agent/restore/clone-member.ts';
import { finishRestore } from '../../../src/agent/restore/finish-restore.ts';
import { createEtcd } from '../../../src/etcd/client.ts';
import { toVoidedTicket } from '../../../src/etcd/ticket.ts';
import { versions } from '../../../tools/build/catalog.mjs';
import { earlyPatchEtcd, type MemberSite, type RealTestEnv } from '../../support/environments/etcd.ts';
import { runRestore, startForceNewCluster } from '../../support/environments/restores.ts';
import { secureMember } from '../../support/environments/secure-member.ts';
import { argumentsContract, started } from './etcd-arguments.contract.ts';
import { fileHashContract } from './etcd-file-hash.contract.ts';
import { tokensContract } from './etcd-tokens.contract.ts';

const base64 = (text: string): string => Buffer.from(text).toString('base64');

async function call({ host }: MemberSite, path: string, body: object) {
  const answer = await fetch(`http://${host}:2379/v3/kv/${path}`, { method: 'POST', body: JSON.stringify(body) });
  return Object(await answer.json());
}

describe('an early patch of 3.4', () => {
  argumentsContract(versions.prebuilt.etcd, earlyPatchEtcd);
  tokensContract('3.4', earlyPatchEtcd);
  fileHashContract(versions.prebuilt.etcd, earlyPatchEtcd);

  describe('a member', () => {
    let env: RealTestEnv;
    beforeEach(async () => {
      env = await earlyPatchEtcd();
    });
    afterEach(() => env.close());

    async function until(isSo: () => Promise<boolean>): Promise<void> {
      while (!(await isSo().catch(() => false))) await env.tick();
    }

    test('starts with the ciphers that later patches name differently', async () => {
      const member = await secureMember(env.place('a'));
      const cipherSuites = [
        'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256',
        'TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256',
        'TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256',
      ];
      const { secured, ...place } = member.place;
      await started(env, {}, secured === undefined ? place : { ...place, secured: { ...secured, cipherSuites } });
      const client = await member.clientOf('root');
      expect(await client.status({ ...place, tls: 'any' })).toMatchObject({ version: env.version });
      await member.close();
    });

    test('goes on with a defragmentation after the deadline, and says so until it is done', async () => {
      const place = await started(env, {});
      const value = Buffer.alloc(1024 * 1024).toString('base64');
      for (let n = 0; n < 200; n += 1) await call(place, 'put', { key: base64(`large-${String(n)}`), value });
      const hasty = createEtcd({ deadlines: { read: 100 } });
      await until(async () => (await hasty.status(place)).version !== '');
      await hasty.defragment(place);
      const waiting = env.write(place, 'meanwhile').catch(() => undefined);
      expect((await hasty.whySilent(place)).cause).toBe('Defragmenting');
      await until(async () => (await hasty.whySilent(place)).cause === undefined);
      expect(env.logTail(place)).toContain('"msg":"defragmented"');
      await waiting;
      hasty.close();
    });

    test('leaves data that a later patch recovers with a jump, and runs on that data again', async () => {
      const old = await started(env, {});
      await env.write(old, 'kept');
      await env.stop(old);
      const place = env.place('new');
      const { name, peerURL, host } = place;
      const folder = join(env.folder, 'restore');
      const copy = join(env.folder, 'copy');
      const volume = { folder, dataDir: join(env.folder, name), copy };
      await cloneMemberData({ kind: 'Copy', ...volume, from: join(env.folder, old.name) });
      {
        await using _ = await startForceNewCluster('3.4', { name, copy, host });
        const tools = { stopping: new AbortController().signal, patienceMs: 60_000, silenceMs: 20_000, host };
        await saveCloneSnapshot({ kind: 'Save', ...volume }, { ...tools, progress: () => undefined });
      }
      const later = versions.etcd['3.4'];
      await runRestore('3.4', { version: later, name, peerURL, folder, token: 'new', revisionJump: 1_000_000 });
      await finishRestore({ kind: 'Finish', ...volume, auth: 'Keep' });
      for (const version of [env.version, later, env.version]) {
        env.start(place, toVoidedTicket(place, { token: 'new' }), {}, version);
        await until(async () => (await env.etcd.members(place)).length === 1);
        const { count, header } = await call(place, 'range', { key: base64('kept') });
        expect([count, Number(header.revision) > 1_000_000]).toEqual(['1', true]);
        await expect(call(place, 'range', { key: base64('kept'), revision: 2 })).resolves.toMatchObject({ code: 11 });
        await env.quit(place);
      }
    });
  });
});
