// Trouble that no single member causes. The operator moves no leadership, closes no gate, and restarts no Pod.
import { availableParallelism } from 'node:os';
import { imageReference } from '../../../tools/build/images.ts';
import { cutLinks, expectInEffect, limitCPU, slowDisk, type Fault } from '../../support/degraded/faults.ts';
import { medianLatency } from '../../support/degraded/recovery-time.ts';
import { countLeaderMoves } from '../../support/degraded/signs.ts';
import {
  clusterName,
  createSubject,
  describeStatus,
  verifyWrites,
  type Subject,
} from '../../support/degraded/subject.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { podKind } from '../../support/e2e/kinds.ts';
import { deletePods } from '../../support/e2e/members.ts';
import { nodeNames } from '../../support/e2e/nodes.ts';
import { operatorPods } from '../../support/e2e/operator.ts';
import type { IsolationGroup, Scenario } from '../../support/e2e/scenario.ts';
import { createBackupClaim, createSnapshot, waitForSnapshot } from '../../support/e2e/snapshots.ts';
import { processorTimes } from '../../support/e2e/throttle.ts';
import { expectStays, until } from '../../support/e2e/wait.ts';
import { writerPod } from '../../support/e2e/writer.ts';

const troubleSeconds = 120;
/** About 270 MB. */
const keyCount = 100_000;

type Play = (subject: Subject) => Promise<void>;

/** Fails if the operator has applied a remedy, or does so within this time. */
async function expectNoRemedy(subject: Subject, seconds = troubleSeconds): Promise<void> {
  const { changes, members } = subject;
  await expectStays('each member Pod', seconds, async () =>
    changes.length === 0 ? { is: true } : { seen: `${JSON.stringify(changes)}\n${await describeStatus(subject)}` },
  );
  const moves = await countLeaderMoves(subject, members);
  assertInvariant(moves === 0, `the leadership was moved ${moves} times\n${await describeStatus(subject)}`);
}

async function endure(subject: Subject, injections: readonly Promise<Fault>[]): Promise<void> {
  const faults = await Promise.all(injections);
  await expectNoRemedy(subject);
  for (const fault of faults) await expectInEffect(subject, fault);
  await Promise.all(faults.map((fault) => fault.end()));
}

const allDisksSlow: Play = (subject) =>
  endure(
    subject,
    subject.members.map((pod) => slowDisk(subject, pod, 200)),
  );

/** From one member only, which then looks like the one that is stuck. */
const operatorCutOff: Play = async (subject) =>
  endure(subject, [cutLinks(subject, subject.leader, await subject.api.list(podKind, operatorPods))]);

/** With little more than an idle replica needs: one that loses its Lease would judge nothing. */
const operatorSlow: Play = async (subject) =>
  endure(
    subject,
    (await subject.api.list(podKind, operatorPods)).map((pod) => limitCPU(subject, pod, 40)),
  );

/** A Pod that runs a command of the writer. It has one connection through the Service, so one member has more work. */
const loadPod = (subject: Subject, ...command: readonly string[]) =>
  writerPod(subject, 'load', `https://${clusterName}-client.${subject.namespace}.svc:2379`, {
    command,
    secret: `${clusterName}-client-tls`,
  });

const overload: Play = async (subject) => {
  const since = Date.now();
  const pod = loadPod(subject, 'burst', '--keys=2000000', '--clients=2000');
  // The writer ends when etcd refuses a request.
  if (pod.spec) pod.spec.restartPolicy = 'OnFailure';
  const load = await subject.api.create(podKind, pod);
  await expectNoRemedy(subject);
  const attempts = await subject.connected.attempts();
  const before = medianLatency(attempts.filter(({ end }) => end < since));
  const during = medianLatency(attempts.filter(({ start }) => start > since));
  subject.logProgress(`the median write took ${before.toFixed(0)} ms before, and ${during.toFixed(0)} ms under load`);
  assertInvariant(during > 2 * before, 'the load has not slowed down other clients');
  await deletePods(subject, [load]);
};

/** Busy loops run in Pods, because a process outside of them gets a smaller share of the CPU than the members. */
async function startBusyPod(subject: Subject, node: string) {
  const pod = writerPod(subject, `busy-${node}`, '', { node, secret: undefined });
  const script = `${'while :; do :; done & '.repeat(availableParallelism())}wait`;
  Object.assign(pod.spec?.containers[0] ?? {}, {
    image: await imageReference('busybox'),
    command: ['/bin/busybox', 'sh', '-c'],
    args: [script],
    resources: { requests: { cpu: '500m' } },
  });
  const created = await subject.api.create(podKind, pod);
  await waitForPhase(subject, created.metadata.name, 'Running');
  return created;
}

const waitForPhase = ({ api, namespace }: Subject, name: string, wanted: string) =>
  until(`${name} to be ${wanted}`, async () => {
    const { phase = '' } = (await api.get(podKind, { namespace, name })).status ?? {};
    assertInvariant(phase !== 'Failed', `the Pod ${name} has failed`);
    return phase === wanted ? { is: true } : { seen: phase };
  });

const noFreeCPU: Play = async (subject) => {
  const busy = await Promise.all((await nodeNames(subject)).map((node) => startBusyPod(subject, node)));
  const before = processorTimes();
  await expectNoRemedy(subject);
  const after = processorTimes();
  const idlePercent = (100 * (after.idle - before.idle)) / (after.all - before.all);
  subject.logProgress(`the CPUs were ${idlePercent.toFixed(1)} % idle`);
  assertInvariant(idlePercent < 5, 'the machine had free CPU');
  await deletePods(subject, busy);
};

/** One snapshot after another, and then a mass delete with its compaction. They share the time to fill a database. */
const largeData: Play = async (subject) => {
  await subject.api.create(podKind, loadPod(subject, 'fill', `--keys=${keyCount}`, '--clients=16'));
  await waitForPhase(subject, 'load', 'Succeeded');
  await createBackupClaim(subject);
  const end = Date.now() + troubleSeconds * 1000;
  for (let count = 1; Date.now() < end; count += 1) {
    await createSnapshot(subject, `large-${count}`, { deletionPolicy: 'Retain' });
    await waitForSnapshot(subject, `large-${count}`);
    await expectNoRemedy(subject, 0);
  }
  const ask = (...args: string[]) => etcdctl(subject, subject.leader.metadata.name, '--command-timeout=50s', ...args);
  const { deleted, header } = JSON.parse(await ask('del', '--prefix', '/data/', '--write-out=json'));
  assertInvariant(deleted === keyCount, `${deleted} of ${keyCount} keys were deleted`);
  subject.logProgress(`deleted ${deleted} keys, ${await ask('compact', String(header.revision))}`);
  await expectNoRemedy(subject);
};

const scenario = (name: string, group: IsolationGroup, play: Play, weight = 1): Scenario => ({
  name: `false-alarm-${name}`,
  level: 'full',
  group,
  weight,
  onlyLocal: true,
  async run(run) {
    // With this quota, the mass delete frees too little for a defragmentation, which would close gates.
    const subject = await createSubject(run, { storage: { size: '16Gi' }, etcd: { backendQuota: '4Gi' } });
    await play(subject);
    await verifyWrites(subject);
    await expectNoRemedy(subject, 0);
  },
});

export const falseAlarms: readonly Scenario[] = [
  scenario('large-data', 'namespace', largeData, 2),
  scenario('all-disks-slow', 'namespace', allDisksSlow),
  scenario('operator-cut-off', 'namespace', operatorCutOff),
  scenario('operator-slow', 'operator', operatorSlow),
  scenario('overload', 'nodes', overload, 3),
  scenario('no-free-cpu', 'nodes', noFreeCPU, 3),
];
