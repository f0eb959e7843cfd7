// The rule for EtcdUsers with its reads and steps, against the fake and every minor. The tests tell one story.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { feederClient } from '../../../src/agent/protocol/feeder-client.ts';
import { rootEntries } from '../../../src/controllers/cluster/assess/auth/auth.ts';
import { observeGrants } from '../../../src/controllers/cluster/observe/auth/grants.ts';
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import { grantsRule } from '../../../src/controllers/cluster/rules/auth/grants.rule.ts';
import { executeStep } from '../../../src/controllers/cluster/steps/step.ts';
import { parseAccountRole, accountRoleName } from '../../../src/crd/helpers/accounts.ts';
import { etcdClusters, etcdUsers } from '../../../src/crd/kinds.ts';
import { EtcdError } from '../../../src/errors.ts';
import type { AuthEntry, AuthNames, SeededPassword } from '../../../src/etcd/auth.ts';
import type { Endpoint } from '../../../src/etcd/etcd.ts';
import { configMapKind } from '../../../src/kube/objects.ts';
import {
  addUser,
  delegatingAuth,
  grantOf,
  credentialsOf,
  nameOf,
  recordedGrantsOf,
} from '../../support/loop/accounts.ts';
import { agentSource } from '../../support/builders/agents.ts';
import { tlsSpec } from '../../support/loop/certificates.ts';
import { FakeKube } from '../../support/fakes/kube.ts';
import { member, members, observed, pod, voter, withSpec } from '../../support/builders/observed.ts';
import type { fakeAuth } from './etcd-auth.contract.ts';

export function accountsContract(name: string, prepare: () => ReturnType<typeof fakeAuth>): void {
  describe(`the accounts of EtcdUsers, ${name}`, () => {
    const kube = new FakeKube();
    const env = { others: kube.asOther() };
    let all: Awaited<ReturnType<typeof prepare>>;
    let at: Endpoint;
    let cluster: Observed;
    let last: Observed | undefined;

    beforeAll(async () => {
      all = await prepare();
      const { place, etcd } = all;
      all.env.start(place, { state: 'new', members: [place], token: 't' });
      at = { host: place.host, serverName: place.name, tls: 'operator' };
      while ((await etcd.members(at).catch(() => undefined)) === undefined) await all.env.tick();
      for (const entry of [...rootEntries, { kind: 'Enabled' } as const])
        await etcd.changeAuthentication(at, entry, true);
      const secure = pod({ ip: place.host, tls: { peer: 'Off', client: 'Require', trust: '' } });
      const spec = withSpec({ size: 1, tls: tlsSpec('Require', 'Disabled'), auth: delegatingAuth });
      const seen = observed(spec, members(member('a', voter(), secure)));
      // Kubernetes deletes notes whose owners do not exist.
      const { metadata = {} } = await env.others.create(etcdClusters, {
        metadata: nameOf('prod/shop'),
        spec: seen.cluster.spec,
      });
      cluster = { ...seen, cluster: { ...seen.cluster, metadata } };
    });

    afterAll(() => all.close());

    /** This member has other IDs and names than the one in the observation. */
    const clients = () => ({
      kube,
      etcd: Object.assign(Object.create(all.etcd), {
        authentication: (_: Endpoint, names: AuthNames) => all.etcd.authentication(at, names),
        changeAuthentication: (_: Endpoint, entry: AuthEntry, is: boolean) =>
          all.etcd.changeAuthentication(at, entry, is),
        setPassword: (_: Endpoint, user: string, password?: SeededPassword) => all.etcd.setPassword(at, user, password),
      }),
    });

    const entries = (...roles: string[]) => all.etcd.authentication(at, { users: [], roles });

    async function converge(): Promise<void> {
      for (let passes = 0; passes < 30; passes += 1) {
        const o = { ...cluster, auth: { at: cluster.now, entries: await entries(), passwords: {} } };
        const sources = {
          ...clients(),
          feeders: feederClient,
          settings: o.settings,
          agents: agentSource,
          now: () => o.now,
        };
        const asked = o.members.map((m) => ({ name: m.name, host: at.host, serverName: at.serverName }));
        const reads = { o, configMaps: (await kube.list(configMapKind, {})).items };
        const remembered = { hasEtcdUsers: true, outdated: new AbortController().signal, ...(last && { last }) };
        const facts = await observeGrants(sources, asked, reads, remembered);
        last = { ...o, ...(facts && { grants: facts }) };
        const verdict = grantsRule.decide(last);
        if (verdict?.kind !== 'act') return;
        for (const step of verdict.steps) await executeStep(sources, last, step);
      }
      throw new Error('the rule still acts');
    }

    const permissions = [{ access: 'Read', prefix: '/x/' } as const];

    test('a user with a certificate has no password that anybody can log in with', async () => {
      await addUser(env, 'prod/app', { permissions });
      await converge();
      const username = (await grantOf(env, 'prod/app'))?.given?.current.username ?? '';
      expect(await all.etcd.authentication(at, { users: [], userPrefixes: ['app_'], roles: [] })).toContainEqual({
        kind: 'User',
        user: username,
      });
      if (all.accepts === undefined) return;
      expect([await all.accepts(username, ''), await all.accepts(username, 'any')]).toEqual([false, false]);
    });

    test('a user with a password has the one that follows from the seed', async () => {
      await addUser(env, 'prod/web', { login: 'Password', permissions });
      await converge();
      const { username, password } = await credentialsOf(env, 'prod/web');
      if (all.accepts === undefined) return;
      expect([await all.accepts(username, password), await all.accepts(username, '')]).toEqual([true, false]);
    });

    test('of two ranges that begin with one key, each can lose its writes', async () => {
      const role = accountRoleName({
        namespace: '',
        uid: '',
        login: 'Certificate',
        user: '',
        ...(await grantOf(env, 'prod/app')),
      });
      for (const accesses of [
        ['ReadWrite', 'ReadWrite'],
        ['ReadWrite', 'Read'],
        ['Read', 'ReadWrite'],
        ['Read', 'Read'],
      ]) {
        const spec = { permissions: accesses.map((access, i) => ({ access, key: '/a', rangeEnd: `/b${String(i)}` })) };
        await env.others.patch(etcdUsers, nameOf('prod/app'), { spec });
        await converge();
        const found = (await entries(role)).flatMap((each) =>
          each.kind === 'Permission' ? `${each.rangeEnd} ${each.access}` : [],
        );
        expect(found.sort()).toEqual(accesses.map((access, i) => `/b${String(i)} ${access}`));
      }
    });

    test('200 users with certificates are created while a client writes', async () => {
      // The fake reads its whole log for each call.
      const count = all.accepts === undefined ? 10 : 200;
      for (let n = 0; n < count; n += 1) await addUser(env, `team-${String(n)}/web`);
      const answers = new Map<string, number>();
      const done = new AbortController();
      async function write(): Promise<void> {
        while (all.accepts !== undefined && !done.signal.aborted) {
          const answer = await all.etcd.writeEntries(at, 1).then(
            () => 'OK',
            (error: unknown) => (error instanceof EtcdError ? error.message.replace(/.*: /, '') : 'other'),
          );
          answers.set(answer, (answers.get(answer) ?? 0) + 1);
        }
      }
      await Promise.all([write(), converge().finally(() => done.abort())]);
      expect((await recordedGrantsOf(env))?.grants.filter(({ given }) => given !== undefined)).toHaveLength(count + 2);
      // etcd refuses a write that it has received before a change of users, and applies after it.
      expect(['OK', 'revision of auth store is old']).toEqual(expect.arrayContaining([...answers.keys()]));
    });

    test('nothing is left after the EtcdUsers have gone', async () => {
      for (const { metadata } of (await kube.list(etcdUsers, {})).items)
        env.others.remove(etcdUsers, { namespace: metadata?.namespace ?? '', name: metadata?.name ?? '' });
      await converge();
      const left = await all.etcd.authentication(at, { users: [], userPrefixes: ['app', 'web', 'team-'], roles: [] });
      expect(
        left.filter((each) => 'user' in each || ('role' in each && parseAccountRole(each.role) !== undefined)),
      ).toEqual([]);
    });
  });
}
