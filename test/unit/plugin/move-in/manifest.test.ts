// The manifest for an installation that exists. test/fixtures/move-in has the printed files, and test/contract/plugin/plugin-move-in.test.ts applies them.
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import type { SourceInstallation } from '../../../../src/plugin/move-in/installation.ts';
import {
  formatManifestNotes,
  buildMigrationManifest,
  formatManifestYAML,
} from '../../../../src/plugin/move-in/manifest.ts';
import { findEtcdContainer, sourceSettingsOf } from '../../../../src/plugin/move-in/settings.ts';
import {
  authority,
  client,
  configMap,
  env,
  headless,
  installation,
  mounting,
  tlsPair,
  password,
  secret,
  serverFor,
  service,
  installationShapes,
  type InstallationShape,
} from '../../../support/move-in/installations.ts';
import { expectGolden } from '../../../support/golden-files.ts';

function printed(found: SourceInstallation): string {
  const container = findEtcdContainer(found.set);
  if (container === undefined) throw new Error('no container');
  const manifest = buildMigrationManifest(found, sourceSettingsOf(found, container), 'store');
  return formatManifestNotes(manifest, found, 'store') + formatManifestYAML(manifest);
}

const specOf = (shape: InstallationShape) => parse(printed(installation(shape))).spec;
const saidOf = (shape: InstallationShape) => printed(installation(shape)).replaceAll(/\n# +/g, ' ');
const flagged = (...args: string[]): InstallationShape => ({ container: { args } });

describe.each(Object.entries<InstallationShape>(installationShapes))('%s', (name, shape) => {
  const text = printed(installation(shape));

  test('has its manifest', () =>
    expectGolden(join(import.meta.dirname, `../../../fixtures/move-in/${name}.txt`), text));

  test('shows no password and no key', () => expect(text).not.toMatch(new RegExp(`${password}|BEGIN`)));

  test('has a manifest also for a user who can read no Secret and no ConfigMap', () => {
    expect(specOf({ ...shape, held: [] }).standby.endpoints.urls).not.toEqual([]);
  });
});

describe('a setting', () => {
  const flag = '--max-request-bytes';
  const variable = 'ETCD_MAX_REQUEST_BYTES';
  const file = configMap('file', { 'own.yaml': 'max-request-bytes: 2048' });
  const mount = (volumeMount: object, volume: object): InstallationShape => ({
    container: {
      args: ['--config-file=/etc/etcd.yml'],
      volumeMounts: [{ name: 'v', mountPath: '/etc', ...volumeMount }],
    },
    pod: { volumes: [{ name: 'v', ...volume }] },
    held: [file],
  });
  const items = [{ key: 'own.yaml', path: 'etcd.yml' }];

  test.each<[string, InstallationShape]>([
    ['a flag with its value', flagged(`${flag}=2048`)],
    ['a flag before its value', flagged(flag, '2048')],
    ['a flag with one dash', flagged(flag.slice(1), '2048')],
    ['the last of two flags', flagged(`${flag}=1024`, `${flag}=2048`)],
    ['a variable', { container: { env: env({ [variable]: '2048' }) } }],
    ['a flag, and not a variable', { container: { args: [`${flag}=2048`], env: env({ [variable]: '1024' }) } }],
    ['a variable of Kubernetes in a flag', { container: { args: [`${flag}=$(N)`], env: env({ N: '2048' }) } }],
    [
      'envFrom with a prefix',
      {
        container: { envFrom: [{ prefix: 'ETCD_', secretRef: { name: 's' } }] },
        held: [secret('s', { MAX_REQUEST_BYTES: '2048' })],
      },
    ],
    [
      'a key of a ConfigMap',
      {
        container: { env: [{ name: variable, valueFrom: { configMapKeyRef: { name: 'c', key: 'k' } } }] },
        held: [configMap('c', { k: '2048' })],
      },
    ],
    ['an export in a script', { container: { command: ['bash', '-e', '-c', `export ${variable}=2048; etcd`] } }],
    [
      'a script behind an init process',
      { container: { command: ['/tini', '--', 'sh', '-c', `etcd ${flag} 2048 &\nwait`] } },
    ],
    [
      'a file that a script reads',
      mounting(
        { '/e': configMap('e', { vars: `${variable}=2048` }) },
        { container: { command: ['sh', '-c', '. /e/vars && exec etcd'] } },
      ),
    ],
    ['a file, and not a flag', mounting({ '/c': file }, flagged('--config-file=/c/own.yaml', `${flag}=1024`))],
    [
      'a file under subPath',
      mount({ mountPath: '/etc/etcd.yml', subPath: 'own.yaml' }, { configMap: { name: 'file' } }),
    ],
    ['a file under another name', mount({}, { configMap: { name: 'file', items } })],
    [
      'a file of a projected volume',
      mount({}, { projected: { sources: [{ secret: { name: 'other' } }, { configMap: { name: 'file', items } }] } }),
    ],
  ])('comes from %s', (_, shape) => expect(specOf(shape).etcd.maxRequestSize).toBe('2Ki'));

  test.each<[string, InstallationShape]>([
    ['--quota-backend-bytes', { container: { command: ['sh', '-c', 'etcd --quota-backend-bytes $((8 * 1024))'] } }],
    ['--max-request-bytes', flagged(`${flag}=${password}`)],
    ['--max-txn-ops', flagged(`--max-txn-ops=${password}`)],
    ['--auto-compaction-retention', flagged(`--auto-compaction-retention=${password}`)],
    ['--config-file', flagged('--config-file=/in/the/image.yaml')],
    ['--config-file', mounting({ '/c': configMap('c', { f: 'a: [' }) }, flagged('--config-file=/c/f'))],
    ['the Secret hidden', { container: { envFrom: [{ secretRef: { name: 'hidden' } }] } }],
    ['The version', { container: { image: 'registry.example.com:3.5/etcd:latest' } }],
  ])('is named as not found out, without its value: %s', (name, shape) => {
    expect(saidOf(shape).split('NOT FOUND OUT')[1]).toContain(name);
    expect(saidOf(shape)).not.toContain(password);
  });
});

test('what etcd says goes before the image and the flags', () => {
  const metrics = 'etcd_server_quota_backend_bytes 8.589934592e+09\netcd_server_version{server_version="3.5.30"} 1\n';
  expect(specOf({ ...flagged('--quota-backend-bytes=1073741824'), metrics })).toMatchObject({
    version: '3.5.30',
    etcd: { backendQuota: '8Gi' },
    storage: { size: '19Gi' },
  });
});

test.each<[string, InstallationShape]>([
  ['run etcd 3.3.15', { container: { image: 'etcd:3.3.15' } }],
  ['has no replicas', { container: {}, replicas: 0 }],
])('no manifest: %s', (why, shape) => expect(() => specOf(shape)).toThrow(why));

test('a StatefulSet without etcd has no container', () => {
  expect(
    findEtcdContainer(installation({ container: { name: 'db', image: 'postgres', ports: [] } }).set),
  ).toBeUndefined();
});

describe('Services', () => {
  test('move if they select the old Pods and lead to their client port', () => {
    const services = [
      headless('etcd-headless'),
      service('a'),
      service('b', { type: 'LoadBalancer' }),
      service('other', { selector: { app: 'web' } }),
      service('by-hand', { selector: {} }),
    ];
    expect(specOf({ container: {}, services }).standby.services).toEqual(['a', 'b']);
  });

  test('give the URL where the Pods have no names, with their own port', () => {
    const services = [service('a', { ports: [{ port: 80, targetPort: 2379 }] })];
    expect(specOf({ container: {}, services }).standby.endpoints.urls).toEqual(['http://a.shop.svc:80']);
  });

  test('must keep the names of members that are not ready', () => {
    const services = [service('etcd-headless', { clusterIP: 'None' })];
    expect(saidOf({ container: { readinessProbe: {} }, services })).toContain('Set publishNotReadyAddresses');
  });

  test('a NetworkPolicy for the old Pods is named', () => {
    const policy = (name: string, app: string) => ({
      metadata: { name },
      spec: { podSelector: { matchLabels: { app } } },
    });
    const text = printed({
      ...installation({ container: {} }),
      policies: [policy('ours', 'etcd'), policy('theirs', 'web')],
    });
    expect(text.match(/NetworkPolicy \w+/g)).toEqual(['NetworkPolicy ours']);
  });
});

describe('TLS', () => {
  const args = ['--cert-file=/t/tls.crt', '--key-file=/t/tls.key', '--trusted-ca-file=/t/ca.crt'];
  const serving = (names: readonly string[], ...held: NonNullable<InstallationShape['held']>) =>
    mounting(
      { '/t': secret('old', { ...tlsPair(serverFor(...names)), 'ca.crt': authority.pem }) },
      { container: { args }, held },
    );

  test('the new members show the old certificate if it has their name', () => {
    expect(specOf(serving(['*.shop.svc'])).tls.client.issuer).toEqual({ type: 'Secret', secretName: 'old' });
  });

  test('the URL is one that the certificate names', () => {
    expect(specOf(serving(['etcd.shop'])).standby.endpoints.urls).toEqual(['https://etcd.shop:2379']);
    expect(saidOf(serving(['elsewhere']))).toContain('An address that the certificate of the old members names');
  });

  test('the feeder gets the certificate of root, before that of another client or of the members', () => {
    const held = ['web', 'root'].map((name) => secret(name, { ...tlsPair(client(name)), 'ca.crt': authority.pem }));
    expect(specOf(serving(['etcd'], ...held)).standby.endpoints.tlsSecret).toBe('root');
  });

  test('--auto-tls is named as an obstacle', () =>
    expect(saidOf(flagged('--auto-tls'))).toContain('cannot check such a certificate'));
});
