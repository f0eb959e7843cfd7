// Stores the image and the charts of a release on disk, so that one job can build them and another one can push them.
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { blobPath, type Artifact, type Content, type Descriptor } from '../build/oci.ts';
import { ociLayoutSource } from './base.ts';
import type { Publication } from './publish.ts';
import type { ImageSource } from './registry.ts';

/**
 * The OCI repositories of a release's image and charts, in the order of digests.txt, which the release workflow relies
 * on.
 */
const repositories = ['etcd-operator', 'charts/etcd-operator', 'charts/etcd-operator-crds'];

/** The folder of a release that holds its image and charts until another job pushes them. */
export const stagedFolder = (release: string): string => join(release, 'staged');

/** Writes all blobs of a release's image and charts to disk, so that another job can push them. */
export async function writeStaged(release: string, publications: readonly Publication[]): Promise<void> {
  const folder = stagedFolder(release);
  await mkdir(join(folder, 'blobs/sha256'), { recursive: true });
  const contents = publications.flatMap(({ root, artifacts }) => [
    root,
    ...artifacts.flatMap(({ manifest, config, layers }) => [manifest, config, ...layers]),
  ]);
  for (const content of contents) await writeFile(join(folder, blobPath(content)), content.pieces);
}

/**
 * Reads a staged release's image and charts from disk, and checks each digest. The caller names the registry:
 * digests.txt comes from the build, and must not decide what else gets pushed or signed.
 */
export async function readStaged(release: string, registry: string): Promise<readonly Publication[]> {
  const text = await readFile(join(release, 'digests.txt'), 'utf8');
  const digests = text.match(/sha256:[0-9a-f]{64}/g) ?? [];
  const roots = repositories.map((path, index) => ({ name: `${registry}/${path}`, digest: digests[index] ?? '' }));
  if (text !== roots.map(({ name, digest }) => `${name}@${digest}\n`).join(''))
    throw new Error(
      `digests.txt is not that of a release for ${registry}: run \`npm run release -- --stage ${registry}\``,
    );
  const source = ociLayoutSource(stagedFolder(release));
  return Promise.all(roots.map(async ({ name, digest }) => ({ name, ...(await readTree(source, digest)) })));
}

/** An OCI index or image manifest, as parsed from JSON. */
type Manifest = { readonly mediaType: string } & (
  | { readonly manifests: readonly Descriptor[] }
  | { readonly config: Descriptor; readonly layers: readonly Descriptor[] }
);

/** Reads an OCI manifest or index by its digest, with all manifests and blobs that it refers to. */
async function readTree(
  source: ImageSource,
  digest: string,
): Promise<{ root: Content; artifacts: readonly Artifact[] }> {
  const content = await source.manifest(digest);
  const manifest: Manifest = JSON.parse(Buffer.concat(content.pieces).toString());
  const root = { ...content, mediaType: manifest.mediaType };
  if ('manifests' in manifest) {
    const trees = await Promise.all(manifest.manifests.map((child) => readTree(source, child.digest)));
    return { root, artifacts: trees.flatMap(({ artifacts }) => artifacts) };
  }
  const config = await source.blob(manifest.config);
  const layers = await Promise.all(manifest.layers.map((layer) => source.blob(layer)));
  return { root, artifacts: [{ manifest: root, config, layers }] };
}
