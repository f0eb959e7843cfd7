// What `backup.restrictDestination` allows, and which endpoints get a warning. No test here opens a connection.
import { posix } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  violationOf,
  violationOfRestore,
  type DestinationRequest,
} from '../../../src/crd/helpers/destination-policy.ts';
import { foreignEndpointWarning } from '../../../src/controllers/shared/foreign-endpoint.ts';
import type { Destination } from '../../../src/crd/schema/destination.ts';
import type { Restore } from '../../../src/crd/schema/restore.ts';
import { exampleSpec } from '../controllers/cluster/desired/example.ts';

const s3 = (more: Partial<NonNullable<Destination['s3']>> = {}, prefix = 'team'): Destination => ({
  type: 'S3',
  prefix,
  s3: { bucket: 'backups', endpoint: 'https://store.test', pathStyle: true, credentialsSecret: 'keys', ...more },
});
const azure = (serviceURL: string): Destination => ({ type: 'Azure', azure: { serviceURL, container: 'backups' } });
const shop = { owner: 'EtcdCluster shop', destination: s3(), encryption: { recipients: ['age1a', 'age1b'] } };

describe('a restriction', () => {
  test.each<[string, DestinationRequest, string | undefined]>([
    ['nothing of its own', {}, undefined],
    ['the destination of the cluster', { destination: s3() }, undefined],
    ['its recipients in another order', { encryption: { recipients: ['age1b', 'age1a'] } }, undefined],
    ['another endpoint', { destination: s3({ endpoint: 'https://other.test' }) }, 'destination'],
    ['another bucket', { destination: s3({ bucket: 'public' }) }, 'destination'],
    ['another Secret', { destination: s3({ credentialsSecret: 'payments' }) }, 'destination'],
    ['another CA', { destination: s3({ caSecret: 'own' }) }, 'destination'],
    ['another KMS key', { destination: s3({ encryption: 'aws:kms', kmsKeyID: 'own' }) }, 'destination'],
    ['a longer prefix', { destination: s3({}, 'team/public') }, 'destination'],
    ['a prefix with dots', { destination: s3({}, 'team/../other') }, 'destination'],
    ['a PVC', { destination: { type: 'VolumeClaim', volumeClaim: { claimName: 'payments' } } }, 'destination'],
    ['no encryption', { encryption: { recipients: [] } }, 'encryption'],
    ['one more recipient', { encryption: { recipients: ['age1a', 'age1b', 'age1c'] } }, 'encryption'],
  ])('judges a request for %s', (_, request, field) => {
    expect([violationOf([shop], request)?.field, violationOf([], request)]).toEqual([field, undefined]);
  });

  test('without a destination allows none', () => {
    expect(violationOf([{ owner: 'EtcdCluster shop' }], { destination: s3() })?.field).toBe('destination');
  });

  test('among several has to allow the whole request', () => {
    const other = { owner: 'EtcdCluster other', destination: s3({}, 'other') };
    expect(violationOf([shop, other], { destination: other.destination, paths: ['other/a'] })).toBeUndefined();
    expect(violationOf([shop, other], { destination: other.destination, paths: ['team/a'] })).toBeDefined();
  });

  const isAllowed = (location: Partial<NonNullable<Restore['location']>>): boolean =>
    violationOfRestore([shop], { source: 'Location', location: { destination: s3(), ...location } }) === undefined;

  test.each<[Partial<NonNullable<Restore['location']>>, boolean]>([
    [{ manifest: 'team/prod/shop/a.json' }, true],
    [{ cluster: { namespace: 'earlier', name: 'shop' } }, true],
    [{ file: 'old/a..b.db' }, true],
    [{ manifest: 'team/prod/shop/a.json', destination: s3({ credentialsSecret: 'payments' }) }, false],
    [{ manifest: 'teammate/prod/shop/a.json' }, false],
    [{ manifest: 'team/../other/a.json' }, false],
    [{ cluster: { namespace: '../other/prod', name: 'shop' } }, false],
    [{ cluster: { namespace: 'prod', name: '../../other' } }, false],
    [{ file: '..\\other\\a.db' }, false],
  ])('judges a restore of %j', (location, expected) => {
    expect(isAllowed(location)).toBe(expected);
  });

  test('allows no name that a file system resolves to a place outside of the prefix', async () => {
    const part = fc.constantFrom('team', '..', '.', '', 'a', '...');
    const names = fc.array(part, { minLength: 1, maxLength: 5 }).map((parts) => `team/${parts.join('/')}/a.json`);
    await fc.assert(
      fc.property(names, (manifest) => !isAllowed({ manifest }) || posix.normalize(manifest).startsWith('team/')),
      { seed: 55, numRuns: 500 },
    );
  });
});

describe('the warning', () => {
  const cluster = { spec: { ...exampleSpec(), backup: { destination: s3() } } };
  const warns = (destination: Destination): boolean =>
    'ForeignEndpoint' in foreignEndpointWarning([destination], cluster);

  test.each([
    'https://STORE.test:443/',
    'https://s3.amazonaws.com',
    'https://s3.eu-central-1.amazonaws.com/',
    'https://s3-us-gov-west-1.amazonaws.com',
    'https://s3-fips.dualstack.us-east-2.amazonaws.com',
    'https://s3.cn-north-1.amazonaws.com.cn',
    'https://s3.eusc-de-east-1.amazonaws.eu',
    'https://bucket.vpce-1a2b-3c4d.s3.us-east-1.vpce.amazonaws.com',
  ])('spares S3 at %s', (endpoint) => {
    expect(warns(s3({ endpoint }))).toBe(false);
  });

  test.each([
    'http://store.test',
    'https://store.test:9000',
    'http://s3.amazonaws.com',
    'https://s3.amazonaws.com.other.test',
    'https://nots3.amazonaws.com',
    'https://ec2-192-0-2-1.compute-1.amazonaws.com',
    'https://s3-us-east-1.elb.amazonaws.com',
    'https://s3.execute-api.us-east-1.amazonaws.com',
    'https://account.blob.core.windows.net',
    'https://store.test:port',
  ])('is given for S3 at %s', (endpoint) => {
    expect(warns(s3({ endpoint }))).toBe(true);
  });

  test.each<[string, boolean]>([
    ['https://account.blob.core.windows.net/', false],
    ['https://account.privatelink.blob.core.windows.net', false],
    ['https://account.blob.core.usgovcloudapi.net', false],
    ['https://account.blob.core.chinacloudapi.cn', false],
    ['https://account.z12.blob.storage.azure.net', false],
    ['http://account.blob.core.windows.net', true],
    ['https://account.blob.core.windows.net:8443', true],
    ['https://account.blob.core.windows.net@other.test', true],
    ['https://account.blob.core.windows.net.other.test', true],
    ['https://other.test/account.blob.core.windows.net', true],
    ['https://other.test\\.blob.core.windows.net', true],
    ['https://other.test#.blob.core.windows.net', true],
    ['https://accountblob.core.windows.net', true],
  ])('for Azure at %s: %s', (serviceURL, expected) => {
    expect(warns(azure(serviceURL))).toBe(expected);
  });

  test('spares destinations without an endpoint', () => {
    const all: Destination[] = [
      { type: 'S3', s3: { bucket: 'backups', pathStyle: false } },
      { type: 'GCS', gcs: { bucket: 'backups' } },
      { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } },
    ];
    expect(all.filter(warns)).toEqual([]);
  });

  test('shows only the origin of a URL', () => {
    const { message } =
      foreignEndpointWarning([azure('https://me:secret@other.test/a?sig=secret')], cluster)['ForeignEndpoint'] ?? {};
    expect(message).toContain(' https://other.test. ');
  });
});
