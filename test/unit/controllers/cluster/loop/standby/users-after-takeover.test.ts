// After the takeover, the users that came with the data keep their access, the operator gets in, and no member
// restarts.
import { expect, test } from '@jest/globals';
import { rootEntries } from '../../../../../../src/controllers/cluster/assess/auth/auth.ts';
import { managedListChanges } from '../../../../../../src/controllers/cluster/assess/auth/managed-list.ts';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { observed } from '../../../../../support/builders/observed.ts';
import type { AuthChange } from '../../../../../support/fakes/raft-log.ts';
import { tlsSpec } from '../../../../../support/loop/certificates.ts';
import { namesIn, promoteStandby, standbySpec, statusIn } from '../../../../../support/loop/standbys.ts';
import { authOf, passwordsOf } from '../../../../../support/fakes/auth.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at } from '../../../../../support/loop/loop.ts';
import { clientTLS, PasswordOnlyCluster } from '../../../../../support/loop/password-only.ts';
import { addOperatorPod } from '../../../../../support/loop/restored.ts';
import { entriesOfApp, putPassword } from '../../../../../support/loop/users.ts';
import { loopSpec, type SpecChanges } from '../../desired/example.ts';

const entries = [...rootEntries, ...entriesOfApp, { kind: 'Enabled' } as const];
const passwords = { root: btoa('of root'), app: btoa('of the app') };
const ofSource: readonly AuthChange[] = [
  ...entries.map((entry) => ({ entry, isWanted: true })),
  // The source has managed the user, and the new spec does not list it.
  ...managedListChanges(observed(), entriesOfApp),
  ...Object.entries(passwords).map(([user, password]) => ({ user, password })),
];
const auth = { enabled: true, rootPasswordSecret: { name: 'old', key: 'password' } };

test.each<[string, SpecChanges, true | undefined]>([
  ['over http, without spec.auth', { tls: tlsSpec('Allow', 'Disabled') }, undefined],
  ['over http, with spec.auth', { tls: tlsSpec('Allow', 'Disabled'), auth }, undefined],
  ['over https, without certificates', { tls: clientTLS(false), auth }, true],
])('clients that log in %s', async (_, spec, withoutCertificates) => {
  const all = new PasswordOnlyCluster();
  const { env } = all;
  env.feeders.source = { ...env.feeders.source, hasAuth: true };
  await addOperatorPod(env);
  await putPassword(env, 'of root', 'old');
  await env.others.create(etcdClusters, {
    metadata: { ...at },
    spec: loopSpec({ standby: standbySpec, ...spec }),
  });
  await untilSettled(env, all);
  const members = async () => (await all.pods()).filter(({ tls }) => tls !== undefined);
  const before = (await members()).map(({ uid }) => ({ uid, inQuorum: true, withoutCertificates }));
  const disks = await Promise.all((await namesIn(env)).map((name) => env.kubelet.diskOf(name)));
  const users = ofSource.map((change) => ({ type: 'auth', change }) as const);
  for (const disk of disks) disk.log = [...disk.log, ...users];
  await promoteStandby(env);
  await reconcileUntil(env, all, async () => (await statusIn(env)).phase === 'Healthy');
  await all.settle();
  const after = (await members()).map((pod) => ({
    uid: pod.uid,
    inQuorum: pod.inQuorum,
    withoutCertificates: pod.withoutCertificates,
  }));
  expect([after.length, after]).toEqual([3, before]);
  expect(authOf(disks[0]?.log ?? [])).toEqual(expect.arrayContaining(entries));
  expect(passwordsOf(disks[0]?.log ?? [])).toMatchObject(passwords);
  expect((await statusIn(env)).auth).toEqual({ enabled: true });
});
