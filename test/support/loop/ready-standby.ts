// A standby in the fake test environment that is ready to switch.
import { podKind, serviceKind, type ObjectMeta } from '../../../src/kube/objects.ts';
import { followingStandby, standbySpec, statusIn } from './standbys.ts';
import { sourceLabels } from '../fakes/switch.ts';
import { at, TestOperator, type TestEnv } from './loop.ts';
import { createOperation, OperationControllerHarness } from './operations.ts';

/** Namespace and name of the Service of the source etcd that the test standby follows. */
export const sourceRef = { ...at, name: 'old' };

/**
 * Creates a test environment with a standby cluster that is ready to switch. Its source has the Pods old-0 and old-1
 * behind Service old.
 */
export async function readyStandbyTestEnv(
  of: (env: TestEnv) => Promise<ObjectMeta> = () => Promise.resolve({}),
): Promise<TestEnv> {
  const { env } = await followingStandby({ standby: { ...standbySpec, services: ['old'] } });
  await createSourceObjects(env, await of(env));
  await new TestOperator(env).pass();
  return env;
}

/** Creates the Pods old-0 and old-1 of the source, and the Service old in front of them. */
export async function createSourceObjects(env: TestEnv, more: ObjectMeta = {}): Promise<void> {
  const metadata = { ...sourceRef, labels: sourceLabels, ...more };
  const ports = [{ port: 2379, targetPort: 'client' }];
  await env.others.create(serviceKind, { metadata, spec: { selector: sourceLabels, ports } });
  for (const index of ['0', '1']) {
    const name = `old-${index}`;
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: name } }];
    const spec = { nodeName: 'elsewhere', containers: [{ name: 'etcd', image: 'etcd' }], volumes };
    env.kubelet.break(name);
    await env.others.create(podKind, { metadata: { ...metadata, name }, spec });
    const running = { metadata: {}, status: { phase: 'Running', podIP: `10.9.0.${index}` } };
    await env.others.patch(podKind, { ...at, name }, running, 'status');
  }
}

/** Creates an EtcdOperation of type Switch, which starts the standby's cutover, and reconciles it once. */
export async function requestSwitch(env: TestEnv, name = 'go'): Promise<void> {
  await createOperation(env, name, { type: 'Switch', clusterID: (await statusIn(env)).clusterID ?? '' });
  await new OperationControllerHarness(env).pass();
}
