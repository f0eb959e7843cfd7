// The Pod of an agent: who has the credentials, and what selects it.
import { expect, test } from '@jest/globals';
import type { Destination } from '../../../../src/crd/schema/destination.ts';
import { snapshotAgentPods, type SnapshotAgentInput } from '../../../../src/controllers/snapshot/desired/agent-pod.ts';
import { uriOf } from '../../../../src/controllers/snapshot/assess/uri.ts';
import { at, snapshotSpec } from '../../../support/loop/snapshots.ts';

const s3 = { bucket: 'backups', pathStyle: false, credentialsSecret: 'keys', caSecret: 'ca' };

const agent = { serviceAccountName: 'backup', labels: { team: 'db' }, resources: { limits: { memory: '1Gi' } } };

const podFor = (
  destination: Destination,
  task: SnapshotAgentInput['task'] = { kind: 'Delete', destination, manifest: 'm' },
) =>
  snapshotAgentPods({
    snapshot: { metadata: { ...at, uid: 'u' }, spec: snapshotSpec() },
    spec: { backup: { agent } },
    program: { image: 'example.com/etcd-operator:1', command: ['node', 'agent.js'], pullSecrets: ['registry'] },
    name: 'first-1',
    content: 'c',
    task,
  }).pod;

test('has no token, the restricted security context, and no label that selects members', () => {
  const { metadata, spec } = podFor({ type: 'S3', s3 });
  expect(metadata?.labels).toEqual({
    team: 'db',
    'app.kubernetes.io/name': 'etcd-snapshot',
    'app.kubernetes.io/managed-by': 'etcd-operator',
    'etcdoperator.dev/part-of': 'shop',
    'etcdoperator.dev/snapshot': 'first',
    'etcdoperator.dev/snapshot-uid': 'u',
  });
  expect(spec).toMatchObject({
    automountServiceAccountToken: false,
    serviceAccountName: 'backup',
    restartPolicy: 'Never',
    imagePullSecrets: [{ name: 'registry' }],
    securityContext: { runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } },
  });
  expect(spec?.containers).toMatchObject([
    {
      resources: { requests: { memory: '128Mi' }, limits: { memory: '1Gi' } },
      securityContext: {
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ['ALL'] },
      },
    },
  ]);
});

test.each<[Destination, string[]]>([
  [{ type: 'S3', s3 }, ['credentials keys', 'ca ca']],
  [{ type: 'GCS', gcs: { bucket: 'backups' } }, []],
  [{ type: 'VolumeClaim', volumeClaim: { claimName: 'pvc' } }, ['store pvc']],
])('mounts what %j needs', (destination, volumes) => {
  const { spec } = podFor(destination);
  const found = spec?.volumes?.map(
    ({ name, secret, persistentVolumeClaim }) =>
      `${name} ${secret?.secretName ?? persistentVolumeClaim?.claimName ?? ''}`,
  );
  expect(found).toEqual(volumes);
  expect(spec?.containers[0]?.volumeMounts).toHaveLength(volumes.length);
});

test.each<[Destination, string]>([
  [{ type: 'S3', s3 }, 's3://backups/a/b'],
  [{ type: 'GCS', gcs: { bucket: 'backups' } }, 'gs://backups/a/b'],
  [{ type: 'Azure', azure: { serviceURL: 'https://x.example.com/', container: 'c' } }, 'https://x.example.com/c/a/b'],
  [{ type: 'VolumeClaim', volumeClaim: { claimName: 'pvc' } }, 'pvc://pvc/a/b'],
])('the URI in %j', (destination, uri) => {
  expect(uriOf(destination, 'a/b')).toBe(uri);
});

test('starts only when the Secret for a member with TLS exists: the operator creates it after the Pod', () => {
  const destination: Destination = { type: 'S3', s3 };
  const pod = podFor(destination, {
    kind: 'Snapshot',
    snapshot: { ...at, uid: 'u' },
    cluster: { ...at, id: 'c1' },
    member: { name: 'shop-a', host: '10.0.0.1', serverName: 'shop-a', id: 'a1', tls: 'first-1' },
    destination,
    compression: 'None',
    recipients: [],
    verify: 'None',
    ignoreAlarms: false,
    startTime: '2026-01-01T00:00:00Z',
    earliestTime: '2026-01-01T00:00:00Z',
  });
  expect(pod.spec?.volumes).toMatchObject([
    { name: 'credentials', secret: { optional: true } },
    { name: 'ca', secret: { optional: true } },
    { name: 'member', secret: { secretName: 'first-1', optional: false } },
  ]);
});
