// The profile `cloud`: slow Pod starts, zonal volumes with a size by default, and enforced NetworkPolicies. The keeper
// adds it to a cluster that is up.
import { readFileSync } from 'node:fs';

import { createKube } from '../../../src/kube/client.ts';
import { nodeKind, storageClassKind } from '../../../src/kube/objects.ts';
import type { Addresses } from '../addresses.ts';
import type { ComponentSupervisor } from '../components.ts';
import { exec } from '../exec.ts';
import { insideKubeconfig, nodes, pkiFolder } from '../layout.ts';
import { nodeComponent } from '../node.ts';
import { until } from '../wait.ts';
import { startSlowStarts } from './slow-starts.ts';

const defaultClassAnnotation = 'storageclass.kubernetes.io/is-default-class';

/** `kubeRouter` is the path of the program. Resolves when it has rules on each node. */
export async function startCloudProfile(
  components: ComponentSupervisor,
  kubeRouter: string,
  addresses: Addresses,
): Promise<void> {
  const kube = await createKube({ kubeConfig: insideKubeconfig, userAgent: 'cloud', fieldManager: 'cloud' });
  for (const node of nodes) {
    const annotations = { 'kube-router.io/pod-cidrs': addresses.podRangeOf(node) };
    await kube.patch(nodeKind, { name: node.name }, { metadata: { annotations } });
    components.start(
      nodeComponent(node, 'kube-router', [kubeRouter, insideKubeconfig, node.name, addresses.serviceRange]),
    );
  }
  for (const [name, isDefault] of Object.entries({ standard: 'false', sized: 'true' }))
    await kube.patch(
      storageClassKind,
      { name },
      { metadata: { annotations: { [defaultClassAnnotation]: isDefault } } },
    );
  const read = (file: string) => readFileSync(`${pkiFolder}/${file}`, 'utf8');
  // The API server's own certificate has the loopback address.
  await startSlowStarts(kube, { ca: read('ca.crt'), cert: read('apiserver.crt'), key: read('apiserver.key') });
  for (const { name, netns } of nodes)
    await until(`the rules of kube-router on ${name}`, 60, () =>
      exec('nsenter', [`--net=${netns}`, 'iptables', '--list-rules', 'KUBE-ROUTER-FORWARD']),
    );
}
