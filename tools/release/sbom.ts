// The bill of materials of the image, in the format of CycloneDX: what npm knows of the packages in the bundle, and the
// base image.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { checkout } from '../build/catalog.mjs';
import { exec } from '../cluster/exec.ts';
import { npmCommand } from '../preflight/modules.mjs';

/** The parts that we use of the CycloneDX document from `npm sbom`. */
interface Sbom {
  readonly bomFormat: string;
  readonly specVersion: string;
  readonly metadata: { readonly component: Component };
  readonly components: readonly Component[];
  readonly dependencies: readonly { readonly ref: string; readonly dependsOn: readonly string[] }[];
}

/** A component of a CycloneDX SBOM, such as an npm package. */
interface Component {
  readonly 'bom-ref': string;
  readonly [field: string]: unknown;
}

/** The name and digest of the base image, for the SBOM. */
export interface BaseImage {
  readonly name: string;
  readonly digest: string;
}

/** Builds the SBOM of the image. The packages are named by their folders. */
export async function billOfMaterials(packages: readonly string[], base: BaseImage): Promise<object> {
  const [npm, ...first] = npmCommand();
  const args = [...first, 'sbom', '--sbom-format=cyclonedx', '--package-lock-only', '--include=dev'];
  const bill: Sbom = JSON.parse(await exec(npm, args, { cwd: checkout }));
  return restrictToBundle(bill, await Promise.all(packages.map(idOf)), base);
}

/** The `name@version` of the npm package in a folder, which identifies it in npm's SBOM. */
async function idOf(folder: string): Promise<string> {
  const manifest: Record<'name' | 'version', string> = JSON.parse(
    await readFile(join(checkout, folder, 'package.json'), 'utf8'),
  );
  return `${manifest.name}@${manifest.version}`;
}

/**
 * Marks an SBOM component as required. The agent's libraries are `devDependencies`, which npm marks as optional, but
 * the image needs them.
 */
const asRequired = (component: Component): Component => ({ ...component, scope: 'required', properties: [] });

/**
 * Reduces npm's SBOM to the bundled packages, adds the base image, and drops what differs between runs: a time, a
 * random number, the folder's name.
 */
export function restrictToBundle(bill: Sbom, packages: readonly string[], { name, digest }: BaseImage): Sbom {
  const { component } = bill.metadata;
  const included = new Set([component['bom-ref'], ...packages]);
  const baseImage = { 'bom-ref': `${name}@${digest}`, type: 'container', name, version: digest };
  return {
    bomFormat: bill.bomFormat,
    specVersion: bill.specVersion,
    metadata: { component: { ...component, type: 'application', name: 'etcd-operator' } },
    components: [baseImage, ...bill.components.filter((one) => included.has(one['bom-ref'])).map(asRequired)],
    dependencies: bill.dependencies
      .filter(({ ref }) => included.has(ref))
      .map(({ ref, dependsOn }) => ({ ref, dependsOn: dependsOn.filter((one) => included.has(one)) })),
  };
}
