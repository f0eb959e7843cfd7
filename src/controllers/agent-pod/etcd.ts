// What a Pod needs to try a restore: a temporary volume, and the programs of the etcd that the members run. Pure.
import type { V1Container, V1PersistentVolumeClaimSpec, V1Volume, V1VolumeMount } from '@kubernetes/client-node';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { containerSecurity } from '../../crd/helpers/pod-security.ts';
import type { RestoreCommand } from '../../etcd/restore.ts';
import type { Raw } from '../../kube/objects.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';

/** The name of the etcd container that runs beside the agent of a verification. */
export const proofContainer = 'etcd';

export const data: V1VolumeMount = { name: 'data', mountPath: '/var/lib/etcd' };

/** A temporary volume like the PVC of a member: a restore needs as much room, and policies demand the same labels. It is deleted with the Pod. */
export function temporaryVolume({ spec: { storage } }: EtcdCluster): Raw<V1Volume> {
  if (storage.medium === 'Memory') return { name: data.name, emptyDir: {} };
  const spec = withoutUndefined<V1PersistentVolumeClaimSpec>({
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: storage.size } },
    storageClassName: storage.storageClassName,
  });
  const metadata = { labels: { ...storage.claimLabels }, annotations: { ...storage.claimAnnotations } };
  return { name: data.name, ephemeral: { volumeClaimTemplate: { metadata, spec } } };
}

/** A container that runs one program of the members' etcd image on the temporary volume. */
export function etcdContainer(
  { cluster, member }: { readonly cluster: EtcdCluster; readonly member: { readonly image: string } },
  name: string,
  { program, args, variables }: Omit<RestoreCommand, 'program'> & { readonly program: string },
): Raw<V1Container> {
  return {
    name,
    image: member.image,
    imagePullPolicy: cluster.spec.image.pullPolicy,
    command: [`/usr/local/bin/${program}`],
    args: [...args],
    env: Object.entries(variables).map(([key, value]) => ({ name: key, value })),
    resources: cluster.spec.resources,
    volumeMounts: [data],
    terminationMessagePolicy: 'FallbackToLogsOnError',
    securityContext: containerSecurity(cluster.spec),
  };
}
