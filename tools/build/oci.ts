// Images without a registry or a daemon: layers, what an image says about itself, and archives for container runtimes.
// The same files and settings always give the same bytes, and so the same digests.
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { temporaryPath, touchAndPrune } from './cache.ts';
import { sizeOf, tar, withFolders, type TarEntry } from './tar.ts';

/** What lies at a path of the image: a copy of a file, a text, a symbolic link or an empty folder. */
export interface ImageFile {
  /** Absolute, in the image. */
  readonly path: string;
  readonly from:
    { readonly file: string } | { readonly text: string } | { readonly link: string } | { readonly folder: true };
  readonly mode?: number;
}

/** An OCI descriptor: the media type, digest and size by which a manifest refers to a blob. */
export interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
}

/** A blob with its descriptor. In pieces, so that a layer of some hundred megabytes is never copied into one buffer. */
export interface Content extends Descriptor {
  readonly pieces: readonly Buffer[];
}

/** The runtime settings of a container image: entrypoint, command, environment, user and working directory. */
export interface ImageSettings {
  readonly entrypoint?: readonly string[];
  readonly command?: readonly string[];
  readonly environment?: Readonly<Record<string, string>>;
  /** Numeric, so that Kubernetes can check runAsNonRoot. */
  readonly user?: string;
  readonly workingDirectory?: string;
}

/** What a single-layer container image is built from: its reference, files and runtime settings. */
export interface ImageSpec extends ImageSettings {
  readonly reference: string;
  readonly files: readonly ImageFile[];
}

/** The parts of an image's configuration that we read or write. Others of a base image stay as they are. */
export interface ImageConfig {
  readonly architecture: string;
  readonly os: string;
  readonly config: { readonly Env?: readonly string[]; readonly [field: string]: unknown };
  readonly rootfs: { readonly type: string; readonly diff_ids: readonly string[] };
  /** Has an entry for each layer. */
  readonly history?: readonly object[];
}

/** A container image in memory: its configuration and layers. */
export interface Image {
  readonly config: ImageConfig;
  readonly layers: readonly Content[];
}

/** An OCI artifact, such as an image or a Helm chart: a manifest with its config and layer blobs. */
export interface Artifact {
  readonly manifest: Content;
  readonly config: Content;
  readonly layers: readonly Content[];
}

/** The media type of an OCI image manifest. */
const manifestType = 'application/vnd.oci.image.manifest.v1+json';

/** An empty base image without layers, for this machine's architecture. */
const scratchImage: Image = {
  config: {
    architecture: process.arch === 'x64' ? 'amd64' : process.arch,
    os: 'linux',
    config: { Env: ['PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'] },
    rootfs: { type: 'layers', diff_ids: [] },
  },
  layers: [],
};

/** Writes the image into the folder unless it is there already, and tells the path of its archive. */
export async function writeImage({ reference, files, ...settings }: ImageSpec, folder: string): Promise<string> {
  const image = artifactOf(withLayer(scratchImage, await layerOf(files), settings));
  const name = reference.replace(/^.*\//, '').replace(/[^\w.-]/g, '-');
  const path = join(folder, `${name}-${image.manifest.digest.slice('sha256:'.length, 19)}.tar`);
  if (!existsSync(path)) await writeAtomically(path, archiveOf(image, reference));
  await touchAndPrune(path);
  return path;
}

/** Builds a tar layer. Not compressed: another version of a compressor would change the digest. */
export async function layerOf(files: readonly ImageFile[]): Promise<Content> {
  return contentOf(
    'application/vnd.oci.image.layer.v1.tar',
    tar(withFolders(await Promise.all(files.map(layerEntry)))),
  );
}

/** The image with one more layer. The settings replace those of the base, except its environment. */
export function withLayer({ config, layers }: Image, layer: Content, settings: ImageSettings): Image {
  const { entrypoint, command, environment = {}, user, workingDirectory } = settings;
  const kept = (config.config.Env ?? []).filter((variable) => !((variable.split('=')[0] ?? '') in environment));
  const own = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
  return {
    config: {
      ...config,
      config: {
        ...config.config,
        Env: [...kept, ...own],
        // What is undefined is left out of the JSON.
        Entrypoint: entrypoint,
        Cmd: command,
        User: user,
        WorkingDir: workingDirectory,
      },
      rootfs: { ...config.rootfs, diff_ids: [...config.rootfs.diff_ids, layer.digest] },
      ...(config.history && { history: [...config.history, { created_by: 'etcd-operator' }] }),
    },
    layers: [...layers, layer],
  };
}

/** Serializes an image into an OCI artifact: manifest, config blob and layers. */
export function artifactOf({ config, layers }: Image): Artifact {
  return artifact(jsonContent('application/vnd.oci.image.config.v1+json', config), layers);
}

/** Builds an OCI artifact from a config blob and layers, by adding the manifest that lists them. */
export function artifact(config: Content, layers: readonly Content[]): Artifact {
  const named = { config: descriptorOf(config), layers: layers.map(descriptorOf) };
  return {
    manifest: jsonContent(manifestType, { schemaVersion: 2, mediaType: manifestType, ...named }),
    config,
    layers,
  };
}

/**
 * An archive as `docker save` writes it: an OCI layout with one more file. containerd reads the layout, and Docker the
 * file. `ctr images import`, `docker load`, `kind load image-archive` and `minikube image load` take it.
 */
export function archiveOf({ manifest, config, layers }: Artifact, reference: string): readonly Buffer[] {
  const annotations = { 'io.containerd.image.name': reference };
  const index = { schemaVersion: 2, manifests: [{ ...descriptorOf(manifest), annotations }] };
  const forDocker = [{ Config: blobPath(config), RepoTags: [reference], Layers: layers.map(blobPath) }];
  // A base image can have the same layer twice.
  const blobs = new Map([manifest, config, ...layers].map((content) => [blobPath(content), content.pieces]));
  return tar([
    tarFile('oci-layout', json({ imageLayoutVersion: '1.0.0' })),
    tarFile('index.json', json(index)),
    tarFile('manifest.json', json(forDocker)),
    ...[...blobs].map(([path, pieces]) => tarFile(path, pieces)),
  ]);
}

/** Makes an OCI blob from buffers, by computing their digest and size. */
export function contentOf(mediaType: string, pieces: readonly Buffer[]): Content {
  const hash = createHash('sha256');
  for (const piece of pieces) hash.update(piece);
  return { mediaType, digest: `sha256:${hash.digest('hex')}`, size: sizeOf(pieces), pieces };
}

/** Makes an OCI blob from a value, serialized as JSON. */
export function jsonContent(mediaType: string, value: object): Content {
  return contentOf(mediaType, json(value));
}

/** The OCI descriptor of a blob, without its data. */
export function descriptorOf({ mediaType, digest, size }: Descriptor): Descriptor {
  return { mediaType, digest, size };
}

/** Where an OCI layout has the content of a digest. */
export function blobPath({ digest }: Pick<Descriptor, 'digest'>): string {
  return `blobs/${digest.replace(':', '/')}`;
}

/** The tar entry for one file, link or folder of an image layer. */
async function layerEntry({ path, from, mode = 0o644 }: ImageFile): Promise<TarEntry> {
  const inside = path.replace(/^\/+/, '');
  if ('folder' in from) return { path: inside, mode, content: from };
  if ('link' in from) return { path: inside, mode: 0o777, content: from };
  const bytes = 'text' in from ? Buffer.from(from.text) : await readFile(from.file);
  return { path: inside, mode, content: { file: [bytes] } };
}

async function writeAtomically(path: string, pieces: readonly Buffer[]): Promise<void> {
  const unfinished = temporaryPath(path);
  await mkdir(dirname(path), { recursive: true });
  try {
    await writeFile(unfinished, pieces);
    await rename(unfinished, path);
  } finally {
    await rm(unfinished, { force: true });
  }
}

/** A tar entry for a regular file with mode 644. */
function tarFile(path: string, pieces: readonly Buffer[]): TarEntry {
  return { path, mode: 0o644, content: { file: pieces } };
}

/** Serializes a value as JSON, into a list of one buffer. */
function json(value: object): readonly Buffer[] {
  return [Buffer.from(JSON.stringify(value))];
}
