// The agent of a CheckPerformance at real members.
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { CheckTask, CheckResult } from '../../../src/agent/protocol/check-task.ts';
import { runPerformanceCheck, type CheckTools } from '../../../src/agent/check/check.ts';
import { rootEntries } from '../../../src/controllers/cluster/assess/auth/auth.ts';
import { performanceVerdictOf } from '../../../src/controllers/operation/check-verdict.ts';
import { checkKeyPrefix } from '../../../src/etcd/check-keys.ts';
import { rejectIdentityLookup } from '../../../src/etcd/credentials.ts';
import { toHex } from '../../../src/etcd/endpoint.ts';
import { toVoidedTicket } from '../../../src/etcd/ticket.ts';
import type { Minor } from '../../../src/etcd/versions.ts';
import { realEtcd, type MemberSite, type RealTestEnv } from '../../support/environments/etcd.ts';
import { allKeys, base64, gateway } from '../../support/environments/gateway.ts';
import { secureMember } from '../../support/environments/secure-member.ts';

export function checkContract(minor: Minor): void {
  describe(`a test of the cluster, ${minor}`, () => {
    let env: RealTestEnv;
    let all: readonly MemberSite[];
    let first: MemberSite;
    let clusterID: string;
    let acknowledged: number;

    beforeEach(async () => void (env = await realEtcd(minor)));
    afterEach(() => env.close());

    async function until(isSo: () => unknown): Promise<void> {
      while (
        !(await Promise.resolve()
          .then(isSo)
          .catch(() => false))
      )
        await env.tick();
    }

    async function start(one: MemberSite, ...others: readonly string[]): Promise<void> {
      first = one;
      all = [one, ...others.map((name) => env.place(name))];
      acknowledged = 0;
      for (const place of all) env.start(place, { state: 'new', members: all, token: 't' }, { checkAtBoot: false });
      for (const place of all) await until(() => env.etcd.members(place));
      clusterID = toHex((await env.etcd.status(first)).header.clusterID);
    }

    async function measure(task: Partial<CheckTask>, tools: Partial<CheckTools> = {}): Promise<CheckResult> {
      const usual = { uid: 'u', writesPerSecond: 100, durationMs: 4_000, holdsMembers: false };
      const answer = await runPerformanceCheck(
        { kind: 'Check', clusterID, voters: all, ...usual, ...task },
        {
          identity: () => rejectIdentityLookup('agent'),
          say: (line) => (acknowledged = line.check.acknowledged),
          stopping: new AbortController().signal,
          patienceMs: 30_000,
          ...tools,
        },
      );
      if (!answer.ok || answer.measured === undefined) throw new Error('no figures');
      return answer.measured;
    }

    async function leader(): Promise<MemberSite> {
      const statuses = await Promise.all(all.map((place) => env.etcd.status(place)));
      return all[statuses.findIndex((each) => each.leader === each.header.memberID)] ?? first;
    }

    test('each write is acknowledged and found, and the operator deletes these keys and no others', async () => {
      await start(env.place('a'), 'b', 'c');
      const others = ['etcdoperator.dev/check', 'etcdoperator.dev/check0', 'shop'];
      for (const key of others) await env.write(first, key);
      const disk = { fsyncP99: expect.any(Number), commitP99: expect.any(Number) };
      expect(await measure({ writesPerSecond: 300 })).toMatchObject({
        acknowledged: 1200,
        unanswered: 0,
        lost: 0,
        members: [disk, disk, disk],
      });
      expect(await env.etcd.countCheckKeys(first)).toBe(1200);
      const { revision } = (await env.etcd.status(first)).header;
      await until(() => env.etcd.deleteCheckKeys(first).then(async () => (await env.etcd.countCheckKeys(first)) === 0));
      expect((await env.etcd.status(first)).header.revision).toBe(revision + 2n);
      expect(await allKeys(first)).toMatchObject(others.map((key) => ({ key: base64(key) })));
    });

    test('a write that is lost on purpose gives the verdict WritesLost', async () => {
      await start(env.place('a'));
      const measuring = measure({});
      await until(() => acknowledged > 0);
      const [{ key }] = (await gateway(first, 'kv/range', { key: base64(checkKeyPrefix), range_end: 'AA==', limit: 1 }))
        .kvs;
      await gateway(first, 'kv/deleterange', { key });
      const measured = await measuring;
      expect(measured.lost).toBe(1);
      expect(performanceVerdictOf({ writesPerSecond: 100, durationMs: 4_000, faults: [] }, measured, 0).verdict).toBe(
        'WritesLost',
      );
    });

    test('while etcd hangs, writes are still due, and their wait counts', async () => {
      await start(env.place('a'));
      let lines = 0;
      const say = () => ((lines += 1) === 1 ? env.freeze(first) : lines === 4 && env.thaw(first));
      const { acknowledged: count, p50, longestGap, lost } = await measure({ durationMs: 3_500 }, { say });
      expect([count, lost]).toEqual([350, 0]);
      expect(longestGap).toBeGreaterThan(2_000);
      expect(p50).toBeGreaterThan(500);
    });

    test('a leader that gets SIGTERM cannot hand over while the agent holds it, and no write is lost when it is killed', async () => {
      await start(env.place('a'), 'b', 'c');
      const old = await leader();
      let lines = 0;
      const measuring = measure({ durationMs: 10_000, holdsMembers: true }, { say: () => (lines += 1) });
      await until(() => lines >= 1);
      void env.quit(old);
      const since = lines;
      await until(() => lines >= since + 3);
      await env.stop(old);
      expect(env.logTail(old)).toMatch(/received signal/);
      // 3.4 ends open calls at once, so the operator refuses KillLeader there.
      expect(minor !== '3.4' && env.logTail(old).includes('leadership transfer')).toBe(false);
      env.start(old, toVoidedTicket(old, { token: 't' }), { checkAtBoot: false });
      expect(await measuring).toMatchObject({ lost: 0 });
    });

    test('without a quorum the agent stops early, and claims nothing about losses', async () => {
      await start(env.place('a'), 'b');
      const measuring = measure({ durationMs: 600_000 }, { patienceMs: 4_000 });
      await until(() => acknowledged > 0);
      await env.stop(first);
      expect(await measuring).toEqual(expect.not.objectContaining({ lost: expect.anything() }));
      expect(await measuring).toMatchObject({ gaveUp: true });
    });

    test('the agent writes to no other cluster', async () => {
      await start(env.place('a'));
      await expect(measure({ clusterID: 'cafe' }, { patienceMs: 2_000 })).rejects.toThrow('cluster cafe was expected');
      expect(await allKeys(first)).toEqual([]);
    });

    test('with a password alone, the agent logs in, also again after the member has restarted', async () => {
      const secure = await secureMember(env.place('a'));
      const { secured } = secure.place;
      await start({ ...secure.place, ...(secured && { secured: { ...secured, requireCertificate: false } }) });
      for (const entry of rootEntries) await env.etcd.changeAuthentication(first, entry, true);
      await env.etcd.setPassword(first, 'root', base64('secret'));
      await env.etcd.changeAuthentication(first, { kind: 'Enabled' }, true);
      const identity = {
        ...(await secure.identityOf(undefined)),
        logins: async () => [{ user: 'root', password: 'secret' }],
      };
      const stopping = new AbortController();
      const tools = { identity: async () => identity, stopping: stopping.signal };
      const measuring = measure({ serverName: 'a', durationMs: 600_000 }, tools);
      await until(() => acknowledged > 0);
      await env.stop(first);
      const before = acknowledged;
      env.start(first, toVoidedTicket(first, { token: 't' }));
      await until(() => acknowledged > before + 300);
      stopping.abort();
      await expect(measuring).rejects.toThrow('aborted');
      await secure.close();
    });
  });
}
