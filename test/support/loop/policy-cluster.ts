// A cluster with `spec.networkPolicy` in tests of the whole loop, and the ports that its stored policies open.
import { labels } from '../../../src/crd/labels.ts';
import { networkPolicyKind, podKind, type KubeObject } from '../../../src/kube/objects.ts';
import { exampleSpec, type SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { CertificateControllerHarness, withCertificates } from './certificates.ts';
import { listAll } from './lifecycle.ts';
import { untilSettled } from './loop-end.ts';
import { at, TestEnv, TestOperator } from './loop.ts';
import { admits, type Connection } from '../network-policies.ts';
import { addOperatorPod } from './restored.ts';

export const policyRef = { ...at, name: 'shop-members' };
export const policyEnabled = { networkPolicy: { enabled: true } };

export const operatorPod = {
  metadata: {
    namespace: 'operators',
    name: 'op',
    labels: { [labels.name]: 'etcd-operator', 'app.kubernetes.io/instance': 'mine', 'pod-template-hash': 'a' },
  },
};

export const labelOperator = ({ others }: TestEnv) => others.patch(podKind, operatorPod.metadata, operatorPod);

/** The operator has not seen the cluster yet. */
export async function newCluster(changes: SpecChanges = policyEnabled): Promise<TestEnv> {
  const env = new TestEnv();
  await addOperatorPod(env);
  await labelOperator(env);
  await env.others.create(etcdClusters, { metadata: { ...at }, spec: exampleSpec({ size: 3, ...changes }) });
  return env;
}

export async function runningCluster(changes: SpecChanges = policyEnabled): Promise<TestEnv> {
  const env = await newCluster(changes);
  await untilSettled(env, withCertificates(new TestOperator(env), new CertificateControllerHarness(env)));
  return env;
}

export const podIn = (namespace: string, podLabels: Record<string, string> = {}): KubeObject => ({
  metadata: { namespace, labels: podLabels },
});

const probedPorts = [80, 2379, 2380, 2381, 2390, 2391, 2399];

/** Which of some ports admit this source. Default of `to`: a member. */
export async function openPorts(env: TestEnv, from: Connection['from'], to?: KubeObject): Promise<readonly number[]> {
  const policies = await listAll(env, networkPolicyKind);
  const destination = to ?? (await memberOf(env));
  return probedPorts.filter((port) => admits(policies, { from, to: destination, port }));
}

export async function memberOf(env: TestEnv): Promise<KubeObject> {
  const found = (await listAll(env, podKind)).find(({ metadata }) => metadata?.labels?.[labels.member] !== undefined);
  if (found === undefined) throw new Error('the cluster has no member');
  return found;
}
