// The etcd that a scenario moves away from.
import type { Kind, KubeObject } from '../../../src/kube/objects.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { addressesIn } from '../../../tools/cluster/addresses.ts';
import { runFolder } from '../../../tools/cluster/layout.ts';
import { assertInvariant } from '../e2e/failures.ts';
import { serviceKind } from '../e2e/kinds.ts';
import type { ScenarioRun } from '../e2e/scenario.ts';
import type { WriterOptions } from '../e2e/writer.ts';

/** The etcd that an end-to-end scenario migrates from: its URLs and its client credentials. */
export interface Source {
  /** The URL of its Service: all that its clients know. */
  readonly endpoint: string;
  /** One for each member. */
  readonly urls: readonly string[];
  readonly client: Pick<WriterOptions, 'user' | 'secret'>;
}

/** The API descriptor of the Kubernetes kind Endpoints. */
const endpoints: Kind<KubeObject> = { apiVersion: 'v1', kind: 'Endpoints', plural: 'endpoints', namespaced: true };

/**
 * Starts etcd 3.4 as a process outside of Kubernetes, as a migration source. Pods reach it through the Service etcd,
 * which has no selector.
 */
export async function startExternalEtcd(
  run: ScenarioRun,
  port = 23790,
): Promise<Source & { stop(): Promise<unknown> }> {
  const { api, local, namespace } = run;
  assertInvariant(local !== undefined, 'the network is not ours');
  const url = `http://${addressesIn.IPv4.bridge}:${port}`;
  const peerURL = `http://127.0.0.1:${port + 1}`;
  const program = (await ensureBinaries(['etcd-3.4'], () => undefined))('etcd-3.4', 'etcd');
  const urls = [`--listen-client-urls=${url}`, `--advertise-client-urls=${url}`, `--listen-peer-urls=${peerURL}`];
  const etcd = local.run([program, `--data-dir=${runFolder}/${namespace}`, ...urls], { stdio: 'ignore' });
  const stop = () => {
    etcd.kill('SIGKILL');
    return etcd.exited;
  };
  run.atEnd(async () => {
    await stop();
  });
  const metadata = { name: 'etcd', namespace };
  await api.create(serviceKind, { metadata, spec: { ports: [{ name: 'client', port: 2379, targetPort: 2379 }] } });
  const addresses: object = {
    metadata,
    subsets: [{ addresses: [{ ip: addressesIn.IPv4.bridge }], ports: [{ name: 'client', port }] }],
  };
  await api.create(endpoints, addresses);
  return { endpoint: `http://etcd.${namespace}.svc:2379`, urls: [url], client: {}, stop };
}
