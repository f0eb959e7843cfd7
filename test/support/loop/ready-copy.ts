// A standby in the fake test environment that is ready to switch.
import { pods, services, type ObjectMeta } from '../../../src/kube/objects.ts';
import { followingCopy, standbySpec, statusIn } from './copies.ts';
import { oldLabels } from '../fakes/switch.ts';
import { at, Operator, type Ground } from './loop.ts';
import { ask, Operations } from './operations.ts';

export const old = { ...at, name: 'old' };

/** A standby that follows. Its source has the Pods old-0 and old-1 behind Service old. */
export async function ready(of: (ground: Ground) => Promise<ObjectMeta> = () => Promise.resolve({})): Promise<Ground> {
  const { ground } = await followingCopy({ standby: { ...standbySpec, services: ['old'] } });
  const metadata = { ...old, labels: oldLabels, ...(await of(ground)) };
  const ports = [{ port: 2379, targetPort: 'client' }];
  await ground.others.create(services, { metadata, spec: { selector: oldLabels, ports } });
  for (const index of ['0', '1']) {
    const name = `old-${index}`;
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: name } }];
    const spec = { nodeName: 'elsewhere', containers: [{ name: 'etcd', image: 'etcd' }], volumes };
    ground.kubelet.break(name);
    await ground.others.create(pods, { metadata: { ...metadata, name }, spec });
    const running = { metadata: {}, status: { phase: 'Running', podIP: `10.9.0.${index}` } };
    await ground.others.patch(pods, { ...at, name }, running, 'status');
  }
  await new Operator(ground).pass();
  return ground;
}

export async function askSwitch(ground: Ground, name = 'go'): Promise<void> {
  await ask(ground, name, { type: 'Switch', clusterID: (await statusIn(ground)).clusterID ?? '' });
  await new Operations(ground).pass();
}
