// The objects that every cluster carries.
import { describe, expect, test } from '@jest/globals';
import { parseAllDocuments } from 'yaml';

import { addonManifests } from '../../../../tools/cluster/addons.ts';
import { provisionerName } from '../../../../tools/cluster/volumes.ts';
import { nodes } from '../../../../tools/cluster/layout.ts';

const images = { coredns: 'r/coredns:1' };
const dnsAddress = 'fd00::a';

interface Manifest {
  kind: string;
  metadata: { name: string; annotations?: Record<string, string> };
  data?: Record<string, string>;
  spec?: Record<string, unknown>;
  volumeBindingMode?: string;
  allowVolumeExpansion?: boolean;
}

function find(kind: string, name: string): Manifest {
  const all: Manifest[] = parseAllDocuments(addonManifests({ ...images, dnsAddress })).map((document) =>
    document.toJS(),
  );
  const found = all.find((each) => each.kind === kind && each.metadata.name === name);
  if (found === undefined) throw new Error(`no ${kind} ${name}`);
  return found;
}

test('every image is one that the nodes hold', () => {
  const used = [...addonManifests({ ...images, dnsAddress }).matchAll(/image: '([^']*)'/g)].map(
    ([, reference]) => reference,
  );
  expect(new Set(used)).toEqual(new Set(Object.values(images)));
});

test('a value that is missing is named', () => {
  expect(() => addonManifests({})).toThrow('needs the value coredns');
});

describe('what Pods rely on', () => {
  test('CoreDNS remembers names for as long as it is to', () => {
    expect(find('ConfigMap', 'coredns').data?.['Corefile']).toMatch(/^\s*cache 30$/m);
  });

  test('its Service has the address that kubelets tell their Pods', () => {
    expect(find('Service', 'kube-dns').spec?.['clusterIP']).toBe(dnsAddress);
  });

  test('the default StorageClass waits for the first Pod and lets claims grow', () => {
    expect(find('StorageClass', 'standard')).toMatchObject({
      metadata: { annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
      provisioner: provisionerName,
      volumeBindingMode: 'WaitForFirstConsumer',
      allowVolumeExpansion: true,
    });
  });

  test('DNS goes on when another node than the first is cut off', () => {
    const nodeSelector = { 'kubernetes.io/hostname': nodes[0]?.name };
    expect(find('Deployment', 'coredns').spec).toMatchObject({ template: { spec: { nodeSelector } } });
  });
});
