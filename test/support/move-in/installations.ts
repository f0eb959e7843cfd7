// Installations of etcd in the shapes that charts and other operators give them. Written here, with the names and paths
// that they use.
import type { Service } from '../../../src/kube/objects.ts';
import type {
  Container,
  DataObject,
  SourceInstallation,
  StatefulSet,
} from '../../../src/plugin/move-in/installation.ts';
import { caExtension, buildCertificate, subjectAltNames, onlyForClients } from '../builders/any-certificate.ts';

/** The type of the Pod spec in a StatefulSet's template. */
type PodSpec = NonNullable<NonNullable<StatefulSet['spec']>['template']['spec']>;

/**
 * How a fixture of an existing etcd installation differs from the default: its container, Pod, Services, volume,
 * Secrets and owner.
 */
export interface InstallationShape {
  readonly container: Partial<Container>;
  readonly pod?: Partial<PodSpec>;
  readonly replicas?: number;
  /** The name of the headless Service. Default: etcd-headless. */
  readonly serviceName?: string;
  /** Default: the headless one, and etcd. */
  readonly services?: readonly Service[];
  /** Default: 8Gi. */
  readonly volume?: string | false;
  readonly held?: readonly DataObject[];
  readonly owner?: string;
  readonly metrics?: string;
}

/** The Pod labels of the fixture StatefulSet, which its Services select. */
const labels = { app: 'etcd' };

/** Builds a fixture Service for the client port of the etcd StatefulSet. */
export const service = (name: string, more: Service['spec'] = {}): Service => ({
  metadata: { name },
  spec: { selector: labels, ports: [{ name: 'client', port: 2379, targetPort: 'client' }], ...more },
});

/** Builds a headless fixture Service for the etcd StatefulSet. */
export const headless = (name: string) => service(name, { clusterIP: 'None', publishNotReadyAddresses: true });

/** Builds a fixture Secret of an existing etcd installation. */
export const secret = (name: string, data: DataObject['data'], annotations = {}): DataObject => ({
  kind: 'Secret',
  name,
  data,
  annotations,
});
/** Builds a fixture ConfigMap of an existing etcd installation. */
export const configMap = (name: string, data: DataObject['data']): DataObject => ({
  ...secret(name, data),
  kind: 'ConfigMap',
});
/** Converts a record to a container's list of environment variables. */
export const env = (values: Readonly<Record<string, string>>) =>
  Object.entries(values).map(([name, value]) => ({ name, value }));

/**
 * Builds a fixture of an existing etcd installation to migrate from: the StatefulSet shop/etcd, with its Services,
 * Secrets and ConfigMaps.
 */
export function installation(shape: InstallationShape): SourceInstallation {
  const usual = { replicas: 3, serviceName: 'etcd-headless', volume: '8Gi', held: [], metrics: '' };
  const { replicas, serviceName, volume, owner, held, metrics } = { ...usual, ...shape };
  const ports = [{ name: 'client', containerPort: 2379 }];
  const container = { name: 'etcd', image: 'registry.example.com/etcd:v3.6.12', ports, ...shape.container };
  const claim = {
    metadata: { name: 'data' },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: volume || '' } } },
  };
  const ownerReferences =
    owner === undefined ? [] : [{ apiVersion: 'example.com/v1', kind: owner, name: 'etcd', uid: '1' }];
  const containers = [...(shape.pod?.containers ?? []), container];
  const template = { metadata: { labels }, spec: { ...shape.pod, containers } };
  const spec = {
    replicas,
    serviceName,
    selector: { matchLabels: labels },
    template,
    volumeClaimTemplates: volume === false ? [] : [claim],
  };
  const set = { metadata: { name: 'etcd', namespace: 'shop', ownerReferences }, spec };
  return {
    set,
    services: shape.services ?? [headless(serviceName), service('etcd')],
    policies: [],
    possibleClients: [],
    unlisted: [],
    held,
    metrics,
  };
}

/** The password of etcd's root user in the fixture installations. */
export const password = 'a-password-of-root';
/** The test CA that signs the certificates of the installations to migrate from. */
export const sourceCA = buildCertificate('old-ca', { extensions: [caExtension()] });
/** Issues a test server certificate for these names from the source's CA. */
export const serverFor = (...names: readonly (string | Buffer)[]) =>
  buildCertificate('server', { issuer: sourceCA, extensions: [subjectAltNames(...names)] });
/** Issues a test client certificate with this common name from the source's CA. */
export const client = (name: string) => buildCertificate(name, { issuer: sourceCA, extensions: [onlyForClients] });
/** Puts a certificate and its key under the Secret keys `tls.crt` and `tls.key`. */
export const tlsPair = ({ pem, key }: { pem: string; key: string }) => ({ 'tls.crt': pem, 'tls.key': key });

/** Copies a fixture installation's shape, with each Secret or ConfigMap mounted at its path. */
export function mounting(paths: Readonly<Record<string, DataObject>>, shape: InstallationShape): InstallationShape {
  const all = Object.entries(paths);
  const volumes = all.map(([, { kind, name }]) =>
    kind === 'Secret' ? { name, secret: { secretName: name } } : { name, configMap: { name } },
  );
  return {
    ...shape,
    container: { ...shape.container, volumeMounts: all.map(([mountPath, { name }]) => ({ name, mountPath })) },
    pod: { ...shape.pod, volumes },
    held: [...Object.values(paths), ...(shape.held ?? [])],
  };
}

/** The environment variable POD, which the downward API sets to the Pod's name. */
const podNameVariable = { name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } };
/** The fixture Secret with etcd's root password, as Bitnami's chart names it. */
const rootSecret = secret('etcd', { 'etcd-root-password': password });
/** The environment variable ETCD_ROOT_PASSWORD, read from the Secret of Bitnami's chart. */
const rootVariable = {
  name: 'ETCD_ROOT_PASSWORD',
  valueFrom: { secretKeyRef: { name: 'etcd', key: 'etcd-root-password' } },
};
/** The environment variables that Bitnami's chart gives etcd, with client URLs of this scheme. */
const bitnamiVariables = (scheme: string) => [
  podNameVariable,
  ...env({
    BITNAMI_DEBUG: 'false',
    MY_STS_NAME: 'etcd',
    ALLOW_NONE_AUTHENTICATION: 'no',
    ETCD_ON_K8S: 'yes',
    ETCD_START_FROM_SNAPSHOT: 'no',
    ETCD_DISASTER_RECOVERY: 'no',
    ETCD_CLUSTER_DOMAIN: 'etcd-headless.shop.svc.cluster.local',
    ETCD_LOG_LEVEL: 'info',
    ETCD_NAME: '$(POD)',
    ETCD_AUTH_TOKEN: 'jwt,priv-key=/opt/bitnami/etcd/certs/token/jwt-token.pem,sign-method=RS256,ttl=10m',
    ETCD_LISTEN_CLIENT_URLS: `${scheme}://0.0.0.0:2379`,
    ETCD_ADVERTISE_CLIENT_URLS: `${scheme}://$(POD).etcd-headless.shop.svc.cluster.local:2379`,
  }),
];

/** A test server certificate for the default headless and client Service names. */
const defaultServerCertificate = serverFor(
  '*.etcd-headless.shop.svc.cluster.local',
  'etcd.shop.svc.cluster.local',
  'etcd',
);
/** A test server certificate for the three member names of Kamaji's etcd chart. */
const kamajiServerCertificate = serverFor(...[0, 1, 2].map((i) => `etcd-${String(i)}.etcd.shop.svc.cluster.local`));
/** The etcd flags that serve TLS and require client certificates, with the files in this folder. */
const tlsFlags = (folder: string, [certificate, key] = ['tls.crt', 'tls.key']) => [
  '--listen-client-urls=https://0.0.0.0:2379',
  '--client-cert-auth',
  `--trusted-ca-file=${folder}/ca.crt`,
  `--cert-file=${folder}/${certificate}`,
  `--key-file=${folder}/${key}`,
];

/** An etcd configuration file as Gardener's etcd-druid writes it. */
const druidFile = `
quota-backend-bytes: 8589934592
auto-compaction-mode: periodic
auto-compaction-retention: 30m
listen-client-urls: https://0.0.0.0:2379
advertise-client-urls: { etcd-0: ['https://etcd-0.etcd-peer.shop.svc:2379'] }
client-transport-security:
  cert-file: /var/etcd/ssl/server/tls.crt
  key-file: /var/etcd/ssl/server/tls.key
  trusted-ca-file: /var/etcd/ssl/ca/bundle.crt
  client-cert-auth: true
  auto-tls: false
`;

/**
 * Fixtures of etcd installations to migrate from, by name: as Helm charts, other operators and hand-written manifests
 * deploy them.
 */
export const installationShapes = {
  bitnami: {
    container: {
      image: 'docker.io/bitnami/etcd:3.5.21-debian-12-r5',
      env: [...bitnamiVariables('http'), rootVariable],
      resources: { requests: { cpu: '250m', memory: '256Mi' }, limits: { memory: '384Mi' } },
    },
    held: [rootSecret],
  },
  'bitnami-with-files': mounting(
    {
      '/opt/bitnami/etcd/secrets': rootSecret,
      '/opt/bitnami/etcd/certs/client/': secret('certs', {
        'cert.pem': defaultServerCertificate.pem,
        'key.pem': defaultServerCertificate.key,
        'ca.crt': sourceCA.pem,
      }),
    },
    {
      container: {
        image: 'docker.io/bitnamilegacy/etcd:3.6.4-debian-12-r3',
        env: [
          ...bitnamiVariables('https'),
          ...env({
            ETCD_ROOT_PASSWORD_FILE: '/opt/bitnami/etcd/secrets/etcd-root-password',
            ETCD_CERT_FILE: '/opt/bitnami/etcd/certs/client/cert.pem',
            ETCD_KEY_FILE: '/opt/bitnami/etcd/certs/client/key.pem',
            ETCD_AUTO_COMPACTION_MODE: 'revision',
            ETCD_AUTO_COMPACTION_RETENTION: '1000',
            ETCD_QUOTA_BACKEND_BYTES: '4294967296',
            ETCD_HEARTBEAT_INTERVAL: '500',
            ETCD_ELECTION_TIMEOUT: '2500',
          }),
        ],
      },
    },
  ),
  'bitnami-old': mounting(
    {
      '/scripts': configMap('etcd-scripts', {
        'setup.sh':
          '#!/bin/bash\necho "==> it\'s starting"\nexec etcd --config-file /opt/bitnami/etcd/conf/etcd.conf.yml',
      }),
      '/opt/bitnami/etcd/conf/': configMap('etcd-configuration', {
        'etcd.conf.yml': "max-request-bytes: 10485760\nauto-compaction-retention: '1'",
      }),
    },
    {
      container: {
        image: 'docker.io/bitnami/etcd:3.4.13-debian-10-r22',
        command: ['/scripts/setup.sh'],
        env: [...bitnamiVariables('http'), rootVariable],
      },
      replicas: 1,
      held: [rootSecret],
    },
  ),
  cloudpirates: mounting(
    {
      '/etc/etcd/certs/client': secret(
        'etcd-tls',
        { ...tlsPair(defaultServerCertificate), 'ca.crt': sourceCA.pem },
        {
          'cert-manager.io/issuer-name': 'company',
          'cert-manager.io/issuer-kind': 'ClusterIssuer',
          'cert-manager.io/issuer-group': '',
        },
      ),
    },
    {
      container: {
        image: `quay.io/coreos/etcd:v3.6.12@sha256:${'0'.repeat(64)}`,
        command: ['/usr/local/bin/etcd'],
        args: [
          ...tlsFlags('/etc/etcd/certs/client'),
          '--auto-compaction-mode=periodic',
          '--auto-compaction-retention=1h',
          '--quota-backend-bytes=2147483648',
          '--max-request-bytes=1572864',
          '--heartbeat-interval=100',
        ],
      },
      pod: { nodeSelector: { disk: 'ssd' }, tolerations: [{ key: 'etcd', operator: 'Exists' }] },
    },
  ),
  kamaji: mounting(
    {
      '/etc/etcd/pki': secret('etcd-certs', {
        'ca.crt': sourceCA.pem,
        'ca.key': sourceCA.key,
        'server.pem': kamajiServerCertificate.pem,
        'server-key.pem': kamajiServerCertificate.key,
      }),
    },
    {
      container: {
        command: [
          'etcd',
          ...tlsFlags('/etc/etcd/pki', ['server.pem', 'server-key.pem']),
          '--auto-compaction-retention=5m',
          '--quota-backend-bytes=8589934592',
        ],
      },
      serviceName: 'etcd',
      services: [headless('etcd')],
      held: [secret('etcd-root-client-certs', tlsPair(client('root')))],
    },
  ),
  'etcd-io': {
    container: {
      command: ['/usr/local/bin/etcd'],
      args: ['--listen-client-urls=http://0.0.0.0:2379', '--max-txn-ops=512'],
      envFrom: [{ configMapRef: { name: 'etcd-state' } }],
    },
    serviceName: 'etcd',
    services: [service('etcd', { clusterIP: 'None', ports: [] })],
    held: [configMap('etcd-state', { ETCD_DATA_DIR: '/var/lib/etcd' })],
    volume: false,
    owner: 'EtcdCluster',
  },
  druid: mounting(
    {
      '/var/etcd/config': configMap('etcd-config', { 'etcd.conf.yaml': druidFile }),
      '/var/etcd/ssl/ca': secret('ca-etcd', { 'bundle.crt': sourceCA.pem }),
      '/var/etcd/ssl/server': secret(
        'etcd-server',
        tlsPair(serverFor('etcd-client', 'etcd-client.shop.svc', '*.etcd-peer.shop.svc')),
      ),
      '/var/etcd/ssl/client': secret('etcd-client', tlsPair(client('etcd-client'))),
    },
    {
      container: {
        image: 'registry.example.com/gardener/etcd-wrapper:v0.6.0',
        args: ['start-etcd', '--etcd-server-name=etcd-local'],
      },
      pod: { containers: [{ name: 'backup-restore', image: 'registry.example.com/gardener/etcdbrctl:v0.40.0' }] },
      serviceName: 'etcd-peer',
      services: [headless('etcd-peer'), service('etcd-client', { ports: [{ port: 2379, targetPort: 2379 }] })],
      volume: '25Gi',
      owner: 'Etcd',
    },
  ),
  'only-service': {
    container: {
      args: [
        '--advertise-client-urls=http://etcd.shop.svc:2379',
        '--listen-peer-urls=https://0.0.0.0:2380',
        '--peer-auto-tls',
      ],
    },
    services: [service('etcd')],
  },
  script: {
    container: {
      name: 'store',
      command: ['/bin/sh', '-ec'],
      args: [
        [
          '# etcd --quota-backend-bytes 1',
          'LIMITS="--max-txn-ops 1024 --max-request-bytes=4194304"',
          `etcdctl --user root:${password} member list | grep "$(hostname)" || true`,
          'exec etcd --name "${HOSTNAME}" $LIMITS \\',
          '  --listen-client-urls http://127.0.0.1:2379,http://${POD_IP}:4001 \\',
          '  --quota-backend-bytes ${QUOTA:-1073741824} --auto-compaction-retention "$HOURS"',
        ].join('\n'),
      ],
      ports: [{ name: 'api', containerPort: 4001 }],
      env: env({ HOURS: '12', ETCD_ROOT_PASSWORD: password }),
    },
    replicas: 4,
    services: [
      headless('etcd-headless'),
      service('kv', { ports: [{ port: 80, targetPort: 'api' }] }),
      service('metrics', { ports: [{ port: 2381 }] }),
    ],
  },
} satisfies Record<string, InstallationShape>;
