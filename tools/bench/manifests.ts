// An etcd cluster as a person would write it by hand: a Service, a PVC and a Pod for each member. Pure.
import { labels } from '../../src/crd/labels.ts';
import type { DisruptionBudgetObject, Claim, Pod, Service } from '../../src/kube/objects.ts';
import { versions } from '../build/catalog.mjs';
import { operatorSettings } from '../build/operator-image.ts';
import type { SnapshotFile } from './probing.ts';

/** The name of the etcd cluster in the benchmarks, whether the operator or the baseline script creates it. */
export const clusterName = 'etcd';

/** The Secret with the one certificate that all members and clients of the baseline cluster use. */
export const manualTLSSecret = 'by-hand-tls';

/** The namespace and name of a member of the baseline cluster, which its Pod, PVC and Service share. */
export interface MemberName {
  readonly namespace: string;
  readonly name: string;
}

/** The fully qualified DNS name of a Service. */
export const host = ({ namespace, name }: MemberName): string => `${name}.${namespace}.svc.cluster.local`;
/** The etcd peer URL of a member of the baseline cluster. */
export const peerURL = (member: MemberName): string => `https://${host(member)}:2380`;
/** The URL of the benchmark cluster's client Service in this namespace. */
export const clientURL = (namespace: string): string => `https://${host({ namespace, name: 'etcd-client' })}:2379`;

/**
 * The baseline cluster's labels: those that the operator sets, so that the same tools find the Pods. Without an
 * EtcdCluster the operator leaves them alone.
 */
const clusterLabels = { [labels.name]: 'etcd', [labels.cluster]: clusterName };
/** The labels of one member's Pod in the baseline cluster. */
const memberLabels = (member: string) => ({ ...clusterLabels, [labels.member]: member });

/** Builds the Service through which clients reach all members of the baseline cluster. */
export const clientService = (namespace: string): Service => ({
  metadata: { namespace, name: 'etcd-client' },
  spec: { selector: clusterLabels, ports: [{ port: 2379 }] },
});

/** Builds the baseline cluster's PodDisruptionBudget, which keeps two members available during drains. */
export const budget = (namespace: string): DisruptionBudgetObject => ({
  metadata: { namespace, name: clusterName },
  spec: { minAvailable: 2, selector: { matchLabels: clusterLabels } },
});

/** Builds the Service that gives a member of the baseline cluster a stable address, also before it is Ready. */
export const memberService = (member: MemberName): Service => ({
  metadata: { ...member },
  spec: {
    publishNotReadyAddresses: true,
    selector: memberLabels(member.name),
    ports: [port('peer', 2380), port('client', 2379)],
  },
});

/** Builds a named port of a Service. */
const port = (name: string, port: number) => ({ name, port });

/** Builds the 1Gi PVC of a member of the baseline cluster. */
export const memberClaim = (member: MemberName): Claim => ({
  metadata: { ...member },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
});

/**
 * How a member Pod of the baseline cluster starts etcd: initial cluster state and members, extra arguments, and a
 * snapshot to restore.
 */
export interface ManualPodOptions {
  /** With data on its volume, etcd ignores the state and the names of all members. */
  readonly state: 'new' | 'existing';
  readonly members: readonly string[];
  readonly args?: readonly string[];
  readonly snapshot?: SnapshotFile;
  /** The kubelet starts etcd only when a ConfigMap with the name of the member exists. */
  readonly waits?: boolean;
}

/** Mutual TLS on both ports. As with the operator, a peer's address is not compared with the names of its certificate. */
const tlsArguments = [
  ...['--', '--peer-'].flatMap((prefix) => [
    `${prefix}cert-file=/tls/tls.crt`,
    `${prefix}key-file=/tls/tls.key`,
    `${prefix}trusted-ca-file=/tls/ca.crt`,
    `${prefix}client-cert-auth`,
  ]),
  '--peer-skip-client-san-verification',
];

/** Builds the etcd Pod of a member of the baseline cluster, as a person would write it without the operator. */
export function memberPod(member: MemberName, { state, members, args = [], waits = false }: ManualPodOptions): Pod {
  const { namespace, name } = member;
  const list = members.map((one) => `${one}=${peerURL({ namespace, name: one })}`).join();
  return {
    metadata: { ...member, labels: memberLabels(name) },
    spec: {
      enableServiceLinks: false,
      automountServiceAccountToken: false,
      // The names of Services are complete, so DNS finds them at the first try.
      dnsConfig: { options: [{ name: 'ndots', value: '2' }] },
      topologySpreadConstraints: [
        {
          maxSkew: 1,
          topologyKey: 'kubernetes.io/hostname',
          whenUnsatisfiable: 'ScheduleAnyway',
          labelSelector: { matchLabels: clusterLabels },
        },
      ],
      securityContext: {
        runAsNonRoot: true,
        runAsUser: 65532,
        fsGroup: 65532,
        seccompProfile: { type: 'RuntimeDefault' },
      },
      containers: [
        {
          name: 'etcd',
          image: `gcr.io/etcd-development/etcd:v${versions.etcd['3.6']}`,
          command: ['/usr/local/bin/etcd'],
          args: [
            `--name=${name}`,
            '--data-dir=/var/lib/etcd/data',
            '--listen-peer-urls=https://0.0.0.0:2380',
            '--listen-client-urls=https://0.0.0.0:2379',
            `--initial-advertise-peer-urls=${peerURL(member)}`,
            `--advertise-client-urls=https://${host(member)}:2379`,
            `--initial-cluster=${list}`,
            `--initial-cluster-state=${state}`,
            '--listen-metrics-urls=http://0.0.0.0:2381',
            ...tlsArguments,
            ...args,
          ],
          envFrom: waits ? [{ configMapRef: { name } }] : [],
          readinessProbe: { httpGet: { path: '/readyz', port: 2381 }, periodSeconds: 1, timeoutSeconds: 5 },
          resources: { requests: { cpu: '100m', memory: '256Mi' } },
          securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
          volumeMounts: [
            { name: 'data', mountPath: '/var/lib/etcd' },
            { name: 'tls', mountPath: '/tls' },
          ],
        },
      ],
      volumes: [
        { name: 'data', persistentVolumeClaim: { claimName: name } },
        { name: 'tls', secret: { secretName: manualTLSSecret } },
      ],
    },
  };
}

/** The path of the decompressed snapshot in a restoring Pod of the baseline cluster. */
const snapshotPath = '/var/lib/etcd/snapshot.db';

/**
 * A Node.js one-liner that decompresses a snapshot as `zstd -d` does. No image of the local cluster has that program.
 */
const decompressScript = `fs.createReadStream(process.argv[1], { highWaterMark: 2 ** 20 }).pipe(zlib.createZstdDecompress({ chunkSize: 2 ** 20 })).pipe(fs.createWriteStream('${snapshotPath}'))`;

/**
 * Adds init containers to a Pod that fetch the snapshot and run `etcdutl snapshot restore`. Without a snapshot, the Pod
 * stays as it is.
 */
export function withRestore(pod: Pod, snapshot: SnapshotFile | undefined): Pod {
  const { containers: [etcd] = [], volumes = [] } = { ...pod.spec };
  if (snapshot === undefined || etcd === undefined) return pod;
  const { readinessProbe: _, args = [], volumeMounts = [], ...same } = etcd;
  const identity = args.filter((arg) => /^--(name|data-dir|initial-advertise-peer-urls|initial-cluster)=/.test(arg));
  const fetch = [...operatorSettings.entrypoint.slice(0, 1), '--eval', decompressScript, `/store/${snapshot.path}`];
  const initContainers = [
    {
      ...same,
      name: 'fetch',
      image: snapshot.image,
      command: fetch,
      volumeMounts: [...volumeMounts, { name: 'store', mountPath: '/store' }],
    },
    {
      ...same,
      name: 'restore',
      command: ['/usr/local/bin/etcdutl', 'snapshot', 'restore', snapshotPath, ...identity],
      volumeMounts,
    },
  ];
  const store = { name: 'store', persistentVolumeClaim: { claimName: 'backups' } };
  return { ...pod, spec: { ...pod.spec, initContainers, containers: [etcd], volumes: [...volumes, store] } };
}
