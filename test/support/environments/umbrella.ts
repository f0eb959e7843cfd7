// A chart that depends on ours and has an EtcdCluster, as in docs/install.md.
import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { operatorVersion } from '../../../src/version.ts';
import { checkout } from '../../../tools/build/catalog.mjs';

/** The entry for the operator's Helm chart in an umbrella chart's `dependencies`. */
const operatorChart = { name: 'etcd-operator', version: operatorVersion };
/** The entry for the CRDs' Helm chart in an umbrella chart's `dependencies`. */
const crdChart = { name: 'etcd-operator-crds', version: operatorVersion, condition: 'etcd-operator.crds.enabled' };

/** The Helm template of the umbrella chart's EtcdCluster. */
const etcdClusterTemplate = `{{- with .Values.cluster }}
apiVersion: etcdoperator.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: etcd
  namespace: {{ .namespace | default $.Release.Namespace }}
spec: {{ toJson .spec }}
{{- end }}
`;

/**
 * Writes a Helm chart that depends on ours and has an EtcdCluster. Resolves to its new folder. The value `cluster` has
 * the namespace and the spec.
 */
export async function umbrellaChart(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'umbrella-'));
  await mkdir(join(folder, 'templates'));
  await writeFile(join(folder, 'templates/cluster.yaml'), etcdClusterTemplate);
  await dependOn(folder, 'both');
  const operator = { image: { repository: 'registry.example.com/etcd-operator' } };
  const values = { 'etcd-operator': operator, cluster: { spec: { size: 1 } } };
  await writeFile(join(folder, 'values.yaml'), JSON.stringify(values));
  return folder;
}

/**
 * Sets which of our charts an umbrella chart contains. With `unlisted`, Chart.yaml has no `dependencies`, and Helm
 * still uses the operator's chart.
 */
export async function dependOn(folder: string, which: 'both' | 'operator' | 'unlisted'): Promise<void> {
  const dependencies = which === 'both' ? [operatorChart, crdChart] : [operatorChart];
  await rm(join(folder, 'charts'), { recursive: true, force: true });
  for (const { name } of dependencies) {
    await cp(join(checkout, 'charts', name), join(folder, 'charts', name), { recursive: true });
  }
  const about = { apiVersion: 'v2', name: 'shop', version: '1.0.0', ...(which === 'unlisted' ? {} : { dependencies }) };
  await writeFile(join(folder, 'Chart.yaml'), JSON.stringify(about));
}

/** Adds a short name to the EtcdCluster CRD in an umbrella chart's subcharts, to simulate a later version of them. */
export async function withShortName(folder: string, name: string): Promise<void> {
  for (const file of ['etcd-operator/templates/crd-etcdclusters.yaml', 'etcd-operator-crds/crds/etcdclusters.yaml']) {
    const path = join(folder, 'charts', file);
    await writeFile(path, (await readFile(path, 'utf8')).replace(/( +- )etcdc\n/, `$&$1${name}\n`));
  }
}
