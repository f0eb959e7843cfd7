// An application that reads its files once, and is not restarted: at each day of eleven years, through all renewals and
// the planned rotation of the CA.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { annotations } from '../../../src/crd/labels.ts';
import { configMapKind, secretKind } from '../../../src/kube/objects.ts';
import { parseCertificateBundle, type CertificateFacts } from '../../../src/pki/certificate.ts';
import { secretFieldText } from '../../../src/pki/secret-data.ts';
import { CertificateControllerHarness, tlsSpec } from '../../support/loop/certificates.ts';
import { at, TestEnv } from '../../support/loop/loop.ts';
import { exampleSpec } from '../../unit/controllers/cluster/desired/example.ts';
import { dayMs } from './story.ts';

/** The operator reconciles at this interval, so each renewal is up to this late. */
const stepDays = 10;

/** What applications can read, and what members show and trust, from one day on. */
interface Day {
  readonly time: number;
  readonly client: readonly CertificateFacts[];
  readonly clientTrusts: readonly CertificateFacts[];
  readonly server: readonly CertificateFacts[];
  readonly serverTrusts: readonly CertificateFacts[];
}

async function daysOf(years: number, lifetimes: object, isHeld = false): Promise<readonly Day[]> {
  const env = new TestEnv();
  const controller = new CertificateControllerHarness(env);
  const { client, peer } = tlsSpec('Require', 'Require');
  const metadata = { ...at, annotations: { [annotations.holdCARotation]: String(isHeld) } };
  await env.others.create(etcdClusters, { metadata, spec: exampleSpec({ tls: { client, peer, ...lifetimes } }) });
  const read = async (name: string, file: string) =>
    parseCertificateBundle(secretFieldText((await env.others.get(secretKind, { ...at, name })).data, file));
  const days: Day[] = [];
  while (days.length * stepDays < years * 365) {
    do await controller.pass();
    while (controller.writes.splice(0).length > 0 && controller.errors.length === 0);
    const { data } = await env.others.get(configMapKind, { ...at, name: 'shop-trust' });
    days.push({
      time: env.now,
      client: await read('shop-client-tls', 'tls.crt'),
      clientTrusts: await read('shop-client-tls', 'ca.crt'),
      server: await read('shop-server-tls', 'tls.crt'),
      serverTrusts: parseCertificateBundle(data?.['client-ca.crt'] ?? ''),
    });
    env.now += stepDays * dayMs;
  }
  expect(controller.errors).toEqual([]);
  return days;
}

const isAccepted = ([leaf]: readonly CertificateFacts[], trusted: readonly CertificateFacts[], time: number) =>
  [leaf, trusted.find(({ subject }) => subject === leaf?.issuer)].every((each) => time < (each?.endsAt ?? 0));

/** The fewest days after which the files of some day no longer connect. */
function shortestAccess(days: readonly Day[]): number {
  const lengths = days.map((start, index) => {
    const fails = ({ server, serverTrusts, time }: Day) =>
      !isAccepted(start.client, serverTrusts, time) || !isAccepted(server, start.clientTrusts, time);
    return ((days.slice(index).find(fails)?.time ?? Infinity) - start.time) / dayMs;
  });
  return Math.min(...lengths);
}

test('by default, the files of each day work for a year, also across the rotation of the CA', async () => {
  const days = await daysOf(11, {});
  expect(shortestAccess(days)).toBeGreaterThanOrEqual(365);
  const [first, last] = [days.at(0), days.at(-1)].map((day) => day?.serverTrusts.map(({ subject }) => subject));
  expect(last).toHaveLength(1);
  expect(last).not.toEqual(first);
});

test('stored lifetimes keep their meaning', async () => {
  expect(shortestAccess(await daysOf(1, { duration: '2160h', renewBefore: '720h' }))).toBe(30 + stepDays);
});

test('a hold lasts until 90 days before the CA expires', async () => {
  const days = await daysOf(10, {}, true);
  const [ca] = days[0]?.serverTrusts ?? [];
  const switched = days.find(({ client }) => client[0]?.issuer !== ca?.subject);
  expect(((ca?.endsAt ?? 0) - (switched?.time ?? 0)) / dayMs).toBe(90);
});
