// What every run's Kubernetes carries besides its own programs: CoreDNS and the default StorageClass's provisioner.
// The objects are the YAML files of addons/, with the names of our images put in.
import { readdirSync, readFileSync } from 'node:fs';

import { exec } from './exec.ts';
import { insideKubeconfig } from './layout.ts';

const folder = new URL('addons/', import.meta.url);

/** The values of the placeholders: each image by its name, and what differs between runs. */
export type AddonValues = Readonly<Record<string, string>>;

/** All addons as one YAML text; `{{name}}` becomes the value of that name. */
export function addonManifests(values: AddonValues): string {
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

export async function applyAddons(kubectl: string, values: AddonValues): Promise<void> {
  await exec(kubectl, [`--kubeconfig=${insideKubeconfig}`, 'apply', '--server-side', '--filename=-'], {
    input: addonManifests(values),
  });
}
