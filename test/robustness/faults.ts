// What happens to the cluster meanwhile. Each fault ends by itself, and touches only processes and links of the local
// cluster.
import { setTimeout as sleep } from 'node:timers/promises';
import type { PodProcesses } from '../../tools/cluster/cluster.ts';
import { cutLinks, losePackets, slowDisk, stallDisk, type Fault } from '../support/degraded/faults.ts';
import { podKind } from '../support/e2e/kinds.ts';
import { memberPods, namesOf, type MemberPod } from '../support/e2e/members.ts';
import { infrastructureNode, localClusterOf, nodeNames, partitionNode } from '../support/e2e/nodes.ts';
import { killOperator, operatorNamespace, ownerPod } from '../support/e2e/operator.ts';
import { loseClaim, loseVolume } from '../support/e2e/volumes.ts';
import { clockSkewVariable } from '../support/clock-skew.ts';
import type { Perform } from './actions.ts';
import { pickOf, type diskFaultNames, type faultNames, type podFaultNames } from './schedule.ts';
import { assertHasSnapshot, patchSpec, revertSpec, type Subject } from './subject.ts';

type FindPod = (subject: Subject, pick: number) => Promise<PodProcesses>;

/** Includes the Pods of a standby. */
const runningPod =
  (labels: string): FindPod =>
  async ({ api, namespace }, pick) => {
    const running = (await api.list(podKind, { namespace, labels })).filter(({ status }) =>
      [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].some(
        ({ state }) => state?.running,
      ),
    );
    return { namespace, name: pickOf(namesOf(running), pick) };
  };

const member = runningPod('etcdoperator.dev/member');
const agent = runningPod('app.kubernetes.io/name,!etcdoperator.dev/member');

const kill =
  (find: FindPod): Perform =>
  async (subject, { pick }) => {
    const pod = await find(subject, pick);
    await localClusterOf(subject).signalPod(pod, 'SIGKILL');
    subject.logProgress(`killed ${pod.name}`);
  };

/** `begin` resolves to the function that ends the fault. */
export const temporary =
  (begin: (subject: Subject, pick: number) => Promise<() => unknown>): Perform =>
  async (subject, step) => {
    const end = await begin(subject, step.pick);
    await sleep(step.seconds * 1000);
    await end();
    subject.logProgress(`end of ${step.do}`);
  };

const freeze = (find: FindPod): Perform =>
  temporary(async (subject, pick) => {
    const pod = await find(subject, pick);
    const send = await localClusterOf(subject).preparePodSignal(pod);
    send('SIGSTOP');
    subject.logProgress(`froze ${pod.name}`);
    return () => send('SIGCONT');
  });

/** `inject` gets a member of the serving cluster, the other members, and a second pick. */
const degrade = (inject: (subject: Subject, pod: MemberPod, others: MemberPod[], pick: number) => Promise<Fault>) =>
  temporary(async (subject, pick) => {
    const pods = await memberPods(subject, subject.name);
    const pod = pickOf(pods, pick);
    const others = pods.filter((other) => other !== pod);
    const fault = await inject(subject, pod, others, (pick * pods.length) % 1);
    return async () => {
      try {
        subject.logProgress(`${fault.description}: ${await fault.hits()} hits`);
      } finally {
        await fault.end();
      }
    };
  });

type FaultName = Exclude<(typeof faultNames)[number], (typeof diskFaultNames | typeof podFaultNames)[number]>;

export const faults: Readonly<Record<FaultName, Perform>> = {
  'kill-operator': killOperator,
  'freeze-operator': freeze(async (subject) => ({ namespace: operatorNamespace, name: await ownerPod(subject) })),
  'kill-agent': kill(agent),
  'freeze-agent': freeze(agent),
  'kill-member': kill(member),
  'freeze-member': freeze(member),
  'cut-node': temporary(async (subject, pick) => {
    const nodes = (await nodeNames(subject)).filter((name) => name !== infrastructureNode);
    return partitionNode(subject, pickOf(nodes, pick));
  }),
  'slow-disk': degrade((subject, pod, _, pick) => slowDisk(subject, pod, pickOf([200, 2000], pick))),
  'stall-disk': degrade(stallDisk),
  'cut-link': degrade((subject, pod, others, pick) => cutLinks(subject, pod, [pickOf(others, pick)])),
  'lose-packets': degrade((subject, pod) => losePackets(subject, pod, 20)),
  async 'lose-volume'(subject, { pick }) {
    await assertHasSnapshot(subject);
    await pickOf([loseClaim, loseVolume], pick)(
      subject,
      pickOf(await memberPods(subject, subject.name), (pick * 2) % 1),
    );
  },
  'stop-store': freeze(({ namespace }) => Promise.resolve({ namespace, name: 's3' })),
  'stop-api-server': temporary(async (subject) => {
    await localClusterOf(subject).signal('kube-apiserver', 'SIGSTOP');
    return () => localClusterOf(subject).signal('kube-apiserver', 'SIGCONT');
  }),
  'skew-clock': temporary(async (subject, pick) => {
    await patchSpec(subject, { backup: { agent: { env: [clockSkewVariable(pickOf([-600_000, 600_000], pick))] } } });
    return () => revertSpec(subject, () => ({ backup: { agent: null } }));
  }),
};
