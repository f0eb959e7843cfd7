// What a clone gets of the spec of its original, and what it needs in another namespace.
import { expect, test } from '@jest/globals';
import type { EtcdCluster } from '../../../src/crd/schema/etcdcluster.ts';
import { cloneOf } from '../../../src/plugin/clone/manifest.ts';
import { referencesOf } from '../../../src/plugin/clone/references.ts';
import { defaulted } from '../../support/builders/cluster-specs.ts';
import type { RawSpec } from '../../support/builders/spec-types.ts';

const destination = { type: 'GCS', gcs: { bucket: 'backups', credentialsSecret: 'store' } } as const;
const location = { destination, cluster: { namespace: 'prod', name: 'shop' } };
const restore = { source: 'Location', location, decryptionSecret: 'age' } as const;
const backup = { destination, history: {}, restrictDestination: true, agent: { serviceAccountName: 'reader' } };

function clone(spec: RawSpec, namespace = 'staging', name = 'shop') {
  const status = { observedGeneration: 1, targetVersion: '3.5.35' };
  const original: EtcdCluster = { metadata: { namespace: 'prod', name: 'shop' }, spec: defaulted(spec), status };
  return cloneOf(original, { namespace, name, restore });
}
const omitted = (spec: RawSpec) => clone(spec).omissions.flatMap(({ fields }) => fields);

test('a clone in another namespace has no store to write to, and keeps the identity that reads it', () => {
  expect(clone({ backup }).manifest.spec).toHaveProperty('backup', { agent: backup.agent });
});

test('a clone beside the original makes backups, under its own name', () => {
  expect(clone({ backup }, 'prod', 'copy').manifest.spec).toHaveProperty('backup.destination', destination);
});

test('a clone has the version that the original runs', () => {
  expect(clone({ version: undefined }).manifest.spec).toHaveProperty('version', '3.5.35');
});

test('only the fields that the original has set count as left out', () => {
  expect(omitted({ bootstrap: { fromBackup: {} } })).toEqual([]);
  const tls = { client: { issuer: { type: 'Secret', secretName: 'ours' }, extraNames: ['etcd.example.com'] } };
  expect(omitted({ service: { type: 'NodePort' }, deletionProtection: true, tls })).toEqual([
    'service',
    'deletionProtection',
    'tls.client.issuer',
    'tls.client.extraNames',
  ]);
});

test('it needs each object that its spec names, except those that the operator creates', () => {
  const { manifest } = clone({
    backup,
    image: { pullSecrets: [{ name: 'registry' }] },
    auth: { enabled: true, users: [{ name: 'app', passwordSecret: { name: 'password' } }] },
    tls: {
      client: { trustedCAs: [{ name: 'company' }], issuer: { type: 'CertManager', issuerRef: { name: 'local' } } },
      peer: { issuer: { type: 'CertManager', issuerRef: { name: 'global', kind: 'ClusterIssuer' } } },
    },
    pod: {
      labels: { secret: 'no-object' },
      env: [{ name: 'A', valueFrom: { secretKeyRef: { name: 'password', key: 'a' } } }],
      volumes: [
        { name: 'own', secret: { secretName: 'shop-client-tls' } },
        { name: 'files', secret: { secretName: 'files' } },
        { name: 'settings', configMap: { name: 'settings' } },
      ],
    },
  });
  expect(new Set(referencesOf(manifest).map(({ kind, name }) => `${kind} ${name}`))).toEqual(
    new Set([
      ...['store', 'age', 'registry', 'password', 'company', 'files'].map((name) => `Secret ${name}`),
      'ConfigMap settings',
      'ServiceAccount reader',
      'Issuer local',
    ]),
  );
});
