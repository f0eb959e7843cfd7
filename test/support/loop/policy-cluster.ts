// A cluster with `spec.networkPolicy` in tests of the whole loop, and the ports that its stored policies open.
import { labels } from '../../../src/crd/labels.ts';
import { networkPolicyKind, podKind, type KubeObject } from '../../../src/kube/objects.ts';
import { loopSpec, type SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { CertificateControllerHarness, withCertificates } from './certificates.ts';
import { listAll } from './lifecycle.ts';
import { untilSettled } from './loop-end.ts';
import { at, TestEnv, TestOperator } from './loop.ts';
import { admits, type Connection } from '../network-policies.ts';
import { addOperatorPod } from './restored.ts';

/** Namespace and name of the NetworkPolicy for the test cluster's members. */
export const policyRef = { ...at, name: 'shop-members' };
/** The spec change that enables a cluster's NetworkPolicies. */
export const policyEnabled = { networkPolicy: { enabled: true } };

/** The name and labels of the operator's own Pod in the tests of NetworkPolicies. */
export const operatorPod = {
  metadata: {
    namespace: 'operators',
    name: 'op',
    labels: { [labels.name]: 'etcd-operator', 'app.kubernetes.io/instance': 'mine', 'pod-template-hash': 'a' },
  },
};

/** Puts the labels on the operator's Pod by which NetworkPolicies select it. */
export const labelOperator = ({ others }: TestEnv) => others.patch(podKind, operatorPod.metadata, operatorPod);

/** Creates a test environment with an EtcdCluster that is not reconciled yet, by default with NetworkPolicies. */
export async function newCluster(changes: SpecChanges = policyEnabled): Promise<TestEnv> {
  const env = new TestEnv();
  env.kubelet.nodes = 9;
  await addOperatorPod(env);
  await labelOperator(env);
  await env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec({ size: 3, ...changes }) });
  return env;
}

/** Creates a test environment with a settled cluster, by default with NetworkPolicies. */
export async function runningCluster(changes: SpecChanges = policyEnabled): Promise<TestEnv> {
  const env = await newCluster(changes);
  await untilSettled(env, withCertificates(new TestOperator(env), new CertificateControllerHarness(env)));
  return env;
}

/** Builds a minimal Pod with this namespace and these labels, as one end of a connection. */
export const podIn = (namespace: string, podLabels: Record<string, string> = {}): KubeObject => ({
  metadata: { namespace, labels: podLabels },
});

/** The ports at which meshed Pods receive all connections: in Linkerd, and in Istio's ambient mode. */
export const tunnelPorts = [4143, 15008];

/** The ports that `openPorts` checks against the NetworkPolicies. */
export const probedPorts = [80, 2379, 2380, 2381, 2390, 2391, 2399, ...tunnelPorts];

/** The probed ports on which the stored NetworkPolicies admit a connection from `from` to `to`, by default a member. */
export async function openPorts(env: TestEnv, from: Connection['from'], to?: KubeObject): Promise<readonly number[]> {
  const policies = await listAll(env, networkPolicyKind);
  const destination = to ?? (await anyMemberPod(env));
  return probedPorts.filter((port) => admits(policies, { from, to: destination, port }));
}

/** Any member Pod of the test cluster. Throws if there is none. */
export async function anyMemberPod(env: TestEnv): Promise<KubeObject> {
  const found = (await listAll(env, podKind)).find(({ metadata }) => metadata?.labels?.[labels.member] !== undefined);
  if (found === undefined) throw new Error('the cluster has no member');
  return found;
}
