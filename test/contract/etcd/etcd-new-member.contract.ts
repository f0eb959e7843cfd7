// What the operator relies on while a new member joins. Its client port is open before it serves clients.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { TestEnv, MemberSite } from '../../support/environments/etcd.ts';

const token = 't';

export function newMemberContract(name: string, prepare: () => Promise<TestEnv>): void {
  describe(`a new member, ${name}`, () => {
    let env: TestEnv;
    let a: MemberSite;
    let b: MemberSite;

    beforeAll(async () => {
      env = await prepare();
      a = env.place('a');
      b = env.place('b');
      env.start(a, { state: 'new', members: [a], token });
      await until(async () => (await env.etcd.members(a)).length === 1);
      // From 3.6 on, etcd brings a new member up to date by a raft snapshot after so many entries.
      await env.etcd.writeEntries(a, 250);
      await env.etcd.addLearner(a, b.peerURL);
    });

    afterAll(() => env.close());

    const until = async (isSo: () => Promise<boolean>): Promise<void> => {
      while (!(await isSo().catch(() => false))) await env.tick();
    };
    const hasData = async () => ((await env.etcd.progress(b))?.applied ?? 0) > 0;

    test('says that it has data', async () => {
      expect(await env.etcd.isPortOpen(b)).toBe(false);
      expect(await env.etcd.progress(b)).toEqual({ applied: 0, isWaiting: false, isCopying: false });
      env.start(b, { state: 'existing', members: [a, b], token });
      await until(hasData);
    });

    // About half of them miss their own announcement, and repeat it after seven seconds.
    test('serves clients without another start, while the log grows', async () => {
      await until(async () => {
        await env.etcd.writeEntries(a, 1);
        return (await env.etcd.status(b)).isLearner;
      });
      expect(await env.etcd.isPortOpen(b)).toBe(true);
      expect(await env.etcd.progress(b)).toMatchObject({ isWaiting: false });
    });
  });
}
