// The parts of an OCI image, and their digests. The same content always gives the same digests.
// The job that publishes a release installs no npm packages, so this file must import none.
import { createHash } from 'node:crypto';

/** What lies at a path of the image: a copy of a file, a text, a symbolic link or an empty folder. */
export interface ImageFile {
  /** Absolute, in the image. */
  readonly path: string;
  readonly from:
    | { readonly file: string }
    | { readonly text: string }
    | { readonly link: string }
    | { readonly folder: true };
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

/** Makes an OCI blob from buffers, by computing their digest and size. */
export function contentOf(mediaType: string, pieces: readonly Buffer[]): Content {
  const hash = createHash('sha256');
  for (const piece of pieces) hash.update(piece);
  return { mediaType, digest: `sha256:${hash.digest('hex')}`, size: sizeOf(pieces), pieces };
}

/** Makes an OCI blob from a value, serialized as JSON. */
export function jsonContent(mediaType: string, value: object): Content {
  return contentOf(mediaType, [Buffer.from(JSON.stringify(value))]);
}

/** The OCI descriptor of a blob, without its data. */
export function descriptorOf({ mediaType, digest, size }: Descriptor): Descriptor {
  return { mediaType, digest, size };
}

/** Where an OCI layout has the content of a digest. */
export function blobPath({ digest }: Pick<Descriptor, 'digest'>): string {
  return `blobs/${digest.replace(':', '/')}`;
}

/** The total length of these buffers, in bytes. */
export function sizeOf(pieces: readonly Buffer[]): number {
  return pieces.reduce((sum, piece) => sum + piece.length, 0);
}
