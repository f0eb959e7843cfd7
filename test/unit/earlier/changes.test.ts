// What the previous release has begun without an EtcdOperation ends under this version, and what it has finished stays
// as it is.
import { expect, test } from '@jest/globals';
import { claimKind, podKind, secretKind, type Secret } from '../../../src/kube/objects.ts';
import { snapshotEntries } from '../../support/fakes/restore.ts';
import { CertificateControllerHarness, withCertificates } from '../../support/loop/certificates.ts';
import { identityOf, listAll, uidsOf } from '../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil, untilSettled } from '../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../support/loop/loop.ts';
import { PeerPorts } from '../../support/loop/peer-ports.ts';
import { SecuredCluster } from '../../support/loop/secured-cluster.ts';
import { namesIn, runReconciles, statusIn } from '../../support/loop/standbys.ts';
import { SteppingClock } from '../../support/loop/stepping-clock.ts';
import { finishedChange, interruptedChanges, type InterruptedOperation } from '../../support/released-operations.ts';
import { previousRelease, releasedText } from '../../support/released.ts';
import { sampleOf, sampleOneIn } from '../../support/sampling.ts';

const slowMachine = 240_000;

async function fromEachPoint(
  points: Iterable<InterruptedOperation>,
  check: (env: TestEnv, after: string) => Promise<void>,
): Promise<void> {
  const sample = [...sampleOf(points)];
  expect(sample).not.toEqual([]);
  for (const { env, after } of sample) await check(env, after);
}

/** Runs both controllers until they have been idle for some rounds. Throws if a member would refuse another one. */
async function untilIdle({ env, certificates, operator }: SecuredCluster, ports: PeerPorts): Promise<void> {
  let idleRounds = 0;
  let writes = 0;
  await reconcileUntil(env, operator, async () => {
    await ports.sync();
    const isIdle = (await statusIn(env)).plan?.kind === 'Settled' && certificates.writes.length === writes;
    idleRounds = isIdle ? idleRounds + 1 : 0;
    writes = certificates.writes.length;
    return idleRounds === 4;
  });
  expect(certificates.errors).toEqual([]);
}

test(
  'a new cluster gets the data of its snapshot',
  async () =>
    fromEachPoint(await interruptedChanges('from-snapshot'), async (env, after) => {
      await untilSettled(env, withCertificates(new TestOperator(env), new CertificateControllerHarness(env)));
      await expectCompleteCluster(env, 3, after);
      const { members = [] } = await statusIn(env);
      const logs = await Promise.all(members.map(async ({ name }) => (await env.kubelet.diskOf(name)).log));
      expect({ after, logs }).toEqual({ after, logs: Array(3).fill(expect.arrayContaining([...snapshotEntries])) });
    }),
  slowMachine,
);

test(
  'a rebalancing ends with the member that it has begun with',
  async () => {
    const points = await interruptedChanges('rebalance');
    const pods = await Promise.all(points.map(({ env }) => namesIn(env, podKind)));
    const members = await namesIn(await finishedChange('rebalance'), podKind);
    // An attempt whose Pod was never created ends by its time limit instead.
    await fromEachPoint(points.slice(pods.findIndex(({ length }) => length === 4)), async (env, after) => {
      await reconcileUntil(env, new TestOperator(env), async () => {
        const { plan, rebalance } = await statusIn(env);
        return plan?.kind === 'Settled' && rebalance === undefined;
      });
      await expectCompleteCluster(env, 3, after);
      expect({ after, members: await namesIn(env, podKind) }).toEqual({ after, members });
    });
  },
  slowMachine,
);

test(
  'a shrink of the volumes ends',
  async () =>
    fromEachPoint(sampleOneIn(4, await interruptedChanges('shrink')), async (env, after) => {
      await untilSettled(env, new TestOperator(env));
      await expectCompleteCluster(env, 3, after);
      const sizes = (await listAll(env, claimKind)).map(({ spec }) => spec?.resources?.requests?.['storage']);
      expect({ after, sizes }).toEqual({ after, sizes: ['4Gi', '4Gi', '4Gi'] });
    }),
  slowMachine,
);

test(
  'a change to a peer issuer ends with its certificate on each member',
  async () =>
    fromEachPoint(sampleOneIn(4, await interruptedChanges('peer-issuer')), async (env, after) => {
      const cluster = new SecuredCluster(env);
      const ports = new PeerPorts(cluster);
      await untilIdle(cluster, ports);
      expect({ after, shown: ports.shown() }).toEqual({ after, shown: [await cluster.fileOf('theirs', 'tls.crt')] });
      await expectCompleteCluster(env, 3, after);
    }),
  slowMachine,
);

test(
  'a scale-in ends, also from a member that was stopped for its removal',
  async () =>
    fromEachPoint(sampleOneIn(2, await interruptedChanges('scale-in')), async (env, after) => {
      await untilSettled(env, new SecuredCluster(env).operator);
      await expectCompleteCluster(env, 3, after);
    }),
  slowMachine,
);

test(
  'a revocation restarts each member once',
  async () => {
    const points = await interruptedChanges('revocation');
    const watched = await uidsOf(points[0]?.env ?? new TestEnv(), podKind);
    expect(watched).toHaveLength(3);
    await fromEachPoint(sampleOneIn(2, points), async (env, after) => {
      const restarted = (await uidsOf(env, podKind)).filter((uid) => !watched.includes(uid));
      const cluster = new SecuredCluster(env);
      await cluster.settle();
      await cluster.settle(60_000);
      const pods = await uidsOf(env, podKind);
      expect({ after, left: pods.filter((uid) => watched.includes(uid)) }).toEqual({ after, left: [] });
      expect({ after, pods }).toEqual({ after, pods: expect.arrayContaining(restarted) });
      await expectCompleteCluster(env, 3, after);
    });
  },
  slowMachine,
);

const storedClusters = ['no-tls', 'client-tls', 'users', 'peer-issuer', 'supplied-ca'];

test.each([
  ...storedClusters.map((name) => [name, '63d94ddaf'] as const),
  ...[...storedClusters, 'default', 'tenants'].map((name) => [name, previousRelease] as const),
])('after %s of %s, no Pod, CA or password is replaced', async (name, release) => {
  const env = await finishedChange(name, release);
  // Without `tls`, the spec has no stored duration, so certificates can be renewed for the default of this version.
  const keepsCertificates = (await env.cluster()).spec.tls !== undefined;
  const lastingDataOf = ({ metadata: { name: secret = '' } = {}, data = {} }: Secret) => [
    secret,
    Object.entries(data).filter(([key]) => keepsCertificates || secret.endsWith('-ca') || !key.startsWith('tls.')),
  ];
  const stateOf = async () => ({
    ...(await identityOf(env)),
    endpoint: (await statusIn(env)).endpoint,
    secrets: (await listAll(env, secretKind)).map(lastingDataOf),
  });
  const before = await stateOf();
  const cluster = new SecuredCluster(env);
  await untilIdle(cluster, new PeerPorts(cluster));
  expect(await stateOf()).toEqual(before);
  expect(before.pods).toHaveLength(3);
});

test.each([0, 600_000, -600_000])(
  'the timers in the Lease continue under their names, with a step of %i ms',
  async (ms) => {
    const env = await finishedChange('member-down');
    const note = releasedText('notes/timers.json');
    const clock = new SteppingClock(env);
    const operator = new TestOperator(env, undefined, { clock });
    clock.errorMs = ms;
    operator.memory.inherit(note, clock);
    clock.errorMs = 0;
    await runReconciles(env, operator, 2);
    clock.errorMs = -ms;

    const key = `${at.namespace}/${at.name}`;
    const before: Record<string, number> = JSON.parse(note)[key];
    const now: Record<string, number> = JSON.parse(operator.memory.handoverState(clock) ?? '{}')[key] ?? {};
    const gains = Object.entries(before).map(([timer, seconds]) => [timer, (now[timer] ?? 0) - seconds] as const);
    const continued = gains.filter(([, seconds]) => seconds > 0 && seconds < 10);
    expect(continued.map(([timer]) => timer.split(' ')[0])).toEqual([
      'unready',
      'down',
      'stray',
      'unserved',
      'unserved',
    ]);
  },
);
