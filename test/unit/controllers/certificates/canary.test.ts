// One member tries a certificate before all get it.
import { describe, expect, test } from '@jest/globals';
import { KubeError } from '../../../../src/errors.ts';
import { podKind } from '../../../../src/kube/objects.ts';
import { at, stopAtWrite } from '../../../support/loop/loop.ts';
import { CertificateMembers } from '../../../support/loop/certificate-members.ts';

const minute = 60_000;
const hour = 3_600_000;
const day = 86_400_000;
const three = ['shop-a', 'shop-b', 'shop-c'];

describe.each([
  ['three members', three, []],
  ['one member', ['shop-a'], []],
  ['two of three Pods without the Secret of a canary', three, ['shop-a', 'shop-b']],
])('%s', (_, names, withoutCanarySecret) => {
  test('a good certificate goes to one member, and then to all', async () => {
    const members = await CertificateMembers.create(names, { withoutCanarySecret });
    const next = await members.provideCertificate();
    await members.runReconciles(1);
    expect(members.membersThatHad(next)).toHaveLength(1);
    expect(await members.digestIn()).not.toBe(next);
    await members.runReconciles();
    expect([members.servedDigests(), await members.digestIn(), await members.trials()]).toEqual([[next], next, []]);
  });

  test('a bad one goes back, the status says why, and a correction needs no wait', async () => {
    const members = await CertificateMembers.create(names, { withoutCanarySecret });
    const old = await members.digestIn();
    const bad = await members.provideCertificate();
    members.bad.add(bad);
    await members.runReconciles();
    await members.advance(30 * minute);
    expect([members.servedDigests(), members.membersThatHad(bad).length, await members.trials()]).toEqual([
      [old],
      1,
      [],
    ]);
    expect(await members.problems()).toMatch(/shop-. tried .* Secret theirs.*internal error/);
    const next = await members.provideCertificate();
    await members.runReconciles();
    expect([members.servedDigests(), await members.problems()]).toEqual([[next], '']);
  });

  test.each([1, 2, 3, 4, 5].flatMap((n) => [true, false].map((isBad) => [n, isBad] as const)))(
    'an operator that stops after write %d leaves nothing behind (bad: %s)',
    async (n, isBad) => {
      const members = await CertificateMembers.create(names, { withoutCanarySecret });
      const old = await members.digestIn();
      const next = await members.provideCertificate();
      if (isBad) members.bad.add(next);
      members.certificates = members.operator(stopAtWrite(n, 'after'));
      await members.runReconciles(4);
      members.certificates = members.operator();
      await members.runReconciles(3);
      await members.advance(4 * minute);
      await members.advance(minute);
      expect([members.servedDigests(), await members.trials()]).toEqual([[isBad ? old : next], []]);
    },
  );
});

test('a certificate of the operator has a trial, too', async () => {
  const members = await CertificateMembers.create(three, { isOwn: true });
  const old = await members.digestIn();
  members.env.now += 61 * day;
  await members.runReconciles(1);
  expect([await members.digestIn(), members.servedDigests().length]).toEqual([old, 2]);
  const next = members.servedDigests().filter((digest) => digest !== old);
  await members.runReconciles();
  expect(members.servedDigests()).toEqual(next);
});

test('a certificate that has failed gets another trial after an hour, and none reaches members that are down', async () => {
  const members = await CertificateMembers.create(three);
  const old = await members.digestIn();
  const next = await members.provideCertificate();
  members.bad.add(next);
  await members.runReconciles();
  members.bad.clear();
  for (const name of three) members.down.add(name);
  await members.advance(hour);
  expect(await members.digestIn()).toBe(old);
  members.down.clear();
  await members.runReconciles();
  expect([members.servedDigests(), await members.problems()]).toEqual([[next], '']);
});

describe('no certificate goes to all untried', () => {
  test('while members do not answer', async () => {
    const members = await CertificateMembers.create(three);
    for (const name of three) members.down.add(name);
    const old = await members.digestIn();
    const bad = await members.provideCertificate();
    members.bad.add(bad);
    await members.runReconciles();
    members.down.clear();
    await members.runReconciles();
    expect([members.servedDigests(), members.membersThatHad(bad).length]).toEqual([[old], 1]);
  });

  test('if the Pod of the trial is deleted while the others are slow', async () => {
    const members = await CertificateMembers.create(three);
    const old = await members.digestIn();
    const bad = await members.provideCertificate();
    members.bad.add(bad);
    await members.runReconciles(1);
    const [name = ''] = members.membersThatHad(bad).join().split(' ');
    const { metadata } = await members.env.others.get(podKind, { ...at, name });
    await members.env.others.delete(podKind, { ...at, name }, metadata?.uid ?? '');
    for (const each of three) members.down.add(each);
    await members.runReconciles();
    expect(await members.digestIn()).toBe(old);
  });

  test('while no Pod mounts the Secret of a canary', async () => {
    const members = await CertificateMembers.create(three, { withoutCanarySecret: three });
    const old = await members.digestIn();
    const next = await members.provideCertificate();
    await members.advance(day);
    expect([members.servedDigests(), await members.trials()]).toEqual([[old], []]);
    await members.advance(23 * day);
    expect(members.servedDigests()).toEqual([next]);
  });

  test('during a hibernation', async () => {
    const members = await CertificateMembers.create([]);
    await members.hibernate();
    const old = await members.digestIn();
    await members.provideCertificate();
    await members.advance(day);
    expect(await members.digestIn()).toBe(old);
  });

  test.each([1, 2])('while the only member still has the one from %d passes ago', async (count) => {
    const members = await CertificateMembers.create(['shop-a']);
    const old = await members.digestIn();
    members.bad.add(await members.provideCertificate());
    await members.runReconciles(1);
    members.withoutKubelet.add('shop-a');
    await members.runReconciles(count - 1);
    members.bad.add(await members.provideCertificate());
    await members.runReconciles();
    members.withoutKubelet.clear();
    await members.runReconciles();
    expect([members.servedDigests(), await members.digestIn()]).toEqual([[old], old]);
  });
});

test('a quota that refuses the Secret of a trial stops no other renewal', async () => {
  const members = await CertificateMembers.create(three, { isOwn: true });
  const old = await members.digestIn('shop-client-tls');
  members.env.admit = () => {
    throw new KubeError('Forbidden', 'exceeded quota');
  };
  await members.advance(61 * day);
  expect(await members.digestIn('shop-client-tls')).not.toBe(old);
});

describe('a good certificate is not kept away', () => {
  test.each([
    ['by members that are down', three, ['shop-a', 'shop-b']],
    ['from a cluster that has no members yet', [], []],
  ])('%s', async (_, names, down) => {
    const members = await CertificateMembers.create(names);
    for (const name of down) members.down.add(name);
    const next = await members.provideCertificate();
    await members.runReconciles();
    expect(await members.digestIn()).toBe(next);
  });

  test('if etcd ends at each start', async () => {
    const members = await CertificateMembers.create(['shop-a']);
    members.down.add('shop-a');
    const state = { waiting: { reason: 'CrashLoopBackOff' } };
    const container = { name: 'etcd', image: '', imageID: '', ready: false, restartCount: 3, state };
    const crashing = { metadata: {}, status: { containerStatuses: [container] } };
    await members.env.others.patch(podKind, { ...at, name: 'shop-a' }, crashing, 'status');
    const next = await members.provideCertificate();
    await members.advance(2 * minute);
    expect(await members.digestIn()).toBe(next);
  });

  test('if all members refuse clients', async () => {
    const members = await CertificateMembers.create(three);
    members.bad.add(await members.digestIn());
    const next = await members.provideCertificate();
    await members.advance(2 * minute);
    expect(members.servedDigests()).toEqual([next]);
  });

  test('by a hibernation, if the old one ends soon', async () => {
    const members = await CertificateMembers.create([]);
    await members.hibernate();
    const next = await members.provideCertificate();
    await members.advance(24 * day);
    expect(await members.digestIn()).toBe(next);
  });

  test('by kubelets that hang', async () => {
    const members = await CertificateMembers.create(three);
    members.withoutKubelet.add('shop-a').add('shop-b');
    const next = await members.provideCertificate();
    for (let n = 0; n < 5; n += 1) await members.advance(3 * minute);
    expect(await members.digestIn()).toBe(next);
  });

  test('if no member ever shows it', async () => {
    const members = await CertificateMembers.create(['shop-a']);
    members.withoutKubelet.add('shop-a');
    const old = await members.digestIn();
    const next = await members.provideCertificate();
    await members.runReconciles();
    await members.advance(day);
    expect(await members.digestIn()).toBe(old);
    await members.advance(23 * day);
    expect(await members.digestIn()).toBe(next);
  });

  test.each([
    ['ends within an hour', 30 * day - hour / 2],
    ['has ended', 31 * day],
  ])('by a quota, if the old one %s', async (_, ms) => {
    const members = await CertificateMembers.create(three);
    members.env.admit = () => {
      throw new KubeError('Forbidden', 'exceeded quota');
    };
    const next = await members.provideCertificate();
    await members.advance(ms);
    expect(await members.digestIn()).toBe(next);
  });
});
