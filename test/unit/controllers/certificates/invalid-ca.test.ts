// A CA that has expired, or that was created while all clocks were ahead: none of its certificates works.
import { describe, expect, test } from '@jest/globals';
import { annotations } from '../../../../src/crd/labels.ts';
import { certificateFacts, parseCertificateBundle } from '../../../../src/pki/certificate.ts';
import { untilSettled } from '../../../support/loop/loop-end.ts';
import { TestOperator } from '../../../support/loop/loop.ts';
import { SecuredCluster } from '../../../support/loop/secured-cluster.ts';

const day = 24 * 3_600_000;

/** What keeps members and clients from connecting now. */
async function problemsOf(cluster: SecuredCluster): Promise<readonly string[]> {
  const { now } = cluster.env;
  const problems: string[] = [];
  const leaves = [
    ['shop-peer-tls', annotations.peerAuthorities],
    ['shop-server-tls', annotations.clientAuthorities],
    ['shop-client-tls', annotations.clientAuthorities],
  ] as const;
  for (const [secret, trust] of leaves) {
    const leaf = certificateFacts(await cluster.fileOf(secret, 'tls.crt'));
    for (const bundle of await cluster.notesOfPods(trust)) {
      const chain = [leaf, parseCertificateBundle(bundle ?? '').find(({ subject }) => subject === leaf?.issuer)];
      if (!chain.every((each) => each !== undefined && each.startsAt <= now && now < each.endsAt))
        problems.push(secret);
    }
  }
  return problems;
}

describe.each([
  ['has expired', 11 * 365 * day],
  ['is not valid yet', -45 * day],
])('a CA that %s', (_, jumpMs) => {
  async function hibernated(): Promise<SecuredCluster> {
    const cluster = new SecuredCluster();
    await cluster.create();
    await cluster.env.resize(0);
    await cluster.settle();
    cluster.env.now += jumpMs;
    await cluster.env.resize(3);
    return cluster;
  }

  test('is replaced at once when its cluster wakes up', async () => {
    const cluster = await hibernated();
    await cluster.settle();
    expect(await cluster.pods()).toHaveLength(3);
    expect(await problemsOf(cluster)).toEqual([]);
    expect(await cluster.warning('SuppliedCAReplaced')).toBeUndefined();
  });

  test('gets into no new Pod alone, since a member that trusts only it would need a restart', async () => {
    const cluster = await hibernated();
    const operator = new TestOperator(cluster.env).withoutCertificateController();
    await operator.pass();
    await untilSettled(cluster.env, operator).catch(() => undefined);
    expect(await cluster.pods()).toEqual([]);
  });

  test('is forgotten within the hour', async () => {
    const cluster = await hibernated();
    for (let n = 0; n < 4; n += 1) await cluster.settle(900_000);
    const bundles = await cluster.notesOfPods(annotations.clientAuthorities);
    expect(bundles.map((each) => parseCertificateBundle(each ?? '').length)).toEqual([1]);
  });
});
