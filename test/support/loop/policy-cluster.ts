// A cluster with `spec.networkPolicy` in tests of the whole loop, and the ports that its stored policies open.
import { labels } from '../../../src/crd/labels.ts';
import { networkPolicies, pods, type KubeObject } from '../../../src/kube/objects.ts';
import { exampleSpec, type SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { Certificates, withCertificates } from './certificates.ts';
import { all } from './lifecycle.ts';
import { untilSettled } from './loop-end.ts';
import { at, Ground, Operator } from './loop.ts';
import { admits, type Connection } from '../network-policies.ts';
import { addOperator } from './restored.ts';

export const policyAt = { ...at, name: 'shop-members' };
export const enabled = { networkPolicy: { enabled: true } };

export const operatorPod = {
  metadata: {
    namespace: 'operators',
    name: 'op',
    labels: { [labels.name]: 'etcd-operator', 'app.kubernetes.io/instance': 'mine', 'pod-template-hash': 'a' },
  },
};

export const labelOperator = ({ others }: Ground) => others.patch(pods, operatorPod.metadata, operatorPod);

/** The operator has not seen the cluster yet. */
export async function newCluster(changes: SpecChanges = enabled): Promise<Ground> {
  const ground = new Ground();
  await addOperator(ground);
  await labelOperator(ground);
  await ground.others.create(etcdClusters, { metadata: { ...at }, spec: exampleSpec({ size: 3, ...changes }) });
  return ground;
}

export async function runningCluster(changes: SpecChanges = enabled): Promise<Ground> {
  const ground = await newCluster(changes);
  await untilSettled(ground, withCertificates(new Operator(ground), new Certificates(ground)));
  return ground;
}

export const podIn = (namespace: string, podLabels: Record<string, string> = {}): KubeObject => ({
  metadata: { namespace, labels: podLabels },
});

const somePorts = [80, 2379, 2380, 2381, 2390, 2391, 2399];

/** Which of some ports admit this source. Default of `to`: a member. */
export async function openPorts(ground: Ground, from: Connection['from'], to?: KubeObject): Promise<readonly number[]> {
  const policies = await all(ground, networkPolicies);
  const destination = to ?? (await memberOf(ground));
  return somePorts.filter((port) => admits(policies, { from, to: destination, port }));
}

export async function memberOf(ground: Ground): Promise<KubeObject> {
  const found = (await all(ground, pods)).find(({ metadata }) => metadata?.labels?.[labels.member] !== undefined);
  if (found === undefined) throw new Error('the cluster has no member');
  return found;
}
