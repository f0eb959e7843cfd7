// What every run's Kubernetes carries besides its own programs: CoreDNS and the default StorageClass's provisioner.
// The objects are the YAML files of addons/, with the names of our images put in.
import { readdirSync, readFileSync } from 'node:fs';

import { exec } from './exec.ts';
import { insideKubeconfig } from './layout.ts';

/** The folder with the YAML manifests of the local cluster's addons. */
const folder = new URL('addons/', import.meta.url);

/** The values for the `{{name}}` placeholders in the addon manifests, such as each image's reference by its name. */
export type AddonValues = Readonly<Record<string, string>>;

/** All addons as one YAML text; `{{name}}` becomes the value of that name. */
function addonManifests(values: AddonValues): string {
  return readdirSync(folder)
    .sort()
    .map((file) => readFileSync(new URL(file, folder), 'utf8'))
    .join('---\n')
    .replaceAll(/\{\{([\w.-]+)\}\}/g, (_, name: string) => {
      const value = values[name];
      if (value === undefined) throw new Error(`tools/cluster/addons needs the value ${name}`);
      return value;
    });
}

/** Applies the addon manifests, such as CoreDNS, to the local cluster with kubectl. */
export async function applyAddons(kubectl: string, values: AddonValues): Promise<void> {
  await exec(kubectl, [`--kubeconfig=${insideKubeconfig}`, 'apply', '--server-side', '--filename=-'], {
    input: addonManifests(values),
  });
}
