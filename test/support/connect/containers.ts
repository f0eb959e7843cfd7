// The kube-apiserver container that each sample results in. The guide links to the upstream source that does the same.
import { parse } from 'yaml';
import type { Container } from './control-plane.ts';
import { applicationSampleOf } from './page.ts';
import type { Site } from './site.ts';

type Volumes = readonly { readonly name: string; readonly secret: { readonly secretName: string } }[];
type VolumeMounts = readonly [{ readonly name: string; readonly mountPath: string }];

function mountSecretVolume(
  site: Site,
  volumes: Volumes,
  [{ name, mountPath }]: VolumeMounts,
): Omit<Container, 'flags'> {
  const secretName = volumes.find((volume) => volume.name === name)?.secret.secretName ?? '';
  return { mountPath, files: () => site.secret(secretName) };
}

/** The three operators choose the folder themselves. */
export const withFiles = (files: Container['files'], servers: readonly string[], more: readonly string[]) => ({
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

interface PodSpec {
  readonly containers: readonly [{ readonly args: readonly string[]; readonly volumeMounts: VolumeMounts }];
  readonly volumes: Volumes;
}

export function plainContainer(site: Site): Container {
  const { containers, volumes }: PodSpec = parse(applicationSampleOf('kube-apiserver'));
  return { flags: containers[0].args, ...mountSecretVolume(site, volumes, containers[0].volumeMounts) };
}

export function containerWithEvents(site: Site): Container {
  const { args }: { args: readonly string[] } = parse(applicationSampleOf('Events in memory'));
  const plain = plainContainer(site);
  return { ...plain, flags: [...plain.flags, ...args] };
}

interface SecretRef {
  readonly secretRef: { readonly name: string };
}

interface RootShard {
  readonly spec: {
    readonly etcd: { readonly endpoints: readonly string[]; readonly tlsConfig: SecretRef };
    readonly extraArgs: readonly string[];
  };
}

export function kcpContainer(site: Pick<Site, 'secret'>): Container {
  const { spec }: RootShard = parse(applicationSampleOf('kcp'));
  return withFiles(() => site.secret(spec.etcd.tlsConfig.secretRef.name), spec.etcd.endpoints, spec.extraArgs);
}

type KarmadaServer = 'karmadaAPIServer' | 'karmadaAggregatedAPIServer';

interface Karmada {
  readonly spec: {
    readonly components: Readonly<Record<KarmadaServer, { readonly extraArgs: Readonly<Record<string, string>> }>> & {
      readonly etcd: { readonly external: SecretRef & { readonly endpoints: readonly string[] } };
    };
  };
}

export function karmadaContainer(site: Pick<Site, 'secret'>, server: KarmadaServer = 'karmadaAPIServer'): Container {
  const { spec }: Karmada = parse(applicationSampleOf('Karmada'));
  const { endpoints, secretRef } = spec.components.etcd.external;
  const more = Object.entries(spec.components[server].extraArgs).map(([flag, value]) => `--${flag}=${value}`);
  return withFiles(() => site.secret(secretRef.name), endpoints, more);
}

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
