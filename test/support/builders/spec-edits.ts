// Edits of each field of a running EtcdCluster, as merge patches.
import { withField } from '../../../src/values/field-path.ts';

const secret = (name: string, key: string) => ({ name, key });
const proxy = { name: 'proxy', image: 'example.com/proxy:1' };
const scratch = { volumes: [{ name: 'scratch', emptyDir: {} }] };
const destination = { type: 'S3', s3: { bucket: 'backups' } };
const reader = (prefix: string) => [{ name: 'reader', permissions: [{ access: 'Read', prefix }] }];
const client = { name: 'client', roles: ['root'], certificate: false };

/** The `spec.auth` of the clusters that have authentication before the edit. */
export const authBeforeEdit = {
  enabled: true,
  roles: [{ name: 'reader', permissions: [{ access: 'Read' as const, prefix: '/app/' }] }],
  users: [client, { name: 'app', roles: ['reader'], certificate: true }],
  delegations: [{ namespaces: ['team-*'], prefix: '/apps/{namespace}/' }],
};

/** A value that needs other fields beside it. */
class With {
  readonly value: unknown;
  readonly others: object;

  constructor(value: unknown, others: object) {
    this.value = value;
    this.others = others;
  }
}

const loadBalancer = (value: unknown) => new With(value, { service: { type: 'LoadBalancer' } });
const nodePort = (value: unknown) => new With(value, { service: { type: 'NodePort' } });
const backedUp = (value: unknown) => new With(value, { backup: { destination } });

/** New values by field. The Secrets and classes that they name exist in the test. */
const values: Readonly<Record<string, readonly unknown[]>> = {
  'auth.enabled': [
    true,
    new With(true, { auth: { users: [client] } }),
    new With(false, { auth: { delegations: null } }),
  ],
  'auth.rootPasswordSecret': [secret('login', 'password')],
  'auth.roles': [reader('/'), reader('/app/public/')],
  'auth.users': [[client], [...authBeforeEdit.users, { name: 'other', certificate: true }]],
  'auth.delegations': [null, [{ namespaces: ['team-*'], prefix: '/apps/' }]],
  size: [1, 3, 5],
  version: ['3.6.18', '3.7.3', '3.5.37'],
  'image.repository': ['example.com/etcd'],
  'image.digest': [`sha256:${'a'.repeat(64)}`],
  'image.pullPolicy': ['Always'],
  'image.pullSecrets': [[{ name: 'registry' }]],
  'resources.requests': [{ memory: '1Gi' }],
  'resources.limits': [{ cpu: '100m', memory: '256Mi' }],
  'storage.size': ['16Gi'],
  'storage.maxSize': ['32Gi'],
  'storage.storageClassName': [new With('faster', { storage: { updatePolicy: 'Replace' } })],
  'storage.volumeAttributesClassName': ['gold'],
  'storage.medium': [new With('Memory', { storage: { storageClassName: null, size: '1Gi', updatePolicy: 'Replace' } })],
  'storage.updatePolicy': ['Replace', new With('Replace', { storage: { size: '4Gi' } })],
  'storage.retention': [{ whenReplaced: 'Retain' }],
  'storage.claimLabels': [{ team: 'shop' }],
  'storage.claimAnnotations': [{ team: 'shop' }],
  'inheritedMetadata.labels': [{ team: 'shop' }],
  'inheritedMetadata.annotations': [{ team: 'shop' }],
  'pod.labels': [{ team: 'shop' }],
  'pod.annotations': [{ team: 'shop' }],
  'pod.affinity': [{ nodeAffinity: {} }],
  'pod.nodeSelector': [{ 'kubernetes.io/os': 'linux' }],
  'pod.tolerations': [[{ key: 'etcd', operator: 'Exists' }]],
  'pod.topologySpreadConstraints': [[]],
  'pod.priorityClassName': ['high'],
  'pod.schedulerName': ['other'],
  'pod.runtimeClassName': ['other'],
  'pod.serviceAccountName': ['etcd'],
  'pod.securityProfile': ['Platform'],
  'pod.securityContext': [{ fsGroup: 2000 }],
  'pod.containerSecurityContext': [{ runAsUser: 2000 }],
  'pod.hostUsers': [false],
  'pod.dnsConfig': [{ searches: ['example.com'] }],
  'pod.hostAliases': [[{ ip: '192.0.2.7', hostnames: ['s3'] }]],
  'pod.terminationGracePeriodSeconds': [60],
  'pod.env': [[{ name: 'GOGC', value: '50' }]],
  'pod.volumes': [scratch.volumes],
  'pod.volumeMounts': [new With([{ name: 'scratch', mountPath: '/scratch' }], { pod: scratch })],
  'pod.sidecars': [[proxy]],
  'placement.rebalance': ['Automatic'],
  'etcd.backendQuota': ['1Gi'],
  'etcd.autoCompaction': [{ period: '1h' }],
  'etcd.snapshotCount': [20_000],
  'etcd.heartbeatInterval': ['150ms'],
  'etcd.electionTimeout': ['2s'],
  'etcd.maxRequestSize': ['4Mi'],
  'etcd.metrics': ['Extensive'],
  'etcd.logLevel': ['Debug'],
  'etcd.tracing': [{ endpoint: 'collector:4317' }],
  'etcd.extraArgs': [{ 'max-txn-ops': '256' }],
  'integrity.checkAtBoot': [false],
  'integrity.onCorruption': ['Report'],
  'integrity.checkInterval': ['1h'],
  'recovery.replaceAfter': ['10m'],
  'recovery.onDegradedMember': ['Report'],
  'recovery.quorumLoss': [{ policy: 'Survivor' }],
  'rollout.paused': [true],
  'rollout.onlyMember': ['Restart', new With('Restart', { tls: { peer: { mode: 'Require' } }, version: '3.7.3' })],
  'rollout.snapshotBefore': ['Never'],
  'tls.client.mode': [
    'Disabled',
    'Allow',
    'Require',
    new With('Require', { auth: { enabled: true, users: [client] } }),
    new With('Disabled', { auth: null }),
  ],
  'tls.client.requireCertificate': [
    new With(false, { auth: { enabled: true, users: [client] } }),
    new With(false, { auth: { enabled: false, delegations: null } }),
    true,
  ],
  'tls.client.issuer': [{ type: 'Secret', secretName: 'their-server' }],
  'tls.client.trustedCAs': [[secret('their-server', 'ca.crt')]],
  'tls.client.revocationListSecret': [secret('revoked', 'ca.crl')],
  'tls.client.secretTemplate': [{ labels: { team: 'shop' } }],
  'tls.client.extraNames': [['etcd.example.com']],
  'tls.peer.mode': ['Disabled', 'Require'],
  'tls.peer.issuer': [{ type: 'Secret', secretName: 'their-peer' }],
  'tls.peer.revocationListSecret': [secret('revoked', 'ca.crl')],
  'tls.minVersion': ['TLS1.3'],
  'tls.cipherSuites': [['TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256']],
  'tls.duration': ['365d'],
  'tls.renewBefore': ['10d'],
  'maintenance.windows': [[{ schedule: '0 2 * * 6', duration: '4h' }]],
  'maintenance.defragment': [{ policy: 'Never' }],
  'backup.destination': [destination],
  'backup.encryption': [backedUp({ recipients: ['age1ql3z7hjy54pw3hyww5ayyfg7zqgvc7w3j2elw8zmrj2kg5sfn9aqmcac8p'] })],
  'backup.restrictDestination': [backedUp(true)],
  'backup.agent': [{ priorityClassName: 'high' }],
  'backup.history': [backedUp({})],
  disruptionBudget: ['None'],
  'service.type': ['NodePort', 'LoadBalancer'],
  'service.advertise': ['Members', 'Service'],
  'service.advertiseURLs': [['https://etcd.example.com:2379']],
  'service.nodePort': [nodePort(30_379)],
  'service.labels': [{ team: 'shop' }],
  'service.annotations': [{ team: 'shop' }],
  'service.loadBalancerClass': [loadBalancer('example.com/internal')],
  'service.loadBalancerSourceRanges': [loadBalancer(['10.0.0.0/8'])],
  'service.externalTrafficPolicy': [nodePort('Local')],
  'service.propagationDelay': ['5s'],
  'service.trafficDistribution': ['PreferClose'],
  'service.ipFamilyPolicy': ['PreferDualStack'],
  'networkPolicy.enabled': [true],
  'networkPolicy.clients': [new With([{ podSelector: {} }], { networkPolicy: { enabled: true } })],
  'networkPolicy.metrics': [new With([{ podSelector: {} }], { networkPolicy: { enabled: true } })],
  deletionProtection: [true],
  paused: [true],
};

export const editedFields: readonly string[] = Object.keys(values);

export const specEdits: readonly object[] = Object.entries(values).flatMap(([field, all]) =>
  all.map((each) => {
    const { value, others } = each instanceof With ? each : { value: each, others: {} };
    return withField(others, field.split('.'), value);
  }),
);
