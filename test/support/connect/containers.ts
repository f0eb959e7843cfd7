// The kube-apiserver container that each sample results in. The guide links to the upstream source that does the same.
import { parse } from 'yaml';
import type { Container } from './control-plane.ts';
import { applicationSampleOf } from './page.ts';
import type { Site } from './site.ts';

/** The Secret volumes of a Pod spec in a documentation sample. */
type Volumes = readonly { readonly name: string; readonly secret: { readonly secretName: string } }[];
/** The single volume mount of a container in a documentation sample. */
type VolumeMounts = readonly [{ readonly name: string; readonly mountPath: string }];

/** Resolves a container's volume mount to its path, and a function that reads the files of the Secret behind it. */
function mountSecretVolume(
  site: Site,
  volumes: Volumes,
  [{ name, mountPath }]: VolumeMounts,
): Omit<Container, 'flags'> {
  const secretName = volumes.find((volume) => volume.name === name)?.secret.secretName ?? '';
  return { mountPath, files: () => site.secret(secretName) };
}

/**
 * Builds a kube-apiserver's etcd flags with these TLS files mounted at /tls. For Kamaji, kcp and Karmada, which choose
 * the folder themselves.
 */
export const apiserverContainerWith = (
  files: Container['files'],
  servers: readonly string[],
  more: readonly string[],
) => ({
  mountPath: '/tls',
  files,
  flags: [
    `--etcd-servers=${servers.join()}`,
    '--etcd-cafile=/tls/ca.crt',
    '--etcd-certfile=/tls/tls.crt',
    '--etcd-keyfile=/tls/tls.key',
    ...more,
  ],
});

/** The fields that tests read from the kube-apiserver Pod sample in the documentation. */
interface PodSpec {
  readonly containers: readonly [{ readonly args: readonly string[]; readonly volumeMounts: VolumeMounts }];
  readonly volumes: Volumes;
}

/** The kube-apiserver flags and TLS mount from the guide for a plain kube-apiserver. */
export function plainContainer(site: Site): Container {
  const { containers, volumes }: PodSpec = parse(applicationSampleOf('kube-apiserver'));
  return { flags: containers[0].args, ...mountSecretVolume(site, volumes, containers[0].volumeMounts) };
}

/** The kube-apiserver flags and TLS mount from the guide that keeps Kubernetes Events in a separate in-memory etcd. */
export function containerWithEvents(site: Site): Container {
  const { args }: { args: readonly string[] } = parse(applicationSampleOf('Events in memory'));
  const plain = plainContainer(site);
  return { ...plain, flags: [...plain.flags, ...args] };
}

/** An object with a `secretRef` field that names a Secret. */
interface SecretRef {
  readonly secretRef: { readonly name: string };
}

/** The etcd settings of a kcp RootShard resource in the documentation sample. */
interface RootShard {
  readonly spec: {
    readonly etcd: { readonly endpoints: readonly string[]; readonly tlsConfig: SecretRef };
    readonly extraArgs: readonly string[];
  };
}

/** The API server flags and TLS files that result from the kcp sample in the documentation. */
export function kcpContainer(site: Pick<Site, 'secret'>): Container {
  const { spec }: RootShard = parse(applicationSampleOf('kcp'));
  return apiserverContainerWith(
    () => site.secret(spec.etcd.tlsConfig.secretRef.name),
    spec.etcd.endpoints,
    spec.extraArgs,
  );
}

/** The name of one of Karmada's two API server components that use etcd. */
type KarmadaServer = 'karmadaAPIServer' | 'karmadaAggregatedAPIServer';

/** The etcd and API server settings of a Karmada resource in the documentation sample. */
interface Karmada {
  readonly spec: {
    readonly components: Readonly<Record<KarmadaServer, { readonly extraArgs: Readonly<Record<string, string>> }>> & {
      readonly etcd: { readonly external: SecretRef & { readonly endpoints: readonly string[] } };
    };
  };
}

/** The API server flags and TLS files that result from the Karmada sample in the documentation. */
export function karmadaContainer(site: Pick<Site, 'secret'>, server: KarmadaServer = 'karmadaAPIServer'): Container {
  const { spec }: Karmada = parse(applicationSampleOf('Karmada'));
  const { endpoints, secretRef } = spec.components.etcd.external;
  const more = Object.entries(spec.components[server].extraArgs).map(([flag, value]) => `--${flag}=${value}`);
  return apiserverContainerWith(() => site.secret(secretRef.name), endpoints, more);
}

/** The external etcd settings of the vcluster configuration in the documentation sample. */
interface VirtualCluster {
  readonly controlPlane: {
    readonly backingStore: {
      readonly etcd: {
        readonly external: {
          readonly endpoint: string;
          readonly tls: Readonly<Record<'caFile' | 'certFile' | 'keyFile', string>>;
        };
      };
    };
    readonly distro: { readonly k8s: { readonly apiServer: { readonly extraArgs: readonly string[] } } };
    readonly statefulSet: {
      readonly persistence: { readonly addVolumes: Volumes; readonly addVolumeMounts: VolumeMounts };
    };
  };
}

/** The API server flags and TLS files that result from the vcluster sample in the documentation. */
export function vclusterContainer(site: Site): Container {
  const { controlPlane }: VirtualCluster = parse(applicationSampleOf('vcluster'));
  const { endpoint, tls } = controlPlane.backingStore.etcd.external;
  const { addVolumes, addVolumeMounts } = controlPlane.statefulSet.persistence;
  const flags = [
    `--etcd-servers=https://${endpoint}`,
    `--etcd-cafile=${tls.caFile}`,
    `--etcd-certfile=${tls.certFile}`,
    `--etcd-keyfile=${tls.keyFile}`,
    ...controlPlane.distro.k8s.apiServer.extraArgs,
  ];
  return { flags, ...mountSecretVolume(site, addVolumes, addVolumeMounts) };
}
