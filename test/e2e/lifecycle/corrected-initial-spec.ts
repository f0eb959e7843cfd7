// Mistakes in the spec of a new cluster. Each one is corrected by an edit, and the cluster then starts.
import { labels } from '../../../src/crd/labels.ts';
import { versions } from '../../../tools/build/catalog.mjs';
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, waitUntilSettled, untilCluster, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';

const version = versions.etcd['3.6'];

interface Mistake {
  readonly wrong: ClusterSpecInput;
  readonly right?: ClusterSpecInput;
  /** The status says this about the member. */
  readonly says: string;
}

/** By the name of the cluster. */
type Mistakes = Readonly<Record<string, Mistake>>;

const mistakes: Mistakes = {
  image: { wrong: { image: { repository: 'gcr.io/etcd-development/ectd' } }, says: 'cannot be pulled' },
  selector: { wrong: { pod: { nodeSelector: { disk: 'none' } } }, says: 'Unschedulable' },
  request: { wrong: { resources: { requests: { memory: '900Gi' } } }, says: 'Unschedulable' },
  flag: { wrong: { etcd: { extraArgs: { 'no-such-flag': 'true' } } }, says: 'ended with code' },
  version: { wrong: { version: '3.6.99' }, right: { version }, says: 'cannot be pulled' },
  class: { wrong: { storage: { storageClassName: 'fsat' } }, says: 'StorageClass fsat' },
};

/** Kubernetes refuses these Pods, or never starts them. */
const mistakesOfPods: Mistakes = {
  priority: { wrong: { pod: { priorityClassName: 'nope' } }, says: 'no PriorityClass with name nope' },
  account: { wrong: { pod: { serviceAccountName: 'nope' } }, says: 'error looking up service account' },
  scheduler: { wrong: { pod: { schedulerName: 'nope' } }, says: 'scheduler nope' },
  root: { wrong: { pod: { securityContext: { runAsUser: 0 } } }, says: 'runAsUser=0' },
  unit: { wrong: { resources: { limits: { memory: '513m' } } }, says: '512m is half a byte' },
};

const correctAll = (run: ScenarioRun, all: Mistakes): readonly Promise<void>[] =>
  Object.entries(all).map(([name, mistake]) => correct(run, name, mistake));

export const correctedSpecs: readonly Scenario[] = [
  {
    name: 'corrected-specs',
    level: 'full',
    group: 'namespace',
    causes: { stalls: 'any', unstartablePods: true },
    run: async (run) => {
      await Promise.all([...correctAll(run, mistakes), startWithThree(run, 'size')]);
    },
  },
  {
    name: 'corrected-specs-of-pods',
    level: 'full',
    group: 'namespace',
    causes: { stalls: 'any', unstartablePods: true },
    run: async (run) => {
      await Promise.all(correctAll(run, mistakesOfPods));
    },
  },
];

/** Five members are asked for, and only three nodes have room. The cluster serves without the other two. */
async function startWithThree(run: ScenarioRun, name: string): Promise<void> {
  const pod = { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [besideNone(name)] } } };
  await applyCluster(run, name, { size: 5, pod });
  await untilCluster(run, name, 'to serve with three members', ({ status }) =>
    status?.readyMembers === 3 ? { is: true } : { seen: status?.plan?.message ?? 'nothing' },
  );
  await applyCluster(run, name, { size: 3, pod });
  await waitUntilSettled(run, name);
  await checkMembers(run, name, { size: 3 });
}

/** No two members of the cluster on one node. */
const besideNone = (cluster: string): object => ({
  labelSelector: { matchLabels: { [labels.cluster]: cluster } },
  topologyKey: 'kubernetes.io/hostname',
});

async function correct(run: ScenarioRun, name: string, { wrong, right, says }: Mistake): Promise<void> {
  await applyCluster(run, name, { size: 1, ...wrong });
  await untilCluster(run, name, `to say "${says}"`, ({ status }) => {
    const text = `${status?.plan?.message ?? 'nothing'} ${status?.plan?.action ?? ''}`;
    return text.includes(says) ? { is: true } : { seen: text };
  });
  await applyCluster(run, name, { size: 1, ...right });
  await waitUntilSettled(run, name);
  await checkMembers(run, name, { size: 1, version });
}
